import type { PermissionSettings } from '../kit/index.js';
import { inProject } from '../shared.js';

/** @param program the base name of the settings files, which differs in forks */
export function createPermissions(program: string): PermissionSettings {
  return {
    files: ({ folder, project }) => [
      `${folder}/${program}.json*`,
      ...inProject(project, `${program}.json*`),
    ],
    findAllowed(settings) {
      const { bash } = (settings.permission ?? {}) as { bash?: object | null };
      return Object.entries(bash ?? {}).flatMap(([command, rule]) =>
        rule === 'allow' ? command : [],
      );
    },
  };
}
