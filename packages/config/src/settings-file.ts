import { errorMessage } from '@aepkit/utils';
import { expandHome, readRegularTextFile } from '@aepkit/utils/files';

import { ConfigError } from './errors.js';
import {
  checkCopyable,
  type Resolved,
  resolveSettings,
  resolveSome,
  type Sources,
} from './resolve.js';
import type { Settings } from './setting.js';

/** Where a program's settings come from. */
export interface SettingSources extends Omit<Sources, 'file'> {
  /**
   * Path to the settings file.
   * @defaultValue the value of `AEP_CONFIG`
   */
  readonly config?: string | undefined;
  /** A fallback settings file, which doesn't have to exist. */
  readonly userConfig?: string | undefined;
}

/** Returns the path of the settings file in effect. */
export function configPath({ config, userConfig, env = {} }: SettingSources): string | undefined {
  const path = config ?? (env.AEP_CONFIG === '' ? undefined : env.AEP_CONFIG);
  return path === undefined ? userConfig : expandHome(path);
}

/**
 * Resolves every setting, reading the settings file if there is one.
 *
 * @throws {@link ConfigError} for an unreadable file, an unknown key or an invalid value.
 */
export function loadSettings<const T extends Settings>(
  settings: T,
  sources: SettingSources,
): Resolved<T> {
  return resolveSettings(settings, withFile(sources));
}

/**
 * Like {@link loadSettings}, but ignores keys that aren't in `settings`.
 *
 * @throws {@link ConfigError} for an unreadable file or an invalid value.
 */
export function loadSomeSettings<const T extends Settings>(
  settings: T,
  sources: SettingSources,
): Omit<Resolved<T>, 'warnings'> {
  return resolveSome(settings, withFile(sources));
}

function withFile(sources: SettingSources): Sources {
  checkCopyable({ sources });
  // The file that the variable was meant to name may hold the token.
  if (sources.config === undefined && sources.env?.AEP_CONFIG === '') {
    const message = 'AEP_CONFIG is empty. Set it to the path of a settings file, or unset it';
    throw new ConfigError('unreadable-file', '', 'environment', message);
  }
  const name = configPath(sources);
  const file = name === undefined ? undefined : { name, text: readText(name, sources) };
  return { ...sources, file };
}

/** Only the `userConfig` file may be missing, in which case it counts as empty. */
function readText(name: string, { userConfig }: SettingSources): string {
  // Only by name: a `/dev/stdin` that leads there has lost the settings that it was meant to have.
  if (name === '/dev/null') return '';
  try {
    return readRegularTextFile(name);
  } catch (error) {
    if (name === userConfig && (error as NodeJS.ErrnoException).code === 'ENOENT') return '';
    const message = `cannot read the settings file ${name}: ${errorMessage(error)}`;
    const failure = new ConfigError('unreadable-file', '', 'file', message);
    failure.cause = error;
    throw failure;
  }
}
