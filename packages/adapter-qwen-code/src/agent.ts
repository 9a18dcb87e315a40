import type { Coverage, HookSettings } from '@aepkit/emitter/hooks';

/** The agent's name on every Event, and the vendor token of its own types. */
export const AGENT = 'qwen-code';

/** Limits of what aepkit sees of Qwen Code. Read by `@aepkit/agents`. */
export const coverage: Coverage = {
  recordedVersion: '0.24.4',
  partly: {
    turns: 'With -p, Qwen Code reports neither an error of the model nor the end of the session.',
    answers: 'To answer permission prompts in aepkit, install the hooks with --hold. Answer other questions in the terminal.',
    past: 'Imported turns have the tokens of helpers, but not their calls.',
  },
  missing: {},
};

/** How Qwen Code runs hooks. Read by `@aepkit/agents`. */
export const hookSettings: HookSettings = {
  title: 'Qwen Code',
  file: '.qwen/settings.json',
  folderVariable: 'QWEN_HOME',
  // Newer versions count in seconds, but still read numbers from 1000 on as milliseconds.
  timeoutUnitMs: 1,
  entry: { name: 'aepkit' },
  isLenient: true,
  switchFiles: ({ folder, project }) => [`${folder}/settings.json`, ...(project === undefined ? [] : [`${project}/.qwen/settings.json`])],
  offSwitches: { disableAllHooks: true },
};
