import { homedir } from 'node:os';
import { dirname, isAbsolute, join, resolve, sep } from 'node:path';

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

/** Returns the settings file that collector and commands of a user share. It may not exist. */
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
 * Returns the folders that agents should not read: that of the history, and that of the settings.
 */
export function privateFolders(data: string): readonly string[] {
  return [...new Set([resolve(data), dirname(settingsFile())])];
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
  const isDefault = given(data) === undefined || data === dataFolder(environment);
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
 * Returns whether a path is a folder, or lies below it. Only the names are compared, so links are
 * not followed.
 */
export function isInFolder(path: string, folder: string): boolean {
  return path === folder || path.startsWith(folder.endsWith(sep) ? folder : folder + sep);
}

/**
 * Returns a path with `~` for the home folder. Sessions have their folder in this form, except at
 * the capture level `full`.
 */
export function withTilde(path: string): string {
  const home = homedir();
  return isInFolder(path, home) ? `~${path.slice(home.length)}` : path;
}
