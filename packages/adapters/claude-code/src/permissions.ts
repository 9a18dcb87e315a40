import { parseAllowRules, type PermissionSettings } from '@aepkit/adapter-kit';

/** The rules of Claude Code for commands and files. */
export const permissions: PermissionSettings = {
  files: ({ folder, project }) => [
    `${folder}/settings.json`,
    ...(project === undefined ? [] : [`${project}/.claude/settings*.json`]),
  ],
  findAllowed(settings) {
    const { allow } = (settings.permissions ?? {}) as { allow?: unknown };
    return parseAllowRules(allow, 'Bash', 'PowerShell');
  },
  hide: (folder) => ({
    // For its tools. In a rule, an absolute path starts with two slashes, and C:\ is /c/.
    'permissions.deny': `Read(/${toPosix(folder)}/**)`,
    // For shell commands, if the sandbox is on.
    'sandbox.filesystem.denyRead': folder,
  }),
};

function toPosix(path: string): string {
  const drive = /^([A-Za-z]):/.exec(path)?.[1];
  if (drive === undefined) return path;
  return `/${drive.toLowerCase()}${path.slice(2).replaceAll('\\', '/')}`;
}
