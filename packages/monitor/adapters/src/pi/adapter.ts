import {
  type AdapterDefinition,
  commonSpec,
  type Coverage,
  defineAdapter,
  type HookSettings,
  type Replies,
  type Steering,
} from '@aepkit/adapter-kit';

/** Name of the agent on every Event, and in its own Event types: `x.pi.…`. */
export const AGENT = 'pi';

/** Limits of what aepkit sees of pi. Read by `@aepkit/agents`. */
export const coverage: Coverage = {
  recordedVersion: '0.73.1',
  partly: {},
  missing: {
    permissions:
      'pi never asks for permission. If one of its extensions asks, the session still shows as working.',
    answers: 'Answer questions of extensions in the terminal.',
    subagents:
      'pi has no subagents. If an extension starts pi again, that is a session of its own.',
  },
};

/** How a reply reaches pi. Read by the collector. */
export const replies: Replies = { plugin: true };

/** How pi can be stopped and paused. Read by the collector. */
export const steering: Steering = { plugin: true };

/** How pi loads extensions. Read by `@aepkit/agents`. */
export const hookSettings: HookSettings = {
  title: 'pi',
  resumeCommand: 'pi --session',
  folder: '.pi/agent',
  folderVariable: 'PI_CODING_AGENT_DIR',
  file: '.pi/agent/extensions/aepkit.js',
  projectFile: '.pi/extensions/aepkit.js',
  versions: { program: 'pi', oldest: '0.52.10' },
  // JavaScript for a plugin that does nothing. The installed `aepkit.js` exports this plugin if
  // aepkit was removed.
  emptyPlugin: '(() => {})',
};

/**
 * Turns the hook calls of our extension for pi into Events. `namedRuns`: a hook call belongs to the
 * turn that it names, even if another turn is open.
 */
export const adapter: AdapterDefinition = defineAdapter({
  ...commonSpec(AGENT),
  namedRuns: true,
});
