import { join } from 'node:path';

import { ignoreErrors } from '@aepkit/utils';
import { makeFolder, readRegularTextFile, replaceFile } from '@aepkit/utils/files';

import { cleanPath, type Environment } from '../../installation/programs/index.js';

/**
 * The settings that the hook command follows while the monitor is down. Parsing the real settings
 * file would be too slow, so the monitor saves these in the hook folder.
 */
export interface CommandSettings {
  /** Capture settings in the form of environment variables, such as `AEP_CAPTURE`. */
  readonly env: Readonly<Record<string, string>>;
  /** The command that starts the monitor. Absent unless `autostart` is on. */
  readonly start?: readonly [string, ...string[]];
  /** The environment for `start`, from {@link pickStartVariables}. */
  readonly startEnv?: Environment;
}

/**
 * The `argv0` of a background monitor. It shows that the command line and environment are the
 * user's, even though the hook that started it is an agent's child.
 */
export const STARTED_BY_AEPKIT = 'aepkit';

/** The variables that determine which files and programs a monitor uses. */
const START_VARIABLE =
  /^(?:HOME|USER|LOGNAME|SHELL|TMPDIR|TEMP|TMP|XDG_\w+|AEP_STATE|USERPROFILE|APPDATA|LOCALAPPDATA|SYSTEMROOT|WINDIR|NODE_EXTRA_CA_CERTS)$/i;

/**
 * Returns the variables that a monitor saves for its next start. The agent's can't be trusted,
 * because a project could set `XDG_DATA_HOME` to move the tokens into itself.
 */
export function pickStartVariables(env: Environment): Environment {
  const entries = Object.entries(env).filter(([name]) => START_VARIABLE.test(name));
  return { ...Object.fromEntries(entries), PATH: cleanPath(env) };
}

const FILE = 'settings.json';

export async function writeCommandSettings(
  folder: string,
  settings: CommandSettings,
): Promise<void> {
  makeFolder(folder);
  await replaceFile(join(folder, FILE), JSON.stringify(settings));
}

/** If the file is missing or corrupt, the hook uses its own environment and starts no monitor. */
export function readCommandSettings(folder: string): CommandSettings {
  const read = () => JSON.parse(readRegularTextFile(join(folder, FILE))) as CommandSettings;
  return ignoreErrors(read) ?? { env: {} };
}
