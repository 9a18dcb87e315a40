// Adds and removes the hook that waits for notes, in the settings of an agent. Callers put the path
// of the file before each error message.
import { join } from 'node:path';

import type { NoteHook } from '@aepkit/adapter-kit';
import { quoteWord } from '@aepkit/utils';

import { addHooks, findEntries, removeEntries } from './hook-entries.js';
import { PROGRAM_NAME } from './hook-folder.js';

const COMMAND = /^test -x .+ && test -s .+ && exec .+ hook [\w-]+ --notes; cat >\/dev\/null$/s;

const isNoteHook = (command: string): boolean => COMMAND.test(command);

/** Returns whether the settings have the hook. */
export function hasNoteHook(text: string): boolean {
  return findEntries(text, isNoteHook).length > 0;
}

/**
 * Adds the hook to settings that do not have it.
 *
 * @param folder folder that `writeHookFolder` has written
 */
export function addNoteHook(text: string, agent: string, folder: string, note: NoteHook): string {
  const node = quoteWord(join(folder, 'node'));
  const program = quoteWord(join(folder, PROGRAM_NAME));
  const call = `AEP_DATA=${quoteWord(join(folder, '..'))} ${node} ${program} hook ${agent} --notes`;
  // The launcher would hide the exit code and standard error, which are the note.
  const command = `test -x ${node} && test -s ${program} && exec env ${call}; cat >/dev/null`;
  const wanted = note.events.map((event) => ({ event, command, timeout: note.timeout }));
  return addHooks(text, wanted, note);
}

/** Takes back {@link addNoteHook}. `original` is the file from before any entry of aepkit. */
export function removeNoteHook(text: string, original?: string): string {
  return removeEntries(text, isNoteHook, original);
}
