/** Offsets per chunk. Small, because a single remaining Event keeps its whole chunk in memory. */
const CHUNK = 64;

/** Stored Events indexed by offset. Offsets are consecutive, so lookups don't need a search. */
export class AdmissionLog<T extends { readonly offset: number }> {
  readonly #chunks = new Map<number, { readonly items: (T | undefined)[]; count: number }>();
  size = 0;

  add(item: T): void {
    const number = Math.floor(item.offset / CHUNK);
    let chunk = this.#chunks.get(number);
    if (chunk === undefined) {
      chunk = { items: [], count: 0 };
      this.#chunks.set(number, chunk);
    }
    chunk.items[item.offset % CHUNK] = item;
    chunk.count += 1;
    this.size += 1;
  }

  remove({ offset }: T): void {
    const number = Math.floor(offset / CHUNK);
    const chunk = this.#chunks.get(number);
    if (chunk === undefined) return;
    chunk.items[offset % CHUNK] = undefined;
    chunk.count -= 1;
    this.size -= 1;
    if (chunk.count === 0) this.#chunks.delete(number);
  }

  /** Returns the first item in the range `(offset, upTo]`. */
  after(offset: number, upTo: number): T | undefined {
    for (let next = offset + 1; next <= upTo; next++) {
      const chunk = this.#chunks.get(Math.floor(next / CHUNK));
      const item = chunk?.items[next % CHUNK];
      if (item !== undefined) return item;
      // Skip the rest of an empty chunk.
      if (chunk === undefined) next += CHUNK - 1 - (next % CHUNK);
    }
    return undefined;
  }
}
