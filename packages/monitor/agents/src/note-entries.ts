// Adds and removes the hook that waits for notes. Callers prefix errors with the file's path.
import { join } from 'node:path';

import type { NoteHook } from '@aepkit/adapter-kit';
import { quoteWord } from '@aepkit/utils';

import { DISCARD_INPUT } from './hook-command.js';
import { addHooks, findEntries, removeEntries } from './hook-entries.js';
import { PROGRAM_NAME } from './hook-folder.js';

const COMMAND = /^test -x .+ && test -s .+ && exec .+ hook [\w-]+ --notes; .*cat'? >\/dev\/null$/s;
/** A project could use these variables to load its own code into Node, outside the sandbox. */
const UNSET_FLAGS =
  '-u NODE_OPTIONS -u NODE_PATH -u NODE_COMPILE_CACHE -u OPENSSL_CONF -u LD_PRELOAD -u LD_AUDIT -u LD_LIBRARY_PATH';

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
  const command = `test -x ${node} && test -s ${program} && exec /usr/bin/env ${UNSET_FLAGS} ${call}; ${DISCARD_INPUT}`;
  const definitions = note.events.map((event) => ({ event, command, timeout: note.timeout }));
  return addHooks(text, definitions, note);
}

/** Undoes {@link addNoteHook}. `original` is the file without any of aepkit's entries. */
export function removeNoteHook(text: string, original?: string): string {
  return removeEntries(text, isNoteHook, original);
}
