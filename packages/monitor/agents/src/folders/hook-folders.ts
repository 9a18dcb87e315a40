import { homedir } from 'node:os';
import { dirname, join, resolve } from 'node:path';

import {
  dataFolder,
  settingsFile,
  stateFolder,
  type UserEnvironment,
} from '@aepkit/config/internal/folders';
import { isNonEmptyString } from '@aepkit/utils';
import { expandHome, resolveHookFolder } from '@aepkit/utils/files';

import { isInFolder, isSamePath } from './spellings.js';

/**
 * Returns the folder that holds the hook launcher and the monitor's socket. The default is the
 * same on every platform, because teams share project settings that refer to the launcher.
 *
 * @param data a custom data folder, which then contains the hook folder
 */
export function hookFolder(
  data?: string,
  environment: UserEnvironment = userEnvironment(),
): string {
  const isDefault =
    !data || isSamePath(expandHome(data, environment.home), dataFolder(environment));
  return resolveHookFolder(isDefault ? undefined : data, environment.home);
}

/**
 * Returns the folder where hook calls wait for a monitor. `AEP_SPOOL` overrides it, and the value
 * `off` gives undefined; `AEP_STATE` has no effect. Only Linux has a standard state folder, so
 * other systems use the data folder.
 */
export function spoolFolder(environment: UserEnvironment = userEnvironment()): string | undefined {
  const { platform, env, home } = environment;
  if (env.AEP_SPOOL === 'off') return undefined;
  if (isNonEmptyString(env.AEP_SPOOL)) return expandHome(env.AEP_SPOOL, home);
  if (platform === 'win32' || platform === 'darwin') return join(dataFolder(environment), 'spool');
  return join(stateFolder({ env: { XDG_STATE_HOME: env.XDG_STATE_HOME }, home }), 'spool');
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

function userEnvironment(): UserEnvironment {
  return { platform: process.platform, env: process.env, home: homedir() };
}
