import { parseAllowRules, type PermissionSettings } from '../kit/index.js';
import { inProject } from '../shared.js';

export const permissions: PermissionSettings = {
  files: ({ folder, project }) => [
    `${folder}/settings.json`,
    ...inProject(project, '.qwen/settings.json'),
  ],
  findAllowed(settings) {
    const { allow } = (settings.permissions ?? {}) as { allow?: unknown };
    // Older versions use this list instead.
    const { allowed } = (settings.tools ?? {}) as { allowed?: unknown };
    return [allow, allowed].flatMap((rules) => parseAllowRules(rules, 'Bash', 'run_shell_command'));
  },
};
