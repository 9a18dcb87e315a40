// Adds and removes the `aepkit` MCP server in an agent's JSON or TOML settings. Callers prefix
// errors with the file's path.
import { isDeepStrictEqual } from 'node:util';

import { ignoreErrors, isObject, own } from '@aepkit/utils';
import { findNodeAtLocation } from 'jsonc-parser';
import { stringify } from 'smol-toml';

import { appendChild, removeAt } from './edit-json.js';
import { appendTables, matchTables, parseToml } from './edit-toml.js';
import { HookError } from './errors.js';
import { asObject, parseSettingsTree, readSettingsText } from './hook-entries.js';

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
  /** Removes our entry. `original` is the text from before it was added. */
  remove(text: string, member: string, original: string): string;
}

export function getMcpFormat(file: string): McpFormat {
  return file.endsWith('.toml') ? TOML_FORMAT : JSON_FORMAT;
}

const JSON_FORMAT: McpFormat = {
  find: (text, member) => own(own(readSettingsText(text), member), SERVER),

  add(source, member, entry) {
    const text = source.trim() === '' ? '{}\n' : source;
    const root = parseSettingsTree(text);
    const servers = findNodeAtLocation(root, [member]);
    if (servers === undefined) return appendChild(text, root, { [SERVER]: entry }, member);
    if (servers.type === 'object') return appendChild(text, servers, entry, SERVER);
    throw new HookError('invalid-settings', `has a "${member}" field that is not an object`);
  },

  remove(text, member, original) {
    const root = parseSettingsTree(text);
    const isOnlyServer = findNodeAtLocation(root, [member])?.children?.length === 1;
    const isNew = !isObject(own(readSettingsText(original), member));
    return removeAt(text, root, isOnlyServer && isNew ? [member] : [member, SERVER]);
  },
};

const TOML_FORMAT: McpFormat = {
  find: (text, member) => own(own(parseToml(text), member), SERVER),

  add(text, member, entry) {
    const tables = stringify({ [member]: { [SERVER]: entry } });
    return verifyEdit(appendTables(text, tables), text, member);
  },

  remove(text, member) {
    const tables = matchTables(String.raw`\[${member}\.${SERVER}(?:\..+)?\]`);
    const edited = verifyEdit(text.replace(tables, ''), text, member);
    if (TOML_FORMAT.find(edited, member) !== undefined) throw uneditableError(member);
    return edited;
  },
};

/** Returns `edited` after verifying that only our entry changed. */
function verifyEdit(edited: string, text: string, member: string): string {
  const readOtherSettings = (toml: string): unknown => {
    const settings = parseToml(toml);
    return { ...settings, [member]: { ...asObject(settings[member]), [SERVER]: undefined } };
  };
  const otherSettings = ignoreErrors(() => readOtherSettings(edited));
  if (!isDeepStrictEqual(otherSettings, readOtherSettings(text))) throw uneditableError(member);
  return edited;
}

function uneditableError(member: string): HookError {
  const advice = `Add or remove ${member}.${SERVER} yourself`;
  return new HookError(
    'invalid-settings',
    `has "${member}" in a form that aepkit cannot edit. ${advice}`,
  );
}
