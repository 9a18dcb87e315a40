interface Place {
  readonly folder: string;
  readonly project: string | undefined;
}

/** How Qwen Code runs hooks. Read by `@aepkit/agents`. */
export const hookSettings = {
  title: 'Qwen Code',
  file: '.qwen/settings.json',
  folderVariable: 'QWEN_HOME',
  // Newer versions count in seconds, but still read numbers from 1000 on as milliseconds.
  timeoutUnitMs: 1,
  entry: { name: 'aepkit' },
  isLenient: true,
  switchFiles: ({ folder, project }: Place): string[] => [`${folder}/settings.json`, ...(project === undefined ? [] : [`${project}/.qwen/settings.json`])],
  offSwitch: 'disableAllHooks',
} as const;
