import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { cleanPath } from '@aepkit/installation/programs';
import { ignoreErrors } from '@aepkit/utils';
import { makeFolder, replaceFile } from '@aepkit/utils/files';

/**
 * Settings that a hook command obeys while no collector runs. The command has no time to read the
 * collector's settings file, so the collector writes these into the hook folder.
 */
export interface CommandSettings {
  /** Capture settings in the form of environment variables, such as `AEP_CAPTURE`. */
  readonly env: Readonly<Record<string, string>>;
  /** Program and arguments that start the collector. Missing if hooks do not start it. */
  readonly start?: readonly [string, ...string[]];
  /** Environment for `start`, from {@link pickStartVariables}. Older collectors saved none. */
  readonly startEnv?: Readonly<Record<string, string | undefined>>;
}

/**
 * `argv0` of a collector in the background. The hook that starts it is a child of an agent, but its
 * command line and variables are the user's.
 */
export const STARTED_BY_AEPKIT = 'aepkit';

/** Variables that choose the files and programs of a collector. */
const START_VARIABLE =
  /^(?:HOME|USER|LOGNAME|SHELL|TMPDIR|TEMP|TMP|XDG_\w+|AEP_STATE|USERPROFILE|APPDATA|LOCALAPPDATA|SYSTEMROOT|WINDIR|NODE_EXTRA_CA_CERTS)$/i;

/**
 * Returns the variables that a collector saves for its next start. Those of an agent must not
 * count, because its project can set them. `XDG_DATA_HOME` could then move the tokens into that
 * project.
 */
export function pickStartVariables(
  env: Readonly<Record<string, string | undefined>>,
): NonNullable<CommandSettings['startEnv']> {
  const picked = Object.entries(env).filter(([name]) => START_VARIABLE.test(name));
  return { ...Object.fromEntries(picked), PATH: cleanPath(env) };
}

const FILE = 'settings.json';

/** Writes the settings into a hook folder. Rejects with the error of the file system. */
export async function writeCommandSettings(
  folder: string,
  settings: CommandSettings,
): Promise<void> {
  makeFolder(folder);
  await replaceFile(join(folder, FILE), JSON.stringify(settings));
}

/**
 * Returns the settings in a hook folder. If they are missing or damaged, the hook command uses only
 * its own environment, and starts no collector.
 */
export function readCommandSettings(folder: string): CommandSettings {
  const read = () => JSON.parse(readFileSync(join(folder, FILE), 'utf8')) as CommandSettings;
  return ignoreErrors(read) ?? { env: {} };
}
