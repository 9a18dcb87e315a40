import { readFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';

import { parse, stringify } from 'smol-toml';

import { ConfigError } from './errors.js';
import { type Resolved, resolveSettings, resolveSome, type Sources } from './resolve.js';
import type { Settings } from './setting.js';

/** Where the settings of a program come from. */
export interface SettingSources extends Omit<Sources, 'file'> {
  /** Path of the settings file. Default: the one in `AEP_CONFIG`. */
  readonly config?: string | undefined;
  /**
   * Path of the settings file that counts if no other is named. It does not have to exist. Default:
   * none.
   */
  readonly userConfig?: string | undefined;
}

/** Returns the path of the settings file that counts. */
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

/** New values by key, with the types that the settings file has. */
export type SettingChanges = Readonly<
  Record<string, string | number | boolean | readonly string[]>
>;

/**
 * Returns the text of a settings file with new values. Comments, order and all other lines stay as
 * they are.
 *
 * @throws {@link ConfigError} for a file or a value that is not valid, and if a value cannot be
 *   replaced without touching others.
 */
export function changeSettings(
  settings: Settings,
  file: { readonly text: string; readonly name: string },
  changes: SettingChanges,
): string {
  // Throws for a change of an unknown key, and if the file was invalid before the change.
  resolveSettings(settings, { options: changes });
  resolveSome(settings, { file });
  const eol = file.text.includes('\r\n') ? '\r\n' : '\n';
  let { text } = file;
  for (const [key, value] of Object.entries(changes)) {
    const line = stringify({ [key]: value }).trim();
    // Matches `key = value` in one line. Key and value can have quotes. A comment after the value
    // stays.
    const old = new RegExp(
      `^[ \\t]*(?:${key}|"${key}"|'${key}')[ \\t]*=[ \\t]*(?:"(?:[^"\\\\\\n]|\\\\.)*"|'[^'\\n]*'|[^"'#\\s]+)(?=[ \\t]*(?:#.*)?\\r?$)`,
      'm',
    );
    if (old.test(text)) text = text.replace(old, () => line);
    else text += `${text === '' || text.endsWith('\n') ? '' : eol}${line}${eol}`;
  }
  const changed = { text, name: file.name };
  resolveSome(settings, { file: changed });
  // The pattern does not know all of TOML, so this checks that nothing else has changed.
  if (!isDeepStrictEqual({ ...parse(text) }, { ...parse(file.text), ...changes })) {
    throw new ConfigError(
      'invalid-file',
      '',
      'file',
      `cannot change ${Object.keys(changes).join(', ')} in ${file.name} without changing other lines. Edit the file yourself`,
    );
  }
  return text;
}
