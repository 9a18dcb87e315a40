import {
  type AdapterDefinition,
  commonSpec,
  type Coverage,
  defineAdapter,
  type HookSettings,
  type Replies,
  type Steering,
} from '../kit/index.js';

export const AGENT = 'pi';

export const coverage: Coverage = {
  recordedVersion: '0.73.1',
  partly: {},
  missing: {
    permissions:
      'pi never asks for permission. If one of its extensions asks, the session still shows as working.',
    answers: 'Answer questions from extensions in the terminal.',
    subagents:
      'pi has no subagents. If an extension starts pi again, that is a session of its own.',
  },
};

export const replies: Replies = { plugin: true };

export const steering: Steering = { plugin: true };

export const hookSettings: HookSettings = {
  title: 'pi',
  resumeCommand: 'pi --session',
  folder: '.pi/agent',
  folderVariable: 'PI_CODING_AGENT_DIR',
  file: '.pi/agent/extensions/aepkit.js',
  projectFile: '.pi/extensions/aepkit.js',
  versions: { program: 'pi', oldest: '0.52.10' },
  emptyPlugin: '(() => {})',
};

/** Maps calls from our pi extension to Events. */
export const adapter: AdapterDefinition = defineAdapter({
  ...commonSpec(AGENT),
  namedRuns: true,
});
