import { homedir } from 'node:os';
import { dirname, isAbsolute, join, relative } from 'node:path';

import type { HookSettings } from './hook-settings.js';

const XDG_FOLDERS = { XDG_CONFIG_HOME: '.config/', XDG_DATA_HOME: '.local/share/' };

/** Returns the folder in which an agent keeps the settings and sessions of this user. */
export function agentFolder({ file, folder = dirname(file), folderVariable }: HookSettings): string {
  const chosen = folderVariable === undefined ? undefined : process.env[folderVariable];
  return chosen === undefined || chosen === '' ? inHome(folder) : chosen;
}

/** Returns the file that gets our hooks: that of a project, or else that of the user. */
export function settingsFile(settings: HookSettings, project: string | undefined): string {
  const { file, folder = dirname(file), projectFile = file } = settings;
  return project === undefined ? join(agentFolder(settings), relative(`/${folder}`, `/${file}`)) : join(project, projectFile);
}

/** Returns the absolute form of a path in the home folder. The XDG variables can move its beginning. */
export function inHome(path: string): string {
  for (const [variable, start] of Object.entries(XDG_FOLDERS)) {
    const moved = process.env[variable] ?? '';
    if (path.startsWith(start) && isAbsolute(moved)) return join(moved, path.slice(start.length));
  }
  return join(homedir(), path);
}
