import { parseAllowRules, type PermissionSettings } from '../kit/index.js';
import { inProject } from '../shared.js';

export const permissions: PermissionSettings = {
  files: ({ folder, project }) => [
    `${folder}/settings.json`,
    ...inProject(project, '.gemini/settings.json'),
  ],
  findAllowed(settings) {
    const { allowed } = (settings.tools ?? {}) as { allowed?: unknown };
    return parseAllowRules(allowed, 'run_shell_command', 'ShellTool');
  },
};
