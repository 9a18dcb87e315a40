import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { write } from '../files.mjs';
import { until } from '../wait.mjs';
import { NUMBERED_KEYS } from './keys.mjs';

/** Codex, with its turns in the process of the terminal. */
export const codex = {
  name: 'codex',
  aepName: 'codex',
  package: '@openai/codex',
  version: '0.177.3',
  hooksFile: '.codex/hooks.json',
  // Without its shared server, Codex takes answers only while its own prompt is held back.
  flagsForAnswers: ['--hold', '120'],
  program: /codex$/,
  modelSettings: [],

  configure({ home, project, modelUrl }) {
    write(
      join(home, '.codex/config.toml'),
      [
        ...this.modelSettings,
        'model_provider = "mock"',
        'check_for_update_on_startup = false',
        'analytics.enabled = false',
        // Animations only cost processor time, and these features only fetch from the network.
        'tui.animations = false',
        'tui.screen_reader_detection_done = true',
        '[features]',
        ...['plugins', 'remote_plugin', 'apps'].map((key) => `${key} = false`),
        '[model_providers.mock]',
        'name = "mock"',
        `base_url = "${modelUrl}/v1"`,
        'env_key = "MOCK_API_KEY"',
        'wire_api = "responses"',
        'request_max_retries = 0',
        'stream_max_retries = 0',
        `[projects.${JSON.stringify(project)}]`,
        'trust_level = "trusted"',
        // A real home folder is not in /tmp. And a sandbox that may write there creates /tmp/.git,
        // which other cases would take for the root of their project.
        '[sandbox_workspace_write]',
        'exclude_slash_tmp = true',
      ].join('\n'),
    );
    // The terminal fetches announcements. As a proxy, the model refuses that.
    return { MOCK_API_KEY: 'test-key', HTTPS_PROXY: modelUrl };
  },

  /** Adds a top-level setting, which has to come before the first table. */
  addSetting(home, line) {
    const file = join(home, '.codex/config.toml');
    write(file, `${line}\n${readFileSync(file, 'utf8')}`);
  },

  // Without --no-daemon, turns run in a shared server, which outlives the terminal.
  command: ({ resume, isTrusted }) => [
    ...(resume ? ['codex', 'resume', resume] : ['codex']),
    '--no-daemon',
    '--dangerously-bypass-hook-trust',
    ...(isTrusted ? ['--sandbox', 'danger-full-access'] : []),
  ],

  oneShot: ['codex', 'exec', '--skip-git-repo-check', '--dangerously-bypass-hook-trust'],

  run: (cmd) => ({ name: 'exec_command', input: { cmd, login: false, yield_time_ms: 30_000 } }),
  runAsking(cmd) {
    const { name, input } = codex.run(cmd);
    const reason = { sandbox_permissions: 'require_escalated', justification: 'May I?' };
    return { name, input: { ...input, ...reason } };
  },
  delegate: (message, name = 'audit') => ({
    name: 'spawn_agent',
    namespace: 'collaboration',
    input: { task_name: name, message, fork_turns: 'none' },
  }),

  screen: {
    ready: /gpt-\S+ .*·/i,
    busy: /esc to interrupt/i,
    asks: /Would you like to /,
    waits: /Would you like to |Running/,
    interrupted: /interrupted/i,
    queued: /queued|submitted after|send now/i,
    compacted: /Context compacted/,
    renamed: /· billing-fix|renamed to/i,
  },
  keys: NUMBERED_KEYS,
  quit: '/quit',
};

/** Codex with the last model that calls its tools directly. All later ones use code mode. */
export const olderModelCodex = {
  ...codex,
  name: 'codex-gpt-5.5',
  modelSettings: ['model = "gpt-5.5"', 'notice.model_migrations."gpt-5.5" = "gpt-6-sol"'],
};

/** Codex with its default: turns and hooks run in a shared server, which outlives the terminal. */
export const sharedCodex = {
  ...codex,
  name: 'codex-shared',
  flagsForAnswers: [],
  command: ({ resume }) => (resume ? ['codex', 'resume', resume] : ['codex']),

  // The flag that skips this question does not reach the server.
  async greet(terminal) {
    const question = /Trust all and continue/;
    await terminal.waitFor(question);
    await terminal.pressUntil('2', async () => !(await terminal.has(/› 1\. Review hooks/)));
    if (await terminal.has(question)) await terminal.press('Enter');
  },

  /** The server keeps an idle session, and its lock, for a minute after the terminal has left. */
  async waitForRelease(home, session) {
    const lock = join(home, `.codex/thread-writer-locks/${session}.lock`);
    await until('the server releases the session', () => !existsSync(lock));
  },
};
