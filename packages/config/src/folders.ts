import { homedir } from 'node:os';
import { dirname, isAbsolute, join, relative, resolve } from 'node:path';

import { realPath } from '@aepkit/utils/files';

/** Everything that determines a user's default folders. */
export interface UserEnvironment {
  readonly platform: NodeJS.Platform;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly home: string;
}

function userEnvironment(): UserEnvironment {
  return { platform: process.platform, env: process.env, home: homedir() };
}

/** Returns the default folder for persistent data, such as the history. */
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
 * Returns the folders that agents shouldn't read. They hold the history, the settings, the hook
 * key, spooled hook calls, and backups of agents' settings, which can include API keys.
 */
export function privateFolders(data: string): readonly string[] {
  const folders = [data, dirname(settingsFile()), hookFolder(data), stateFolder(), spoolFolder()];
  const paths = [
    ...new Set(folders.flatMap((folder) => (folder === undefined ? [] : resolve(folder)))),
  ];
  return paths.filter(
    (inner) => !paths.some((outer) => outer !== inner && isInFolder(inner, outer)),
  );
}

/**
 * Returns the folder that holds the hook launcher and the collector's socket. The default is the
 * same on every platform, because teams share project settings that refer to the launcher.
 *
 * @param data a custom data folder, which then contains the hook folder
 */
export function hookFolder(
  data?: string,
  environment: UserEnvironment = userEnvironment(),
): string {
  if (data && !isSamePath(data, dataFolder(environment))) return resolve(data, 'hook');
  return join(environment.home, '.local', 'share', 'aepkit', 'hook');
}

/**
 * Returns the folder for state between runs, such as resume positions and backups of agents'
 * settings. `AEP_STATE` overrides it.
 */
export function stateFolder(
  { env, home }: Omit<UserEnvironment, 'platform'> = userEnvironment(),
): string {
  return nonEmpty(env.AEP_STATE) ?? xdgStateFolder(env, home);
}

/**
 * Returns the folder where hook calls wait for a collector. `AEP_SPOOL` overrides it, and the value
 * `off` gives undefined; `AEP_STATE` has no effect. Only Linux has a standard state folder, so
 * other systems use the data folder.
 */
export function spoolFolder(environment: UserEnvironment = userEnvironment()): string | undefined {
  const { platform, env, home } = environment;
  if (env.AEP_SPOOL === 'off') return undefined;
  const isLinux = platform !== 'win32' && platform !== 'darwin';
  return (
    nonEmpty(env.AEP_SPOOL) ??
    join(isLinux ? xdgStateFolder(env, home) : dataFolder(environment), 'spool')
  );
}

function xdgStateFolder(env: UserEnvironment['env'], home: string): string {
  return join(baseFolder(env.XDG_STATE_HOME) ?? join(home, '.local', 'state'), 'aepkit');
}

/** An empty variable counts as unset. */
function nonEmpty(value: string | undefined): string | undefined {
  return value === '' ? undefined : value;
}

/** The XDG specification says to ignore relative paths. */
function baseFolder(path: string | undefined): string | undefined {
  return path !== undefined && isAbsolute(path) ? path : undefined;
}

/**
 * Normalizes a path for comparison: accents can be composed or decomposed, macOS and Windows
 * usually ignore case, and Windows accepts either slash.
 */
function toComparable(path: string): string {
  const composed = path.normalize('NFC');
  if (process.platform === 'win32') return composed.toLowerCase().replaceAll('\\', '/');
  return process.platform === 'darwin' ? composed.toLowerCase() : composed;
}

/** Compares two paths by this system's naming rules, without following symlinks. */
export function isSamePath(one: string, other: string): boolean {
  return toComparable(one) === toComparable(other);
}

/** Returns whether `path` is `folder` or inside it, comparing as {@link isSamePath} does. */
export function isInFolder(path: string, folder: string): boolean {
  const inner = toComparable(path);
  const outer = toComparable(folder);
  return inner === outer || inner.startsWith(outer.endsWith('/') ? outer : `${outer}/`);
}

/** Abbreviates the home folder as `~`, as sessions do below the `full` capture level. */
export function withTilde(path: string): string {
  const home = homedir();
  if (!isInFolder(path, home)) return path;
  // Equivalent spellings of the home folder can differ in length, so count segments instead.
  const partStart = process.platform === 'win32' ? /(?=[\\/])/ : /(?=\/)/;
  const depth = home.replace(/[\\/]$/, '').split(partStart).length;
  const segments = path.split(partStart).slice(home === '/' ? 0 : depth);
  return `~${segments.join('')}`;
}

/** Returns the absolute form of a path that a user typed. `~` is the home folder. */
export function expandPath(path: string): string {
  return resolve(isInFolder(path, '~') ? join(homedir(), path.slice(1)) : path);
}

/**
 * Returns every spelling (at most 36) under which a folder may be stored, since the history
 * compares bytes. They vary in symlinks, Unicode normalization, drive letter case and `~`.
 *
 * @param path absolute, relative or starting with `~`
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

/** Converts a resolved path to the form that sessions store, with `~` for the home folder. */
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
