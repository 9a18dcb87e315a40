// Adds and removes the `aepkit` MCP server in an agent's JSON or TOML settings. Callers prefix
// errors with the file's path.
import { isDeepStrictEqual } from 'node:util';

import { ignoreErrors, isObject, own } from '@aepkit/utils';
import { findNodeAtLocation } from 'jsonc-parser';
import { stringify } from 'smol-toml';

import { appendChild, removeAt } from './edit-json.js';
import { appendTables, matchTables, parseToml } from './edit-toml.js';
import { HookError } from './errors.js';
import { asObject, parseSettings, readSettingsText } from './hook-entries.js';

const SERVER = 'aepkit';

/**
 * Edits one format. `member` is the field that maps names to servers.
 *
 * @throws {@link HookError} `invalid-settings` from any method, if the file can't be edited
 */
export interface McpFormat {
  /** Returns our entry, or undefined. */
  find(text: string, member: string): unknown;
  /** Adds our entry to a file that does not have it. */
  add(text: string, member: string, entry: object): string;
  /** Removes our entry. `earlier` is the text from before it was added. */
  remove(text: string, member: string, earlier: string): string;
}

export function findMcpFormat(file: string): McpFormat {
  return file.endsWith('.toml') ? TOML : JSON_FORMAT;
}

const JSON_FORMAT: McpFormat = {
  find: (text, member) => own(own(readSettingsText(text), member), SERVER),

  add(given, member, entry) {
    const text = given.trim() === '' ? '{}\n' : given;
    const root = parseSettings(text);
    const servers = findNodeAtLocation(root, [member]);
    if (servers === undefined) return appendChild(text, root, { [SERVER]: entry }, member);
    if (servers.type === 'object') return appendChild(text, servers, entry, SERVER);
    throw new HookError('invalid-settings', `has a member "${member}" that is not an object`);
  },

  remove(text, member, earlier) {
    const root = parseSettings(text);
    const isAlone = findNodeAtLocation(root, [member])?.children?.length === 1;
    const isNew = !isObject(own(readSettingsText(earlier), member));
    return removeAt(text, root, isAlone && isNew ? [member] : [member, SERVER]);
  },
};

const TOML: McpFormat = {
  find: (text, member) => own(own(parseToml(text), member), SERVER),

  add(text, member, entry) {
    const tables = stringify({ [member]: { [SERVER]: entry } });
    return checkRest(appendTables(text, tables), text, member);
  },

  remove(text, member) {
    const tables = matchTables(String.raw`\[${member}\.${SERVER}(?:\..+)?\]`);
    const edited = checkRest(text.replace(tables, ''), text, member);
    if (TOML.find(edited, member) !== undefined) throw cannotEdit(member);
    return edited;
  },
};

/** Returns `edited` after verifying that only our entry changed. */
function checkRest(edited: string, text: string, member: string): string {
  const readRest = (each: string): unknown => {
    const settings = parseToml(each);
    return { ...settings, [member]: { ...asObject(settings[member]), [SERVER]: undefined } };
  };
  const rest = ignoreErrors(() => readRest(edited));
  if (!isDeepStrictEqual(rest, readRest(text))) throw cannotEdit(member);
  return edited;
}

function cannotEdit(member: string): HookError {
  const advice = `Add or remove ${member}.${SERVER} yourself`;
  return new HookError(
    'invalid-settings',
    `has "${member}" in a form that aepkit cannot edit. ${advice}`,
  );
}
