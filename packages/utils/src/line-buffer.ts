const LF = 0x0a;

/** A complete line and its size in bytes. `bytes` may be truncated if `size` exceeds the limit. */
export interface BufferedLine {
  readonly bytes: Uint8Array;
  readonly size: number;
}

/**
 * Assembles a line or a body from chunks. It takes at most twice their size, however small they
 * are. Bytes beyond the limit are counted but not kept.
 */
export class LineBuffer {
  /** Size of the incomplete line in bytes. */
  size = 0;
  readonly #maxBytes: number;
  #bytes = new Uint8Array(0);

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** Copies the bytes, because the owner of a chunk may reuse it. */
  append(part: Uint8Array): void {
    const start = this.size;
    this.size += part.length;
    if (start >= this.#maxBytes) return;
    if (this.size > this.#bytes.length) {
      const grown = new Uint8Array(Math.min(this.size * 2, this.#maxBytes));
      grown.set(this.#bytes);
      this.#bytes = grown;
    }
    this.#bytes.set(part.subarray(0, this.#bytes.length - start), start);
  }

  /** Returns the lines that a chunk completes, as {@link finish} does, and keeps the rest. */
  split(chunk: Uint8Array): BufferedLine[] {
    const lines: BufferedLine[] = [];
    let start = 0;
    for (let end = chunk.indexOf(LF); end >= 0; end = chunk.indexOf(LF, start)) {
      lines.push(this.finish(chunk.subarray(start, end)));
      start = end + 1;
    }
    this.append(chunk.subarray(start));
    return lines;
  }

  /**
   * Returns the line that ends with these bytes, and empties the buffer. A line from a single chunk
   * is not copied, so read it before the chunk is reused.
   */
  finish(last: Uint8Array = new Uint8Array(0)): BufferedLine {
    if (this.size === 0) return { bytes: last, size: last.length };
    this.append(last);
    const line = { bytes: this.#bytes.subarray(0, this.size), size: this.size };
    this.#bytes = new Uint8Array(0);
    this.size = 0;
    return line;
  }
}
