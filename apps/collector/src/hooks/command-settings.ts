import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { ignoreErrors } from '@aepkit/envelope/internal';
import { makeFolder, replaceFile } from '@aepkit/spool/files';

/**
 * Settings that a hook command obeys while no collector runs. It has no time to read the settings file, so the collector writes them into the hook
 * folder.
 */
export interface CommandSettings {
  /** Settings of capture, as environment variables say them. */
  readonly env: Readonly<Record<string, string>>;
  /** Program and arguments that start the collector. Missing if hooks do not start it. */
  readonly start?: readonly [string, ...string[]];
}

const FILE = 'settings.json';

/** Writes the settings into a hook folder. Rejects with the error of the file system. */
export async function writeCommandSettings(folder: string, settings: CommandSettings): Promise<void> {
  makeFolder(folder);
  await replaceFile(join(folder, FILE), JSON.stringify(settings));
}

/** Returns the settings in a hook folder. If they are missing or damaged, hooks store names and numbers, and do not start the collector. */
export function readCommandSettings(folder: string): CommandSettings {
  return ignoreErrors(() => JSON.parse(readFileSync(join(folder, FILE), 'utf8')) as CommandSettings) ?? { env: {} };
}
