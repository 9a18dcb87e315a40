// Adds and removes our part of an agent's `statusLine` setting. There's only one such command, so
// ours wraps the user's, which keeps working if aepkit is deleted. Callers prefix errors with the
// file's path.
import { join } from 'node:path';

import { own, ownString, quoteWord } from '@aepkit/utils';
import { findNodeAtLocation } from 'jsonc-parser';

import { appendChild, removeAt } from './edit-json.js';
import { HookError } from './errors.js';
import { DISCARD_INPUT, splitWords } from './hook-command.js';
import { parseSettingsTree, readSettingsText } from './hook-entries.js';

const SETTING = 'statusLine';
/** Only applies if the user has no status line, since theirs may be too slow for this. */
const REFRESH_S = 5;
const STANDALONE_COMMAND =
  /^test -s (.+\/status-line'?) && exec (?:\/bin\/)?sh \1 [\w-]+; (?:cat|\/bin\/sh -c 'command -p cat') >\/dev\/null$/s;
const WRAPPING_COMMAND =
  /^aep_own=(.+); test -s (.+\/status-line'?) && exec (?:\/bin\/)?sh \2 [\w-]+ "\$aep_own"; eval "\$aep_own"$/s;

/** Returns whether the status line runs our script. */
export function hasStatusLine(text: string): boolean {
  const command = readCommand(text) ?? '';
  return STANDALONE_COMMAND.test(command) || extractUserCommand(command) !== undefined;
}

/**
 * Adds our script to settings that don't have it yet.
 *
 * @param folder a folder prepared by `writeHookFolder`
 */
export function addStatusLine(text: string, agent: string, folder: string): string {
  const script = quoteWord(join(folder, 'status-line'));
  const call = `test -s ${script} && exec /bin/sh ${script} ${agent}`;
  const root = parseSettingsTree(text);
  if (findNodeAtLocation(root, [SETTING]) === undefined) {
    const entry = {
      type: 'command',
      command: `${call}; ${DISCARD_INPUT}`,
      refreshInterval: REFRESH_S,
    };
    return appendChild(text, root, entry, SETTING);
  }

  const userCommand = readCommand(text);
  if (userCommand === undefined) {
    throw new HookError(
      'invalid-settings',
      `has a "${SETTING}" field without a command. Remove it`,
    );
  }
  return setCommand(text, `aep_own=${quoteWord(userCommand)}; ${call} "$aep_own"; eval "$aep_own"`);
}

/** Undoes {@link addStatusLine}, leaving any other status line alone. */
export function removeStatusLine(text: string): string {
  const command = readCommand(text) ?? '';
  if (STANDALONE_COMMAND.test(command)) return removeAt(text, parseSettingsTree(text), [SETTING]);
  const userCommand = extractUserCommand(command);
  return userCommand === undefined ? text : setCommand(text, userCommand);
}

function extractUserCommand(command: string): string | undefined {
  const words = splitWords(WRAPPING_COMMAND.exec(command)?.[1] ?? '');
  return words.length === 1 ? words[0] : undefined;
}

function readCommand(text: string): string | undefined {
  return ownString(own(readSettingsText(text), SETTING), 'command');
}

function setCommand(text: string, command: string): string {
  const node = findNodeAtLocation(parseSettingsTree(text), [SETTING, 'command']);
  if (node === undefined) return text;
  const rest = text.slice(node.offset + node.length);
  return text.slice(0, node.offset) + JSON.stringify(command) + rest;
}
