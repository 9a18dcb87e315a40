import { type AdapterDefinition, defineAdapter } from '@aepkit/adapters/kit';

import type { Coverage, HookSettings } from '../src/index.js';

export const adapter: AdapterDefinition = defineAdapter({
  agent: 'new-agent',
  hooks: {
    Prompt: (call) => ({
      type: 'run.started',
      data: { trigger: 'user', prompt: call.text('prompt') },
    }),
    Done: () => ({ type: 'run.finished', data: {} }),
  },
});

export const coverage: Coverage = { recordedVersion: '1.0', partly: {}, missing: {} };

export const hookSettings: HookSettings = {
  title: 'New Agent',
  file: '.new-agent/settings.json',
  timeoutUnitMs: 1000,
};
