import { cpSync } from 'node:fs';
import { join } from 'node:path';

import { writeJson } from '../files.mjs';
import { findFreePort } from '../ports.mjs';

/** Returns the members of an agent that depend on the name of OpenCode, or of a fork. */
export function describeProgram(program) {
  const prefix = program.toUpperCase();

  function configure({ home, modelUrl, isTrusted }) {
    const others = isTrusted ? 'allow' : 'ask';
    writeJson(join(home, `.config/${program}/${program}.json`), {
      autoupdate: false,
      share: 'disabled',
      model: 'mock/mock-model',
      small_model: 'mock/mock-model',
      enabled_providers: ['mock'],
      provider: {
        mock: {
          npm: '@ai-sdk/anthropic',
          options: { baseURL: `${modelUrl}/v1`, apiKey: 'test-key' },
          models: { 'mock-model': { limit: { context: 100_000, output: 4096 } } },
        },
      },
      permission: {
        edit: others,
        bash: { '*': others, 'sh build.sh': 'allow', 'echo *': 'allow' },
      },
    });
    // Animations and the built-in list of models cost more processor time than a whole turn.
    writeJson(join(home, `.local/state/${program}/kv.json`), { animations_enabled: false });
    writeJson(join(home, 'models.json'), {});
    return {
      [`${prefix}_MODELS_PATH`]: join(home, 'models.json'),
      [`${prefix}_DISABLE_FFF`]: '1',
      [`${prefix}_DISABLE_AUTOUPDATE`]: '1',
      [`${prefix}_DISABLE_DEFAULT_PLUGINS`]: '1',
      [`${prefix}_DISABLE_LSP_DOWNLOAD`]: '1',
      [`${prefix}_DISABLE_MODELS_FETCH`]: '1',
      // It installs a package at its start. As a registry, the model refuses that immediately.
      npm_config_registry: `${modelUrl}/npm/`,
      npm_config_fetch_retries: '0',
    };
  }

  function addRecorder(home) {
    const recorder = new URL('opencode-recorder.mjs', import.meta.url);
    cpSync(recorder, join(home, `.config/${program}/plugin/recorder.js`));
  }

  const command = ({ resume }) => [program, ...(resume ? ['--session', resume] : [])];
  return { configure, addRecorder, command, oneShot: [program, 'run'] };
}

/** OpenCode 1. */
export const opencode = {
  name: 'opencode',
  aepName: 'opencode',
  package: 'opencode-ai',
  version: '1.19.5',
  loadsPlugin: true,
  flagsForAnswers: [],
  program: /opencode(\.exe)?$/,

  ...describeProgram('opencode'),

  run: (command) => ({ name: 'bash', input: { command } }),
  // The settings decide which commands need permission, not the call.
  runAsking: (command) => opencode.run(command),

  edit: (filePath, change) => ({ name: 'edit', input: { filePath, ...change } }),
  ask: (questions) => ({ name: 'question', input: { questions } }),
  delegate: (prompt) => ({
    name: 'task',
    input: { description: 'Audit', prompt, subagent_type: 'general' },
  }),

  screen: {
    ready: /mock-model/,
    busy: /esc (again to )?interrupt/i,
    asks: /Permission required/,
    waits: /Permission required/,
    // Version 1 shows nothing after a rejection, besides the last line of a turn.
    interrupted: /interrupted|▣ +Build/,
    compacted: /Compaction ·/,
    queued: /QUEUED/,
    choice: /enter submit/,
  },
  keys: {
    yes: () => 'Enter',
    no: () => 'Escape',
    // Only a second Esc within a few seconds counts.
    async interrupt(terminal) {
      await terminal.waitFor(opencode.screen.busy);
      await terminal.pressUntil('Escape', () => terminal.has(/esc again/));
      await terminal.pressUntil('Escape', async () => !(await terminal.has(opencode.screen.busy)));
    },
  },
  quit: '/exit',
};

/** OpenCode 2, with its default: turns and plugins run in a background service. */
export const opencode2 = {
  ...opencode,
  name: 'opencode2',
  package: '@opencode/cli',
  version: '2.2.5',

  async configure(options) {
    // The service has a fixed port by default, which a service of the user may have.
    writeJson(join(options.home, '.config/opencode/service.json'), { port: await findFreePort() });
    writeJson(join(options.home, '.config/opencode/cli.json'), { animations: false });
    return opencode.configure(options);
  },

  screen: {
    ...opencode.screen,
    interrupted: /interrupted/,
    // It shows a queued prompt as any other, so look for the empty input box.
    queued: /(┃ *\n *){3}┃ +Build · mock-model mock/,
  },

  run: (command) => ({ name: 'shell', input: { command } }),
  runAsking: (command) => opencode2.run(command),
  edit: (path, change) => ({ name: 'edit', input: { path, ...change } }),
  delegate: (prompt, options) => ({
    name: 'subagent',
    input: { description: 'Audit', prompt, agent: 'general', ...options },
  }),
};
