import { checkLimit } from '@aepkit/utils';

const DEFAULT_MAX_ENTRIES = 4096;

export interface DedupWindowOptions {
  /**
   * Maximum number of ids to remember. The oldest is evicted first.
   *
   * @defaultValue 4096
   */
  readonly maxEntries?: number | undefined;
}

/** Detects duplicates among recent messages, by an id that you choose (weida §10). */
export class DedupWindow {
  readonly #windowMs: number;
  readonly #maxEntries: number;
  /** Time at which each id was first seen, oldest first. */
  readonly #seen = new Map<string, number>();

  /**
   * @param windowMs how long to remember an id
   * @throws RangeError if the window is negative or `maxEntries` is invalid
   */
  constructor(windowMs: number, options: DedupWindowOptions = {}) {
    if (!(windowMs >= 0)) throw new RangeError('windowMs must not be negative');
    this.#windowMs = windowMs;
    this.#maxEntries = checkLimit('maxEntries', options.maxEntries ?? DEFAULT_MAX_ENTRIES);
  }

  /** Number of remembered ids. */
  get size(): number {
    return this.#seen.size;
  }

  /** Returns whether the id is new, and remembers it. */
  admit(id: string): boolean {
    const now = performance.now();
    for (const [seenId, seenAt] of this.#seen) {
      if (now - seenAt < this.#windowMs) break;
      this.#seen.delete(seenId);
    }
    if (this.#seen.has(id)) return false;
    this.#seen.set(id, now);
    const [oldest = id] = this.#seen.keys();
    if (this.#seen.size > this.#maxEntries) this.#seen.delete(oldest);
    return true;
  }
}
