import type { PermissionSettings } from '@aepkit/adapter-kit';

/** The rules of OpenCode for commands. */
export const permissions: PermissionSettings = {
  files: ({ folder, project }) => [
    `${folder}/opencode.json*`,
    ...(project === undefined ? [] : [`${project}/opencode.json*`]),
  ],
  findAllowed(settings) {
    const { bash } = (settings.permission ?? {}) as { bash?: object | null };
    return Object.entries(bash ?? {}).flatMap(([command, rule]) =>
      rule === 'allow' ? command : [],
    );
  },
};
