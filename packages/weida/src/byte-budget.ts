/** Charged per stored message, so that a flood of tiny ones can't exhaust memory (weida §10). */
export const MESSAGE_OVERHEAD_BYTES = 1024;

/** Limits the bytes that a queue or a subscriber keeps in memory. */
export class ByteBudget {
  usedBytes = 0;
  readonly #maxBytes: number;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** Reserves the bytes, or returns false if they don't fit. */
  tryReserve(bytes: number): boolean {
    if (this.usedBytes + bytes > this.#maxBytes) return false;
    this.reserve(bytes);
    return true;
  }

  /** Reserves the bytes even if they don't fit. The caller must then wait before it adds more. */
  reserve(bytes: number): void {
    this.usedBytes += bytes;
  }

  release(bytes: number): void {
    this.usedBytes -= bytes;
  }
}
