import { homedir } from 'node:os';
import { dirname, isAbsolute, join, relative } from 'node:path';

import type { HookSettings } from '@aepkit/adapters/kit';

import { runProgram } from './installation/programs/index.js';

const XDG_FOLDERS = { XDG_CONFIG_HOME: '.config/', XDG_DATA_HOME: '.local/share/' };

/** Returns the folder where an agent keeps this user's settings and sessions. */
export function agentFolder({
  file,
  folder = dirname(file),
  folderVariable,
  subfolder = '',
}: HookSettings): string {
  const override = folderVariable === undefined ? undefined : process.env[folderVariable];
  return override === undefined || override === '' ? inHome(folder) : join(override, subfolder);
}

/** Returns whether an agent loads a plugin instead of running hook commands. */
export function loadsPlugin({ emptyPlugin }: HookSettings): boolean {
  return emptyPlugin !== undefined;
}

/** Returns the file for our hooks: the project's if given, or else the user's. */
export function settingsFile(
  settings: HookSettings,
  project: string | undefined,
  account: string = agentFolder(settings),
): string {
  const { file, folder = dirname(file), projectFile = file } = settings;
  // `file` starts with the agent's default folder, which the account may override.
  return project === undefined
    ? join(account, relative(`/${folder}`, `/${file}`))
    : join(project, projectFile);
}

/** Resolves a path against the home folder, honoring the XDG variables. */
export function inHome(path: string): string {
  for (const [variable, prefix] of Object.entries(XDG_FOLDERS)) {
    const override = process.env[variable] ?? '';
    if (path.startsWith(prefix) && isAbsolute(override)) {
      return join(override, path.slice(prefix.length));
    }
  }
  return join(homedir(), path);
}

/**
 * Time limit for `--version`, long enough for a busy machine. Without the version, we might install
 * hooks that make the agent ignore all its settings.
 */
const VERSION_TIMEOUT_MS = 30_000;

/** Returns the installed agent's version, or undefined if it's unknown or doesn't matter. */
export async function agentVersion({ versions }: HookSettings): Promise<string | undefined> {
  if (versions === undefined) return undefined;
  const output = runProgram(versions.program, ['--version'], { timeoutMs: VERSION_TIMEOUT_MS });
  return /\d+(\.\d+)+/.exec(await output.catch(() => ''))?.[0];
}

/**
 * Returns whether it's safe to list this hook. An unknown version is assumed to be recent enough to
 * accept any.
 */
export function acceptsHook(
  { strictVersions }: HookSettings,
  event: string,
  version: string | undefined,
): boolean {
  if (strictVersions === undefined || version === undefined) return true;
  // Versions older than `before` ignore the whole file if it lists an unknown hook.
  if (!isOlder(version, strictVersions.before)) return true;
  return Object.entries(strictVersions.hooks).some(
    ([since, hooks]) => hooks.includes(event) && !isOlder(version, since),
  );
}

/** Compares dotted versions such as `1.2.10`. */
export function isOlder(version: string, other: string): boolean {
  return version.localeCompare(other, 'en', { numeric: true }) < 0;
}
