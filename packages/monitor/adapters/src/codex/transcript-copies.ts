// A fork or a subagent begins with a copy of the original session. Those lines count there.

/**
 * Older versions of Codex do not mark the end of the copy, but write it within this many
 * milliseconds.
 */
const COPY_MS = 1000;

/** A UUID of version 7 begins with its time. */
const TIMED_ID = /^[\da-f]{8}-[\da-f]{4}-7/;

/** Tells the copied lines of a thread from its own. */
export class CopyFinder {
  readonly #thread: string;
  /** Lines with a lower number are copies. */
  readonly #ownOrdinal: number;
  /** Lines with an earlier time are copies. */
  #ownTime = 0;

  /** @param ownOrdinal number of the first own line, if Codex states it */
  constructor(thread: string, ownOrdinal = 0) {
    this.#thread = thread;
    this.#ownOrdinal = ownOrdinal;
  }

  /** Notes the `session_meta` of another session, with which a copy begins. */
  begin(time: number): void {
    if (this.#ownOrdinal === 0) this.#ownTime = time + COPY_MS;
  }

  /** Returns whether the next line is a copy. `turn` is the id of the turn that it names. */
  isCopy(time: number, ordinal: unknown, turn = ''): boolean {
    // A subagent starts to work immediately, so `COPY_MS` cannot tell its lines from the copy. Ids
    // can: after a turn that is older than the thread, every line is a copy until a younger one.
    if (time < this.#ownTime && TIMED_ID.test(turn) && TIMED_ID.test(this.#thread)) {
      this.#ownTime = turn < this.#thread ? Infinity : 0;
    }
    return time < this.#ownTime || (typeof ordinal === 'number' && ordinal < this.#ownOrdinal);
  }
}
