// Kilo is a fork of OpenCode 1, with the same plugin API and database under different names.
import type { AdapterDefinition, Coverage, HookSettings } from '../kit/index.js';
import { createAdapter, createHookSettings } from '../opencode/index.js';

export { replies, steering } from '../opencode/index.js';

export const AGENT = 'kilocode';

export const coverage: Coverage = {
  recordedVersion: '7.7.9',
  partly: {
    tokens: 'Kilo reports no tokens for session titles or interrupted requests.',
    past: 'Kilo deletes model errors at the next prompt, so an import shows that turn as cancelled.',
  },
  missing: {},
};

export const hookSettings: HookSettings = createHookSettings('Kilo', 'kilo');

/** Maps calls from our Kilo plugin to Events. */
export const adapter: AdapterDefinition = createAdapter(AGENT);
