// The file formats that agents use for hooks. Callers prefix errors with the file's path.
import { isDeepStrictEqual } from 'node:util';

import type { HookSettings, InstalledHook } from '@aepkit/adapters/kit';
import { elementsOf, ignoreErrors } from '@aepkit/utils';
import { stringify } from 'smol-toml';

import { appendTables, matchTables, parseToml } from './edit-toml.js';
import { HookError } from './errors.js';
import { parseHookCommand } from './hook-command.js';
import {
  addHooks,
  asObject,
  findHooks,
  type HookDefinition,
  readSettingsText,
  removeHooks,
} from './hook-entries.js';

/**
 * Edits hooks in one format.
 *
 * @throws {@link HookError} `invalid-settings` from any method, if the file is malformed
 */
export interface HookFormat {
  read(text: string): Readonly<Record<string, unknown>>;
  /** Returns aepkit's hooks in file order. */
  find(text: string, agent: string): readonly InstalledHook[];
  /** Adds hooks after the existing ones. */
  add(text: string, definitions: readonly HookDefinition[], settings: HookSettings): string;
  /** Removes aepkit's hooks. `original` is the text from before they were added. */
  remove(text: string, agent: string, original: string): string;
}

/** Other agents use JSON, or load a plugin. */
export function hasTomlHooks({ file }: HookSettings): boolean {
  return file.endsWith('.toml');
}

export function getHookFormat(settings: HookSettings): HookFormat {
  return hasTomlHooks(settings) ? TOML_FORMAT : JSON_FORMAT;
}

const JSON_FORMAT: HookFormat = {
  read: readSettingsText,
  find: findHooks,
  add: addHooks,
  remove: removeHooks,
};

/** TOML doesn't allow `[[hooks]]` tables alongside `hooks = []`. */
const EMPTY_LIST = /^hooks *= *\[ *\] *(?:\r?\n|$)/m;

/** One `[[hooks]]` table per hook, with `event`, `command` and `timeout`. */
const TOML_FORMAT: HookFormat = {
  read: parseToml,

  find: (text, agent) =>
    elementsOf(parseToml(text).hooks).flatMap((table, group) => {
      const hook = toOurHook(table, agent);
      return hook === undefined ? [] : { ...hook, group, handler: 0 };
    }),

  add(text, definitions) {
    const settings = parseToml(text);
    const hooks = definitions.map(({ event, command, timeout }) => ({ event, command, timeout }));
    const edited = appendTables(text.replace(EMPTY_LIST, ''), stringify({ hooks }));
    return verifyEdit(edited, { ...settings, hooks: [...elementsOf(settings.hooks), ...hooks] });
  },

  remove(text, agent) {
    const isOurs = (table: unknown): boolean => toOurHook(table, agent) !== undefined;
    // Agents drop comments when they save settings, so only the command marks a table as ours.
    const edited = text.replace(matchTables(String.raw`\[\[hooks\]\]`), (table) =>
      elementsOf(ignoreErrors(() => parseToml(table).hooks)).some(isOurs) ? '' : table,
    );
    const settings = parseToml(text);
    const hooks = elementsOf(settings.hooks).filter((table) => !isOurs(table));
    return verifyEdit(edited, { ...settings, hooks });
  },
};

function toOurHook(
  table: unknown,
  agent: string,
): Omit<InstalledHook, 'group' | 'handler'> | undefined {
  const { event, command, timeout, matcher } = asObject(table);
  if (typeof event !== 'string' || typeof command !== 'string') return undefined;
  if (parseHookCommand(command, agent) === undefined) return undefined;
  return {
    event,
    command,
    timeout: typeof timeout === 'number' ? timeout : undefined,
    matcher: typeof matcher === 'string' && matcher !== '' ? matcher : undefined,
  };
}

function verifyEdit(edited: string, expected: object): string {
  // Cloning normalizes prototypes, which parsed tables may lack.
  const actual = ignoreErrors(() => structuredClone({ hooks: [], ...parseToml(edited) }));
  if (isDeepStrictEqual(actual, structuredClone(expected))) return edited;
  throw new HookError(
    'invalid-settings',
    'has "hooks" in a form that aepkit cannot edit. Write each hook as a [[hooks]] table, without comments or blank lines',
  );
}
