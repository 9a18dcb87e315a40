import { closestMatch } from 'leven';
import { parse, TomlError } from 'smol-toml';

import { ConfigError, type ConfigOrigin } from './errors.js';
import type { Setting, Settings, Values } from './setting.js';
import { settingGroups } from './settings.js';

/**
 * Where values come from. A flag beats the environment, the environment beats the file, the file
 * beats the default.
 */
export interface Sources {
  /**
   * Values by key that a program passes in code. They count as flags, but also work for settings
   * without a flag, such as secrets.
   */
  readonly options?: Readonly<Record<string, unknown>>;
  /**
   * Values by key, as a command line parser returns them: strings, or `true` for a flag without a
   * value.
   */
  readonly flags?: Readonly<Record<string, unknown>>;
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** Text of the settings file (TOML), and its name for messages. */
  readonly file?: { readonly text: string; readonly name: string } | undefined;
}

/** Values in force. */
export interface Resolved<T extends Settings> {
  readonly values: Values<T>;
  readonly origins: { readonly [K in keyof T]: ConfigOrigin };
  /** Variables that look like typing errors, as sentences for people. */
  readonly warnings: readonly string[];
}

const PREFIX = 'AEP_';
/** Characters of a misspelt name that are compared. */
const MAX_LENGTH = 64;

/**
 * Settings of all aepkit programs. They share an environment and can share a file, so a setting of
 * another program must not count as a mistake.
 */
const allSettings: Settings = Object.fromEntries(
  Object.values(settingGroups).flatMap((settings) => Object.entries(settings)),
);

/**
 * Returns the value of every setting. Settings of other aepkit programs are ignored. So are unknown
 * variables, since other software uses the prefix `AEP_` too.
 *
 * @throws {@link ConfigError} for an unknown option, flag or key in the file, an invalid value, or
 *   a file that is not TOML.
 */
export function resolveSettings<const T extends Settings>(
  settings: T,
  { options = {}, flags = {}, env = {}, file }: Sources = {},
): Resolved<T> {
  const given = {
    flag: { ...flags, ...options },
    environment: variables(settings, env),
    file: file === undefined ? {} : parseFile(file),
  };
  for (const key of Object.keys(options)) {
    if (!Object.hasOwn(settings, key)) throw unknownKey(settings, key, 'flag', `option ${key}`);
  }
  for (const key of Object.keys(flags)) {
    if (settings[key]?.flag === false || !Object.hasOwn(settings, key)) {
      throw unknownKey(settings, key, 'flag', `flag --${key}`);
    }
  }
  for (const key of Object.keys(given.file)) {
    if (!Object.hasOwn(settings, key) && !Object.hasOwn(allSettings, key)) {
      throw unknownKey(settings, key, 'file', `setting ${key}${placeOf(key, file)}`);
    }
  }
  const values: Record<string, unknown> = {};
  const origins: Record<string, ConfigOrigin> = {};
  for (const [key, setting] of Object.entries(settings)) {
    const origin = (['flag', 'environment', 'file'] as const).find(
      (each) => given[each][key] !== undefined,
    );
    origins[key] = origin ?? 'default';
    values[key] =
      origin === undefined
        ? setting.default
        : readValue(key, setting, given[origin][key], origin, file);
  }
  return {
    values: values as Values<T>,
    origins: origins as Resolved<T>['origins'],
    warnings: misspelt(env),
  };
}

/** An empty variable counts as unset. */
function variables(
  settings: Settings,
  env: NonNullable<Sources['env']>,
): Readonly<Record<string, unknown>> {
  return Object.fromEntries(
    Object.entries(settings).map(([key, { env: name }]) => [
      key,
      env[name] === '' ? undefined : env[name],
    ]),
  );
}

function misspelt(env: NonNullable<Sources['env']>): string[] {
  // `AEP_STATE` is not a setting, but `stateFolder` reads it. Without this entry, it would count as
  // a misspelt `AEP_STORE`.
  const known = [
    'STATE',
    ...Object.values(allSettings).map(({ env: name }) => name.slice(PREFIX.length)),
  ];
  return Object.keys(env).flatMap((name) => {
    const word = name.slice(PREFIX.length);
    if (!name.startsWith(PREFIX) || known.includes(word)) return [];
    const suggestion = nearest(word, known);
    return suggestion === undefined
      ? []
      : [`${name} is not a setting; did you mean ${PREFIX}${suggestion}?`];
  });
}

function unknownKey(
  settings: Settings,
  key: string,
  origin: ConfigOrigin,
  place: string,
): ConfigError {
  const suggestion = nearest(key, Object.keys(settings));
  return new ConfigError(
    'unknown-key',
    key,
    origin,
    `unknown ${place}${suggestion === undefined ? '' : `; did you mean ${suggestion}?`}`,
    suggestion,
  );
}

function parseFile({
  text,
  name,
}: NonNullable<Sources['file']>): Readonly<Record<string, unknown>> {
  try {
    return parse(text);
  } catch (error) {
    if (!(error instanceof TomlError)) throw error;
    const advice =
      'Correct or remove that line. Write each setting once, with quotes around text: host = "127.0.0.1"';
    throw new ConfigError(
      'invalid-file',
      '',
      'file',
      `${name}:${error.line}:${error.column} is not TOML: ${error.message.split('\n', 1)[0] ?? ''}. ${advice}`,
    );
  }
}

/** Returns where a setting is in the file: ` in NAME:LINE`. */
function placeOf(key: string, file: Sources['file']): string {
  if (file === undefined) return '';
  const line = file.text
    .split('\n')
    .findIndex((text) => /^\s*["']?([\w-]+)/.exec(text)?.[1] === key);
  return ` in ${file.name}${line === -1 ? '' : `:${line + 1}`}`;
}

/** A file has types of its own. Flags and variables are strings. */
function readValue(
  key: string,
  setting: Setting,
  given: unknown,
  origin: ConfigOrigin,
  file: Sources['file'],
): unknown {
  const value = origin === 'file' || typeof given !== 'string' ? given : setting.parseText(given);
  if (setting.isValid(value)) return value;
  const name = {
    flag: `--${key}`,
    environment: setting.env,
    file: `${key}${placeOf(key, file)}`,
    default: key,
  }[origin];
  throw new ConfigError('invalid-value', key, origin, `${name} must be ${setting.expected}`);
}

/** Returns the most similar name, if `given` looks like a typing error. */
function nearest(given: string, names: readonly string[]): string | undefined {
  const wanted = given.slice(0, MAX_LENGTH);
  // A typing error changes up to a third of the characters, or two in a short name.
  return closestMatch(wanted, names, { maxDistance: Math.max(2, Math.floor(wanted.length / 3)) });
}
