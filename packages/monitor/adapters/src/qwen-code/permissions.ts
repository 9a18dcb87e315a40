import { parseAllowRules, type PermissionSettings } from '@aepkit/adapter-kit';

import { inProject } from '../shared.js';

/** The rules of Qwen Code for commands. */
export const permissions: PermissionSettings = {
  files: ({ folder, project }) => [
    `${folder}/settings.json`,
    ...inProject(project, '.qwen/settings.json'),
  ],
  findAllowed(settings) {
    const { allow } = (settings.permissions ?? {}) as { allow?: unknown };
    // Older versions have this list.
    const { allowed } = (settings.tools ?? {}) as { allowed?: unknown };
    return [allow, allowed].flatMap((rules) => parseAllowRules(rules, 'Bash', 'run_shell_command'));
  },
};
