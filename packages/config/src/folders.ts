import { homedir } from 'node:os';
import { isAbsolute, join } from 'node:path';

import { isNonEmptyString } from '@aepkit/utils';
import { expandHome } from '@aepkit/utils/files';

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
 * Returns the folder for state between runs, such as backups of settings. `AEP_STATE` overrides it
 * unless it's empty.
 */
export function stateFolder(
  { env, home }: Omit<UserEnvironment, 'platform'> = userEnvironment(),
): string {
  if (isNonEmptyString(env.AEP_STATE)) return expandHome(env.AEP_STATE, home);
  return join(baseFolder(env.XDG_STATE_HOME) ?? join(home, '.local', 'state'), 'aepkit');
}

/** The XDG specification says to ignore relative paths. */
function baseFolder(path: string | undefined): string | undefined {
  return path !== undefined && isAbsolute(path) ? path : undefined;
}
