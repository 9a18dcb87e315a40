/** How pi loads extensions. Read by `@aepkit/agents`. */
export const hookSettings = {
  title: 'pi',
  folder: '.pi/agent',
  folderVariable: 'PI_CODING_AGENT_DIR',
  file: '.pi/agent/extensions/aepkit.js',
  projectFile: '.pi/extensions/aepkit.js',
  emptyPlugin: '(() => {})',
} as const;
