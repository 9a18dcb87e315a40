// Which edits another session could still undo. This is the evidence for "Possible conflict" and
// the shared-folder guardrail. It's never shown as a fact, since we don't see what people commit.
import type { GitAction, GitChange } from './git-commands.js';
import { isWithin } from './paths.js';
import type { Edit } from './rows.js';

/**
 * When a call ended. Some transcripts give many calls the same time, so call numbers break ties.
 * Event order won't do, because an import adds a subagent's calls after all others.
 */
export interface Moment {
  readonly time: number;
  readonly call: number;
  readonly turn: number | null;
}

/** `settled` means that a command has committed or discarded the file's changes. */
export type FileState = GitChange | 'settled';

/** A file that a turn has changed, as of its last edit in that turn. */
export interface ChangedFile extends Moment {
  readonly path: string;
  state: FileState;
}

export function compareMoments(a: Omit<Moment, 'turn'>, b: Omit<Moment, 'turn'>): number {
  return a.time - b.time || a.call - b.call;
}

export function stateAfterEdit(change: Edit['change'], before: FileState = 'settled'): FileState {
  if (before === 'untracked') return change === 'deleted' ? 'settled' : before;
  return before === 'settled' && change === 'added' ? 'untracked' : 'unstaged';
}

/** Returns a file's state after an action that covers it. Stashed changes can still come back. */
export function stateAfterGit({ effect, takes, isVague }: GitAction, before: FileState): FileState {
  if (before === 'settled' || !takes.includes(before) || effect === 'stash') return before;
  if (effect === 'stage') return 'staged';
  if (isVague) return before;
  return effect === 'unstage' ? 'unstaged' : 'settled';
}

/** Returns whether an action applies to a file in its worktree. */
export function coversFile(
  { effect, paths }: Pick<GitAction, 'effect' | 'paths'>,
  file: string,
): boolean {
  const matches = (path: string): boolean => {
    const [start = '', end] = path.split('*');
    if (end === undefined) return isWithin(file, start);
    const rest = file.slice(start.length);
    if (!file.startsWith(start) || !rest.endsWith(end)) return false;
    // Unlike Git's `*`, the shell's stays within one name, and skips hidden files.
    return effect !== 'remove' || !/^\.|[\\/]/.test(rest.slice(0, -end.length || 1));
  };
  return paths.length === 0 || paths.some(matches);
}
