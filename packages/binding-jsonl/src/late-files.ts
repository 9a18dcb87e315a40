import { lost } from './items.js';
import type { Batches, Tail } from './tail.js';

/**
 * Rotated files that are kept open for a while, because a writer that resolved the path just before
 * the rotation may still append to them.
 */
export class LateFiles {
  readonly #lateMs: number;
  /** The `performance.now()` time at which each file expires, oldest file first. */
  readonly #expiries = new Map<Tail, number>();

  constructor(lateMs: number) {
    this.#lateMs = lateMs;
  }

  /** The files, oldest first. */
  get tails(): Tail[] {
    return [...this.#expiries.keys()];
  }

  /** Adds a file. If it's already here, it keeps its place and its time starts again. */
  add(tail: Tail): void {
    this.#expiries.set(tail, performance.now() + this.#lateMs);
  }

  /** Removes and returns the file with an id, leaving it open. */
  take(id: string): Tail | undefined {
    const tail = this.tails.find((each) => each.id === id);
    if (tail !== undefined) this.#expiries.delete(tail);
    return tail;
  }

  /** Like `take`, for the file that was added last. */
  takeNewest(): Tail | undefined {
    const newest = this.tails.at(-1);
    return newest && this.take(newest.id);
  }

  /** Reads late lines, and closes the files that have been idle for `lateMs`. */
  async *read(): Batches {
    for (const [tail, expiresAt] of this.#expiries) {
      const now = performance.now();
      const { offset } = tail;
      const ending = yield* tail.read();
      if (ending === 'end' && tail.offset > offset) this.#expiries.set(tail, now + this.#lateMs);
      else if (ending === 'truncated' || now >= expiresAt) yield* this.#close(tail, ending);
    }
  }

  /** Reads and closes the oldest files until `maxFiles` are left. */
  async *trim(maxFiles: number): Batches {
    for (const tail of this.#expiries.keys()) {
      if (this.#expiries.size <= maxFiles) return;
      const ending = yield* tail.read();
      yield* this.#close(tail, ending);
    }
  }

  async *#close(tail: Tail, ending: 'end' | 'truncated'): Batches {
    this.#expiries.delete(tail);
    const rest = await tail.rest().finally(() => tail.close());
    if (ending === 'truncated') yield [lost(tail.position())];
    yield rest;
  }
}
