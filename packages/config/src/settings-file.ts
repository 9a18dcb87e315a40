import { readFileSync } from 'node:fs';

import { ConfigError } from './errors.js';
import { type Resolved, resolveSettings, resolveSome, type Sources } from './resolve.js';
import type { Settings } from './setting.js';

/** Where the settings of a program come from. */
export interface SettingSources extends Omit<Sources, 'file'> {
  /** Path of the settings file. Default: the one in `AEP_CONFIG`. */
  readonly config?: string | undefined;
  /**
   * Path of the settings file to use if no other is named. It does not have to exist. Default:
   * none.
   */
  readonly userConfig?: string | undefined;
}

/** Returns the path of the settings file in effect. */
export function configPath({ config, userConfig, env = {} }: SettingSources): string | undefined {
  return config ?? (env.AEP_CONFIG === '' ? undefined : env.AEP_CONFIG) ?? userConfig;
}

/**
 * Reads the settings file, if there is one, and returns the value of every setting of a program.
 *
 * @throws {@link ConfigError}
 */
export function loadSettings<const T extends Settings>(
  settings: T,
  sources: SettingSources,
): Resolved<T> {
  return resolveSettings(settings, { ...sources, file: readFile(sources) });
}

/**
 * Like {@link loadSettings}, for a caller that knows only some settings of the program. It ignores
 * all other keys.
 *
 * @throws {@link ConfigError}
 */
export function loadSomeSettings<const T extends Settings>(
  settings: T,
  sources: SettingSources,
): Omit<Resolved<T>, 'warnings'> {
  return resolveSome(settings, { ...sources, file: readFile(sources) });
}

function readFile(sources: SettingSources): Sources['file'] {
  const name = configPath(sources);
  return name === undefined ? undefined : { name, text: readText(name, sources) };
}

/**
 * If the file of `userConfig` is missing, it counts as empty. Any other missing file is an error.
 */
function readText(name: string, { userConfig }: SettingSources): string {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(readFileSync(name));
  } catch (error) {
    if (name === userConfig && (error as NodeJS.ErrnoException).code === 'ENOENT') return '';
    const message = `cannot read the settings file ${name}: ${(error as Error).message}`;
    const failure = new ConfigError('unreadable-file', '', 'file', message);
    failure.cause = error;
    throw failure;
  }
}
