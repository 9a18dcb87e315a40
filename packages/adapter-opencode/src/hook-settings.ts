/** How OpenCode loads plugins. Read by `@aepkit/agents`. */
export const hookSettings = {
  title: 'OpenCode',
  folder: '.config/opencode',
  file: '.config/opencode/plugin/aepkit.js',
  projectFile: '.opencode/plugin/aepkit.js',
  emptyPlugin: '(async () => ({}))',
} as const;
