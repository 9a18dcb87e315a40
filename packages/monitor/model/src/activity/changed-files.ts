// When a session changed each file, and which files a command covers.
import type { GitAction } from './git-commands.js';
import { isWithin, withSlashes } from './paths.js';

/**
 * When a call ended. Some transcripts give many calls the same time, so call numbers break ties.
 * Event order won't do, because an import adds a subagent's calls after all others.
 */
export interface Moment {
  readonly time: number;
  readonly call: number;
  readonly turn: number | null;
}

/** A file that a turn has changed, as of its last edit in that turn. */
export interface ChangedFile extends Moment {
  readonly path: string;
}

export function compareMoments(a: Omit<Moment, 'turn'>, b: Omit<Moment, 'turn'>): number {
  return a.time - b.time || a.call - b.call;
}

/** Returns whether an action applies to a file. */
export function coversFile(
  { effect, paths }: Pick<GitAction, 'effect' | 'paths'>,
  file: string,
): boolean {
  const name = withSlashes(file);
  const matches = (path: string): boolean => {
    const [start = '', end] = withSlashes(path).split('*');
    if (end === undefined) return isWithin(name, start);
    const rest = name.slice(start.length);
    if (!name.startsWith(start) || !rest.endsWith(end)) return false;
    // Unlike Git's `*`, the shell's stays within one name, and skips hidden files.
    return effect !== 'remove' || !/^\.|\//.test(rest.slice(0, -end.length || 1));
  };
  return paths.some(matches);
}
