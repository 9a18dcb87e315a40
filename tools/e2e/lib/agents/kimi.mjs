import { appendFileSync } from 'node:fs';
import { join } from 'node:path';

import { write } from '../files.mjs';

const SETTINGS = '.kimi-code/config.toml';

/** Kimi Code. */
export const kimi = {
  name: 'kimi',
  aepName: 'kimi-code',
  package: '@moonshot-ai/kimi-code',
  version: '2.1.0',
  flagsForAnswers: [],
  program: /^kimi-code$/,

  configure({ home, modelUrl }) {
    write(
      join(home, SETTINGS),
      [
        'default_model = "mock"',
        'telemetry = false',
        '[providers.mock]',
        'type = "anthropic"',
        `base_url = "${modelUrl}"`,
        'api_key = "test-key"',
        '[models.mock]',
        'provider = "mock"',
        'model = "mock-model"',
        'max_context_size = 100000',
      ].join('\n'),
    );
    return {
      KIMI_CODE_NO_AUTO_UPDATE: '1',
      KIMI_DISABLE_TELEMETRY: '1',
      // As a proxy, the model refuses all that Kimi fetches from its maker.
      HTTPS_PROXY: modelUrl,
    };
  },

  addHook(home, event, command) {
    const hook = `[[hooks]]\nevent = "${event}"\ncommand = ${JSON.stringify(command)}`;
    appendFileSync(join(home, SETTINGS), `\n${hook}\n`);
  },

  addRecorder(home) {
    const command = `printf '%s\\n' "$(cat)" >> '${home}/hooks.jsonl'`;
    const events = `SessionStart SessionEnd UserPromptSubmit TurnStarted Stop StopFailure Interrupt
      PreToolUse PostToolUse PostToolUseFailure PermissionRequest PermissionResult
      PreCompact PostCompact Notification`;
    for (const event of events.split(/\s+/)) kimi.addHook(home, event, command);
  },

  async greet(terminal) {
    const question = /Trust this folder/;
    await terminal.waitFor(question);
    await terminal.pressUntil('Enter', async () => !(await terminal.has(question)));
  },

  // This version ignores rules for single commands. With --yolo, it asks only about risky ones.
  command: ({ resume }) => ['kimi', '--yolo', ...(resume ? ['--session', resume] : [])],
  oneShot: ['kimi', '--prompt'],

  run: (command) => ({ name: 'Bash', input: { command } }),
  runAsking: (command) => kimi.run(`${command} && rm -rf trash`),
  edit: (path, { oldString, newString }) => ({
    name: 'Edit',
    input: { path, old_string: oldString, new_string: newString },
  }),
  ask: (questions) => ({ name: 'AskUserQuestion', input: { questions } }),
  delegate: (prompt, options) => ({
    name: 'Agent',
    input: { description: 'Audit', prompt, ...options },
  }),

  screen: {
    ready: /context: /,
    busy: /[🌑-🌘⠁-⣿]/u,
    asks: /Approve once/,
    waits: /Approve once/,
    interrupted: /Interrupted/,
    queued: /ctrl-s to steer immediately/,
    compacted: /Compaction complete/,
    renamed: /Session title set/,
  },
  keys: {
    yes: () => 'Enter',
    no: () => 'Escape',
    interrupt: (terminal) => terminal.press('Escape'),
  },
  goesOnAfterNo: true,
  quit: '/exit',
};
