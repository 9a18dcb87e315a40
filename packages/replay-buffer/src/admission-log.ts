/** Offsets per chunk. Small, because a single remaining Event keeps its whole chunk in memory. */
const CHUNK_SIZE = 64;

/** Stored Events indexed by offset. Offsets are consecutive, so lookups don't need a search. */
export class AdmissionLog<T extends { readonly offset: number }> {
  readonly #chunks = new Map<number, { readonly items: (T | undefined)[]; count: number }>();
  readonly #listeners = new Set<(item: T) => void>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** Calls a listener for each item that's removed, until the returned function is called. */
  onRemove(listener: (item: T) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  add(item: T): void {
    const chunkIndex = Math.floor(item.offset / CHUNK_SIZE);
    let chunk = this.#chunks.get(chunkIndex);
    if (chunk === undefined) {
      chunk = { items: [], count: 0 };
      this.#chunks.set(chunkIndex, chunk);
    }
    chunk.items[item.offset % CHUNK_SIZE] = item;
    chunk.count += 1;
    this.#size += 1;
  }

  remove(item: T): void {
    for (const listener of this.#listeners) listener(item);
    const { offset } = item;
    const chunkIndex = Math.floor(offset / CHUNK_SIZE);
    const chunk = this.#chunks.get(chunkIndex);
    if (chunk === undefined) return;
    chunk.items[offset % CHUNK_SIZE] = undefined;
    chunk.count -= 1;
    this.#size -= 1;
    if (chunk.count === 0) this.#chunks.delete(chunkIndex);
  }

  /** Returns the first item in the range `(offset, upTo]`. */
  after(offset: number, upTo: number): T | undefined {
    let next = offset + 1;
    while (next <= upTo) {
      const chunkIndex = Math.floor(next / CHUNK_SIZE);
      const chunk = this.#chunks.get(chunkIndex);
      const item = chunk?.items[next % CHUNK_SIZE];
      if (item !== undefined) return item;
      next = chunk === undefined ? this.#nextChunk(chunkIndex) * CHUNK_SIZE : next + 1;
    }
    return undefined;
  }

  /** A hole can span billions of evicted Events, so a long one is crossed by listing the chunks. */
  #nextChunk(after: number): number {
    for (let index = after + 1; index <= after + this.#chunks.size; index += 1) {
      if (this.#chunks.has(index)) return index;
    }
    for (const index of this.#chunks.keys()) if (index > after) return index;
    return Infinity;
  }
}
