import { homedir } from 'node:os';
import { dirname, isAbsolute, join, relative, resolve } from 'node:path';

import { realPath } from '@aepkit/utils/files';

/** Platform, variables and home of a user. */
export interface UserEnvironment {
  readonly platform: NodeJS.Platform;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Home folder of the user. */
  readonly home: string;
}

function userEnvironment(): UserEnvironment {
  return { platform: process.platform, env: process.env, home: homedir() };
}

/** Returns the folder for data that aepkit keeps, such as the history. */
export function dataFolder({ platform, env, home }: UserEnvironment = userEnvironment()): string {
  if (platform === 'win32') {
    return join(env.LOCALAPPDATA ?? join(home, 'AppData', 'Local'), 'aepkit');
  }
  if (platform === 'darwin') return join(home, 'Library', 'Application Support', 'aepkit');
  return join(baseFolder(env.XDG_DATA_HOME) ?? join(home, '.local', 'share'), 'aepkit');
}

/** Returns the settings file that a user's collector and commands share. It may not exist. */
export function settingsFile({ platform, env, home }: UserEnvironment = userEnvironment()): string {
  if (platform === 'win32') {
    return join(env.APPDATA ?? join(home, 'AppData', 'Roaming'), 'aepkit', 'config.toml');
  }
  if (platform === 'darwin') {
    return join(home, 'Library', 'Application Support', 'aepkit', 'config.toml');
  }
  return join(baseFolder(env.XDG_CONFIG_HOME) ?? join(home, '.config'), 'aepkit', 'config.toml');
}

/**
 * Returns the folders that agents should not read: those with the history, the settings, the hook
 * key, waiting hook calls, and the copies of the agents' own settings with their API keys.
 */
export function privateFolders(data: string): readonly string[] {
  const folders = [data, dirname(settingsFile()), hookFolder(data), stateFolder(), spoolFolder()];
  const all = [
    ...new Set(folders.flatMap((folder) => (folder === undefined ? [] : resolve(folder)))),
  ];
  return all.filter((inner) => !all.some((outer) => outer !== inner && isInFolder(inner, outer)));
}

/**
 * Returns the folder with the launcher that agents run for each hook, and the socket of the
 * collector. With another data folder, it is inside that one. The default path is the same on every
 * platform, because the agent settings of a project name the launcher, and people share these
 * settings.
 *
 * @param data the data folder, if it is not the default one
 */
export function hookFolder(
  data?: string,
  environment: UserEnvironment = userEnvironment(),
): string {
  const isDefault = given(data) === undefined || isSamePath(data ?? '', dataFolder(environment));
  return isDefault
    ? join(environment.home, '.local', 'share', 'aepkit', 'hook')
    : resolve(data ?? '', 'hook');
}

/**
 * Returns the folder for what aepkit remembers between runs, such as positions and copies of agent
 * settings. `AEP_STATE` names another one.
 */
export function stateFolder(
  { env, home }: Omit<UserEnvironment, 'platform'> = userEnvironment(),
): string {
  return given(env.AEP_STATE) ?? xdgStateFolder(env, home);
}

/**
 * Returns the folder for hook calls that wait for a collector, or undefined if `AEP_SPOOL` is
 * `off`. `AEP_SPOOL` can also name another folder. Only Linux has a standard folder for state.
 * Other systems keep such files with the data of a program. `AEP_STATE` does not move the spool.
 */
export function spoolFolder(environment: UserEnvironment = userEnvironment()): string | undefined {
  const { platform, env, home } = environment;
  if (env.AEP_SPOOL === 'off') return undefined;
  const isLinux = platform !== 'win32' && platform !== 'darwin';
  return (
    given(env.AEP_SPOOL) ??
    join(isLinux ? xdgStateFolder(env, home) : dataFolder(environment), 'spool')
  );
}

function xdgStateFolder(env: UserEnvironment['env'], home: string): string {
  return join(baseFolder(env.XDG_STATE_HOME) ?? join(home, '.local', 'state'), 'aepkit');
}

/** An empty variable counts as unset. */
function given(value: string | undefined): string | undefined {
  return value === '' ? undefined : value;
}

/** The XDG specification says to ignore relative paths. */
function baseFolder(path: string | undefined): string | undefined {
  return path !== undefined && isAbsolute(path) ? path : undefined;
}

/**
 * Returns the form in which paths are compared. An accent can be one character or two. The usual
 * file systems of macOS and Windows ignore case, and Windows accepts both slashes.
 */
function toComparable(path: string): string {
  const composed = path.normalize('NFC');
  if (process.platform === 'win32') return composed.toLowerCase().replaceAll('\\', '/');
  return process.platform === 'darwin' ? composed.toLowerCase() : composed;
}

/** Returns whether two paths have the same name on this system. Symlinks aren't followed. */
export function isSamePath(one: string, other: string): boolean {
  return toComparable(one) === toComparable(other);
}

/** Returns whether a path is a folder, or lies below it. It compares as {@link isSamePath} does. */
export function isInFolder(path: string, folder: string): boolean {
  const inner = toComparable(path);
  const outer = toComparable(folder);
  return inner === outer || inner.startsWith(outer.endsWith('/') ? outer : `${outer}/`);
}

/**
 * Returns a path with `~` for the home folder. Sessions have their folder in this form, except at
 * the capture level `full`.
 */
export function withTilde(path: string): string {
  const home = homedir();
  if (!isInFolder(path, home)) return path;
  // Two forms of the home folder can differ in length, but not in their number of parts.
  const partStart = process.platform === 'win32' ? /(?=[\\/])/ : /(?=\/)/;
  const depth = home.replace(/[\\/]$/, '').split(partStart).length;
  return `~${path
    .split(partStart)
    .slice(home === '/' ? 0 : depth)
    .join('')}`;
}

/** Returns the absolute form of a path that a user typed. `~` is the home folder. */
export function expandPath(path: string): string {
  return resolve(isInFolder(path, '~') ? join(homedir(), path.slice(1)) : path);
}

/**
 * Returns the names that sessions can have for a folder, at most 36, because a history compares
 * bytes. They differ in links, the form of accents, the case of the drive letter, and `~`.
 *
 * @param path absolute, relative, or with `~` for the home folder
 */
export function folderNames(path: string): readonly string[] {
  const folder = expandPath(path);
  const real = realPath(folder);
  const names = [folder, real, throughHome(real)]
    .flatMap((name) => [name, name.normalize('NFC'), name.normalize('NFD')])
    .flatMap(withEitherDriveLetter)
    .flatMap((name) => [withTilde(name), name]);
  return [...new Set(names)];
}

/** Returns a path without links as sessions store it, with `~` for the home folder. */
export function toStoredPath(real: string): string {
  return withTilde(throughHome(real));
}

/** The home folder itself can be behind a link. */
function throughHome(real: string): string {
  const realHome = realPath(homedir());
  return isInFolder(real, realHome) ? join(homedir(), relative(realHome, real)) : real;
}

/** Editors on Windows write `c:`, and shells `C:`. */
function withEitherDriveLetter(path: string): readonly string[] {
  if (!/^[a-z]:/i.test(path)) return [path];
  const drive = path.charAt(0);
  return [drive.toUpperCase(), drive.toLowerCase()].map((letter) => letter + path.slice(1));
}
