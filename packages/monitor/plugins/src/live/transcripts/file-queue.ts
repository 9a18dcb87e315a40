// Transcripts are read newest first, except that a subagent's file waits for its session's files.
//
// A session can span several files, and only their content reveals which. However, a file last
// written before a turn began can't contain a later turn, so the wait ends when only such files
// remain.
import type { Transcript } from '@aepkit/agents/transcripts';

/** What a subagent's file depends on. */
export interface Dependency {
  readonly session: string;
  /**
   * Start of the latest stored turn before the subagent's work, in milliseconds since 1970, or
   * `-Infinity` if there's none yet.
   */
  readonly since: number;
}

/** The files that an import has yet to read. */
export class FileQueue {
  /** Both are stacks. */
  readonly #unread: Transcript[];
  readonly #released: Transcript[] = [];
  readonly #deferred = new Map<Transcript, Dependency>();

  /** @param files newest first */
  constructor(files: readonly Transcript[]) {
    this.#unread = files.toReversed();
  }

  /** Returns the file that's likely to be next. */
  peek(): Transcript | undefined {
    return this.#released.at(-1) ?? this.#unread.at(-1);
  }

  take(): Transcript | undefined {
    this.#release((file, dependency) => !this.mustWait(file, dependency));
    return this.#released.pop() ?? this.#unread.pop();
  }

  /** Returns whether an unread file may still hold what `file` depends on. */
  mustWait(file: Transcript, { since }: Dependency): boolean {
    const newest = this.#unread.at(-1);
    // Some archives reset the dates of all files to a time before their content.
    return newest !== undefined && newest.modifiedAt >= Math.min(since, file.modifiedAt);
  }

  defer(file: Transcript, dependency: Dependency): void {
    this.#deferred.set(file, dependency);
  }

  /** Retries the subagent files that were waiting for any turn from these sessions. */
  retrySubagents(sessions: ReadonlySet<string>): void {
    this.#release((_file, { session, since }) => since === -Infinity && sessions.has(session));
  }

  #release(isDue: (file: Transcript, dependency: Dependency) => boolean): void {
    for (const [file, dependency] of this.#deferred) {
      if (!isDue(file, dependency)) continue;
      this.#deferred.delete(file);
      this.#released.push(file);
    }
  }
}
