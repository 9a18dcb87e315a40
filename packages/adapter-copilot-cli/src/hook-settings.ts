interface Place {
  readonly folder: string;
  readonly project: string | undefined;
}

/** How Copilot CLI runs hooks. Read by `@aepkit/agents`. */
export const hookSettings = {
  title: 'Copilot CLI',
  folder: '.copilot',
  folderVariable: 'COPILOT_HOME',
  file: '.copilot/hooks/aepkit.json',
  projectFile: '.github/hooks/aepkit.json',
  timeoutUnitMs: 1000,
  isLenient: true,
  switchFiles: ({ folder, project }: Place): string[] => {
    const own = project === undefined ? [] : [`${project}/.github/copilot/settings.json`, `${project}/.github/copilot/settings.local.json`];
    return [`${folder}/settings.json`, ...own];
  },
  offSwitch: 'disableAllHooks',
} as const;
