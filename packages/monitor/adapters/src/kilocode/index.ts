// Kilo is a fork of OpenCode 1, with the same plugins and the same database under other names.
import type { AdapterDefinition, Coverage, HookSettings } from '@aepkit/adapter-kit';

import { createAdapter, createHookSettings } from '../opencode/index.js';

export { replies, steering } from '../opencode/index.js';

/** Name of the agent on every Event, and in its own Event types: `x.kilocode.…`. */
export const AGENT = 'kilocode';

/** Limits of what aepkit sees of Kilo. Read by `@aepkit/agents`. */
export const coverage: Coverage = {
  recordedVersion: '7.7.9',
  partly: {
    tokens:
      'Kilo reports no tokens for the title of a session, or for a request that you interrupt.',
    past: 'With the next prompt, Kilo deletes an error of the model. An import shows that turn as cancelled.',
  },
  missing: {},
};

/** How Kilo loads plugins. Read by `@aepkit/agents`. */
export const hookSettings: HookSettings = createHookSettings('Kilo', 'kilo');

/** The calls of the plugin for Kilo as Events. */
export const adapter: AdapterDefinition = createAdapter(AGENT);
