// A fork or subagent file starts with a copy of the original session, which must not count twice.

/** Older versions don't mark the end of the copy, but write all of it within this interval. */
const COPY_MS = 1000;

/** A version 7 UUID, which sorts by time. */
const UUID_V7 = /^[\da-f]{8}-[\da-f]{4}-7/;

/** Distinguishes a thread's copied lines from its own. */
export class CopyFinder {
  readonly #thread: string;
  /** Lines with a lower number are copies. */
  readonly #copyEndOrdinal: number;
  /** Lines with an earlier time are copies. */
  #copyEndTime = 0;

  /** @param copyEndOrdinal the number of the first line that isn't a copy, if Codex records it */
  constructor(thread: string, copyEndOrdinal = 0) {
    this.#thread = thread;
    this.#copyEndOrdinal = copyEndOrdinal;
  }

  /** Call this on another session's `session_meta`, which marks the start of a copy. */
  begin(time: number): void {
    if (this.#copyEndOrdinal === 0) this.#copyEndTime = time + COPY_MS;
  }

  /** Returns whether the next line is a copy. `turn` is its turn id, if any. */
  isCopy(time: number, ordinal: unknown, turn = ''): boolean {
    // A subagent starts work immediately, so `COPY_MS` can't separate its lines from the copy. Ids
    // can: after a turn that predates the thread, every line is a copy until a newer turn appears.
    if (time < this.#copyEndTime && UUID_V7.test(turn) && UUID_V7.test(this.#thread)) {
      this.#copyEndTime = turn < this.#thread ? Infinity : 0;
    }
    return (
      time < this.#copyEndTime || (typeof ordinal === 'number' && ordinal < this.#copyEndOrdinal)
    );
  }
}
