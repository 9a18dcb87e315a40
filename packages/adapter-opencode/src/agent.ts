import type { Coverage, HookSettings } from '@aepkit/emitter/hooks';

/** The agent's name on every Event, and the vendor token of its own types. */
export const AGENT = 'opencode';

/** Limits of what aepkit sees of OpenCode. Read by `@aepkit/agents`. */
export const coverage: Coverage = {
  recordedVersion: '1.18.33',
  partly: {
    tokens: 'OpenCode reports no tokens for the title of a session, or for a request that you interrupt.',
  },
  missing: {},
};

/** How OpenCode loads plugins. Read by `@aepkit/agents`. */
export const hookSettings: HookSettings = {
  title: 'OpenCode',
  folder: '.config/opencode',
  file: '.config/opencode/plugin/aepkit.js',
  projectFile: '.opencode/plugin/aepkit.js',
  emptyPlugin: '(async () => ({}))',
};
