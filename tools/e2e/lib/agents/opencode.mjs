import { cpSync } from 'node:fs';
import { join } from 'node:path';

import { writeJson } from '../files.mjs';
import { until } from '../wait.mjs';

/** OpenCode 1. */
export const opencode = {
  name: 'opencode',
  aepName: 'opencode',
  package: 'opencode-ai',
  version: '1.18.33',
  flagsForAnswers: [],
  program: /opencode(\.exe)?$/,

  configure({ home, modelUrl }) {
    writeJson(join(home, '.config/opencode/opencode.json'), {
      autoupdate: false,
      share: 'disabled',
      snapshot: false,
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
      permission: { bash: { '*': 'ask', 'sh build.sh': 'allow', 'echo *': 'allow' } },
    });
    return {
      OPENCODE_DISABLE_AUTOUPDATE: '1',
      OPENCODE_DISABLE_DEFAULT_PLUGINS: '1',
      OPENCODE_DISABLE_LSP_DOWNLOAD: '1',
      OPENCODE_DISABLE_MODELS_FETCH: '1',
      // It installs a package at its start. As a registry, the model refuses that immediately.
      npm_config_registry: `${modelUrl}/npm/`,
      npm_config_fetch_retries: '0',
    };
  },

  addRecorder(home) {
    const recorder = new URL('opencode-recorder.mjs', import.meta.url);
    cpSync(recorder, join(home, '.config/opencode/plugin/recorder.js'));
  },

  command: ({ resume }) => ['opencode', ...(resume ? ['--session', resume] : [])],

  run: (command) => ({ name: 'bash', input: { command, description: 'Run a step' } }),
  // The settings decide which commands need permission, not the call.
  runAsking: (command) => opencode.run(command),

  screen: {
    ready: /mock-model/,
    busy: /esc (again to )?interrupt/i,
    asks: /Permission required/,
    waits: /Permission required/,
    interrupted: /interrupted/i,
    compacted: /Compaction/,
  },
  keys: {
    yes: () => 'Enter',
    no: () => 'Escape',
    interrupt: (terminal) =>
      until('Esc interrupts', async () => {
        // Only a second Esc within a few seconds counts. Pressed together, they are one key.
        await terminal.press('Escape');
        return !(await terminal.has(opencode.screen.busy));
      }),
  },
  quit: '/exit',
};

/** OpenCode 2, with its default: turns and plugins run in a background service. */
export const opencode2 = {
  ...opencode,
  name: 'opencode2',
  package: '@opencode/cli',
  version: '2.2.5',
};
