// Earlier versions could add a hook that waited for notes. It goes when the hooks are next changed.
// Callers prefix errors with the file's path.
import { findEntries, removeEntries } from './hook-entries.js';

const COMMAND = /^test -x .+ && test -s .+ && exec .+ hook [\w-]+ --notes; .*cat'? >\/dev\/null$/s;

const isNoteHook = (command: string): boolean => COMMAND.test(command);

export function hasNoteHook(text: string): boolean {
  return findEntries(text, isNoteHook).length > 0;
}

/** `original` is the file without any of aepkit's entries. */
export function removeNoteHook(text: string, original: string): string {
  return removeEntries(text, isNoteHook, original);
}
