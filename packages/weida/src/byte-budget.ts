/**
 * A stored message counts as this many bytes more than it has, so that tiny ones cannot fill the
 * memory (weida §10).
 */
export const MESSAGE_OVERHEAD_BYTES = 1024;

/** Limits the bytes that a queue or a subscriber keeps in memory. */
export class ByteBudget {
  usedBytes = 0;
  readonly #maxBytes: number;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** Counts the bytes if they fit. Returns whether they did. */
  tryTake(bytes: number): boolean {
    if (this.usedBytes + bytes > this.#maxBytes) return false;
    this.usedBytes += bytes;
    return true;
  }

  release(bytes: number): void {
    this.usedBytes -= bytes;
  }
}
