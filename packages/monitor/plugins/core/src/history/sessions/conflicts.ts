// Two agents that change one file in the same worktree can undo each other's work.
import { listOpenFiles, QUIET_AFTER_MS, type SessionActivity } from '@aepkit/activity';
import type { Session } from '@aepkit/api';
import { withTilde } from '@aepkit/config/folders';

/** Files that a live session has changed and, as far as we know, not committed. */
export interface OpenFiles {
  /** Identifies the file system, so only sessions that share one are compared. */
  readonly machine: string;
  /** When the session last changed each file, by its absolute path. */
  readonly times: ReadonlyMap<string, number>;
}

interface Writer {
  readonly sessionId: number;
  readonly session: string;
  /** The `session` that handed off to it. */
  readonly continues?: string | undefined;
  readonly title: string;
  readonly lastAt: number;
  readonly openFiles: OpenFiles | undefined;
}

/** Returns the files that could conflict with another session, or undefined if there are none. */
export function findOpenFiles(activity: SessionActivity, sender: string): OpenFiles | undefined {
  const { endedAt, lastAt, source } = activity;
  if (endedAt !== null || Date.now() - lastAt >= QUIET_AFTER_MS) return undefined;
  const files = listOpenFiles(activity);
  if (files.length === 0) return undefined;
  return {
    machine: `${sender} ${URL.parse(source)?.hostname ?? ''}`,
    times: new Map(files.map(({ path, time }) => [withTilde(path), time])),
  };
}

/** Returns the live sessions that have open files. */
export function findWriters<T extends Writer>(sessions: readonly T[], now: number): T[] {
  return sessions.filter(({ openFiles, lastAt }) => openFiles && now - lastAt < QUIET_AFTER_MS);
}

/** Returns a file that another live session changed before this one did. */
export function findConflict(sessionId: number, writers: readonly Writer[]): Session['conflict'] {
  const writer = writers.find((each) => each.sessionId === sessionId);
  const openFiles = writer?.openFiles;
  for (const other of writers) {
    // Both sides of a handoff are meant to work on the same files.
    if (other.session === writer?.continues || other.continues === writer?.session) continue;
    if (openFiles === undefined || other.openFiles?.machine !== openFiles.machine) continue;
    for (const [path, time] of other.openFiles.times) {
      const isLater = (openFiles.times.get(path) ?? -Infinity) > time;
      if (isLater) return { sessionId: other.sessionId, name: other.title, path };
    }
  }
  return undefined;
}
