// The formats in which agents list their hooks. Callers put the path of the file before each error
// message.
import { isDeepStrictEqual } from 'node:util';

import type { HookSettings, InstalledHook } from '@aepkit/adapter-kit';
import { elementsOf, ignoreErrors } from '@aepkit/utils';
import { stringify } from 'smol-toml';

import { appendTables, matchTables, parseToml } from './edit-toml.js';
import { HookError } from './errors.js';
import { parseHookCommand } from './hook-command.js';
import {
  addHooks,
  asObject,
  findHooks,
  readSettingsText,
  removeHooks,
  type WantedHook,
} from './hook-entries.js';

/** Edits the hooks in one format. Each method throws {@link HookError} `invalid-settings`. */
export interface HookFormat {
  /** Returns the content of a file. */
  read(text: string): Readonly<Record<string, unknown>>;
  /** Returns the hooks of aepkit, in the order of the file. */
  find(text: string, agent: string): readonly InstalledHook[];
  /** Adds hooks after the existing ones. */
  add(text: string, wanted: readonly WantedHook[], settings: HookSettings): string;
  /** Removes the hooks of aepkit. `earlier` is the text from before they were added. */
  remove(text: string, agent: string, earlier: string): string;
}

/** Returns whether an agent has its hooks in TOML. Otherwise they are in JSON, or are a plugin. */
export function hasTomlHooks({ file }: HookSettings): boolean {
  return file.endsWith('.toml');
}

/** Returns the format of the hooks of an agent. */
export function findHookFormat(settings: HookSettings): HookFormat {
  return hasTomlHooks(settings) ? TOML : JSON_FORMAT;
}

const JSON_FORMAT: HookFormat = {
  read: readSettingsText,
  find: findHooks,
  add: addHooks,
  remove: removeHooks,
};

/** TOML does not allow tables `[[hooks]]` beside this line. */
const EMPTY_LIST = /^hooks *= *\[ *\] *(?:\r?\n|$)/m;

/** A table `[[hooks]]` for each hook, with `event`, `command` and `timeout`. */
const TOML: HookFormat = {
  read: parseToml,

  find: (text, agent) =>
    elementsOf(parseToml(text).hooks).flatMap((table, group) => {
      const hook = toOurHook(table, agent);
      return hook === undefined ? [] : { ...hook, group, handler: 0 };
    }),

  add(text, wanted) {
    const settings = parseToml(text);
    const hooks = wanted.map(({ event, command, timeout }) => ({ event, command, timeout }));
    const edited = appendTables(text.replace(EMPTY_LIST, ''), stringify({ hooks }));
    return checkEdit(edited, { ...settings, hooks: [...elementsOf(settings.hooks), ...hooks] });
  },

  remove(text, agent) {
    const isOurs = (table: unknown): boolean => toOurHook(table, agent) !== undefined;
    // An agent that saves its settings drops comments, so only the command marks a table as ours.
    const edited = text.replace(matchTables(String.raw`\[\[hooks\]\]`), (table) =>
      elementsOf(ignoreErrors(() => parseToml(table).hooks)).some(isOurs) ? '' : table,
    );
    const settings = parseToml(text);
    const hooks = elementsOf(settings.hooks).filter((table) => !isOurs(table));
    return checkEdit(edited, { ...settings, hooks });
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

/** Returns `edited` if it has the expected content. */
function checkEdit(edited: string, expected: object): string {
  // A clone has the usual prototypes, which the tables of the parser may lack.
  const found = ignoreErrors(() => structuredClone({ hooks: [], ...parseToml(edited) }));
  if (isDeepStrictEqual(found, structuredClone(expected))) return edited;
  throw new HookError(
    'invalid-settings',
    'has "hooks" in a form that aepkit cannot edit. Write each hook as a table [[hooks]], without comments or empty lines in it',
  );
}
