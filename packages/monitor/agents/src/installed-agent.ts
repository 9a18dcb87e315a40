import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join, relative } from 'node:path';

import type { HookSettings } from '@aepkit/adapter-kit';
import { runProgram } from '@aepkit/installation/programs';

const XDG_FOLDERS = { XDG_CONFIG_HOME: '.config/', XDG_DATA_HOME: '.local/share/' };

/** Returns the folder in which an agent keeps the settings and sessions of this user. */
export function agentFolder({
  file,
  folder = dirname(file),
  folderVariable,
  subfolder = '',
}: HookSettings): string {
  const chosen = folderVariable === undefined ? undefined : process.env[folderVariable];
  return chosen === undefined || chosen === '' ? inHome(folder) : join(chosen, subfolder);
}

/** Returns whether an agent has run for this user, as far as its folders show. */
export function isInstalled(settings: HookSettings): boolean {
  const folders = settings.foundIn?.map(inHome) ?? [agentFolder(settings)];
  return folders.some((folder) => existsSync(folder));
}

/** Returns whether an agent loads a plugin in place of hook commands. */
export function loadsPlugin({ emptyPlugin }: HookSettings): boolean {
  return emptyPlugin !== undefined;
}

/** Returns the file that gets our hooks: that of a project, or else that of the user. */
export function settingsFile(
  settings: HookSettings,
  project: string | undefined,
  account: string = agentFolder(settings),
): string {
  const { file, folder = dirname(file), projectFile = file } = settings;
  // `file` starts with the default folder of the agent, which a variable may have moved.
  return project === undefined
    ? join(account, relative(`/${folder}`, `/${file}`))
    : join(project, projectFile);
}

/**
 * Returns the absolute form of a path in the home folder. The XDG variables can move its beginning.
 */
export function inHome(path: string): string {
  for (const [variable, start] of Object.entries(XDG_FOLDERS)) {
    const moved = process.env[variable] ?? '';
    if (path.startsWith(start) && isAbsolute(moved)) return join(moved, path.slice(start.length));
  }
  return join(homedir(), path);
}

/**
 * Time limit for `--version`, long enough for a busy machine. Without the version, we might install
 * hooks that make the agent ignore all its settings.
 */
const MAX_WAIT_MS = 30_000;

/**
 * Returns the version of the installed agent. Undefined if the version cannot be found, or if the
 * agent has no `versions`, so that it does not matter.
 */
export async function agentVersion({ versions }: HookSettings): Promise<string | undefined> {
  if (versions === undefined) return undefined;
  const running = runProgram(versions.program, ['--version'], { timeoutMs: MAX_WAIT_MS });
  return /\d+(\.\d+)+/.exec(await running.catch(() => ''))?.[0];
}

/**
 * Returns whether an agent reads a settings file with this hook. If the version is unknown, we
 * assume a recent agent, which accepts all hooks.
 */
export function acceptsHook(
  { strictVersions }: HookSettings,
  event: string,
  version: string | undefined,
): boolean {
  if (strictVersions === undefined || version === undefined) return true;
  // Versions older than `before` ignore the whole file if it has a hook that they do not know.
  if (!isOlder(version, strictVersions.before)) return true;
  return Object.entries(strictVersions.hooks).some(
    ([since, hooks]) => hooks.includes(event) && !isOlder(version, since),
  );
}

/** Returns whether a version such as `1.2.10` came before another. */
export function isOlder(version: string, other: string): boolean {
  return version.localeCompare(other, 'en', { numeric: true }) < 0;
}
