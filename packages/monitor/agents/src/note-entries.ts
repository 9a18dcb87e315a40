// Adds and removes the hook that waits for notes. Callers prefix errors with the file's path.
import { join } from 'node:path';

import type { NoteHook } from '@aepkit/adapter-kit';
import { quoteWord } from '@aepkit/utils';

import { addHooks, findEntries, removeEntries } from './hook-entries.js';
import { PROGRAM_NAME } from './hook-folder.js';

const COMMAND = /^test -x .+ && test -s .+ && exec .+ hook [\w-]+ --notes; cat >\/dev\/null$/s;

const isNoteHook = (command: string): boolean => COMMAND.test(command);

export function hasNoteHook(text: string): boolean {
  return findEntries(text, isNoteHook).length > 0;
}

/**
 * Adds the hook to settings that don't have it yet.
 *
 * @param folder a folder prepared by `writeHookFolder`
 */
export function addNoteHook(text: string, agent: string, folder: string, note: NoteHook): string {
  const node = quoteWord(join(folder, 'node'));
  const program = quoteWord(join(folder, PROGRAM_NAME));
  const call = `AEP_DATA=${quoteWord(join(folder, '..'))} ${node} ${program} hook ${agent} --notes`;
  // Bypass the launcher, which would swallow the exit code and stderr that deliver the note.
  const command = `test -x ${node} && test -s ${program} && exec env ${call}; cat >/dev/null`;
  const wanted = note.events.map((event) => ({ event, command, timeout: note.timeout }));
  return addHooks(text, wanted, note);
}

/** Undoes {@link addNoteHook}. `original` is the file without any of aepkit's entries. */
export function removeNoteHook(text: string, original?: string): string {
  return removeEntries(text, isNoteHook, original);
}
