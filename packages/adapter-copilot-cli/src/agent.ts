import type { Coverage, HookSettings } from '@aepkit/emitter/hooks';

/** The agent's name on every Event, and the vendor token of its own types. */
export const AGENT = 'copilot-cli';

/** Limits of what aepkit sees of Copilot CLI. Read by `@aepkit/agents`. */
export const coverage: Coverage = {
  recordedVersion: '1.0.102',
  partly: {
    turns: 'The text of the last answer is missing, except in imported turns. Errors and interruptions need a collector that runs on the same machine.',
  },
  missing: {
    answers: 'Answer permission prompts in the terminal. Copilot CLI calls its hook before it knows whether it has to ask.',
  },
};

/** How Copilot CLI runs hooks. Read by `@aepkit/agents`. */
export const hookSettings: HookSettings = {
  title: 'Copilot CLI',
  folder: '.copilot',
  folderVariable: 'COPILOT_HOME',
  file: '.copilot/hooks/aepkit.json',
  projectFile: '.github/hooks/aepkit.json',
  isLenient: true,
  switchFiles: ({ folder, project }) => {
    const own = project === undefined ? [] : [`${project}/.github/copilot/settings.json`, `${project}/.github/copilot/settings.local.json`];
    return [`${folder}/settings.json`, ...own];
  },
  offSwitches: { disableAllHooks: true },
};
