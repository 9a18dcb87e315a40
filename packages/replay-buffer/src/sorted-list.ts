import { lowerBound } from '@aepkit/utils';

/** Small enough that a splice is cheap, and large enough that there are few chunks. */
const CHUNK_ITEMS = 512;

/**
 * A sorted list stored in chunks. Appending and shifting are O(1), and other operations take a
 * binary search plus a splice within one chunk. No two items may compare equal, and `has` and
 * `remove` match by identity.
 */
export class SortedList<T> {
  readonly #compare: (a: T, b: T) => number;
  readonly #chunks: T[][] = [];
  /** Empty slots at the start of the first chunk, since an array's own `shift` is slow. */
  #shifted = 0;
  size = 0;

  constructor(compare: (a: T, b: T) => number) {
    this.#compare = compare;
  }

  get first(): T | undefined {
    return this.#chunks[0]?.[this.#shifted];
  }

  get last(): T | undefined {
    return this.#chunks.at(-1)?.at(-1);
  }

  add(item: T): void {
    this.size += 1;
    const tail = this.#chunks.at(-1);
    const last = tail?.at(-1);
    if (tail === undefined || last === undefined) this.#chunks.push([item]);
    else if (this.#compare(last, item) > 0) this.#insert(item);
    else if (tail.length < CHUNK_ITEMS) tail.push(item);
    else this.#chunks.push([item]);
  }

  /** Removes and returns the first item. */
  shift(): T | undefined {
    const head: (T | undefined)[] | undefined = this.#chunks[0];
    if (head === undefined) return undefined;
    const item = head[this.#shifted];
    head[this.#shifted] = undefined;
    this.#shifted += 1;
    this.size -= 1;
    if (2 * this.#shifted >= head.length) this.#compact();
    return item;
  }

  remove(item: T): void {
    if (this.first === item) {
      this.shift();
      return;
    }
    const { chunkIndex, chunk, index } = this.#locate((other) => this.#compare(other, item) < 0);
    if (chunk[index] !== item) return;
    this.size -= 1;
    chunk.splice(index, 1);
    if (chunk.length === 0) this.#chunks.splice(chunkIndex, 1);
  }

  /**
   * Iterates from the first item for which `isBefore` is false. The predicate must partition the
   * list, and the list must not change during iteration.
   */
  *from(isBefore: (item: T) => boolean): Generator<T, undefined> {
    let { chunkIndex, index } = this.#locate(isBefore);
    for (; chunkIndex < this.#chunks.length; chunkIndex += 1) {
      const chunk = this.#chunks[chunkIndex] ?? [];
      for (; index < chunk.length; index += 1) yield chunk[index] as T;
      index = 0;
    }
  }

  /** Returns the last item that passes `test`, among those for which `isBefore` is true. */
  findLast(isBefore: (item: T) => boolean, test: (item: T) => boolean): T | undefined {
    const { chunkIndex, chunk, index } = this.#locate(isBefore);
    let found = chunk.findLast((item, at) => at < index && test(item));
    for (let at = chunkIndex - 1; at >= 0; at -= 1) found ??= this.#chunks[at]?.findLast(test);
    return found;
  }

  has(item: T): boolean {
    const { chunk, index } = this.#locate((other) => this.#compare(other, item) < 0);
    return chunk[index] === item;
  }

  /** Locates the first item for which `isBefore` is false. */
  #locate(isBefore: (item: T) => boolean): { chunkIndex: number; chunk: T[]; index: number } {
    this.#compact();
    const chunkIndex = lowerBound(this.#chunks, (items) => isBefore(items.at(-1) as T));
    const chunk = this.#chunks[chunkIndex] ?? [];
    return { chunkIndex, chunk, index: lowerBound(chunk, isBefore) };
  }

  /** Removes the empty slots, and the first chunk if that leaves nothing. */
  #compact(): void {
    if (this.#shifted === 0) return;
    const head = this.#chunks[0];
    if (head?.length === this.#shifted) this.#chunks.shift();
    else head?.splice(0, this.#shifted);
    this.#shifted = 0;
  }

  #insert(item: T): void {
    const { chunkIndex, chunk, index } = this.#locate((other) => this.#compare(other, item) < 0);
    chunk.splice(index, 0, item);
    if (chunk.length > CHUNK_ITEMS) {
      this.#chunks.splice(chunkIndex + 1, 0, chunk.splice(CHUNK_ITEMS / 2));
    }
  }

  /** The list must not change during iteration. */
  *[Symbol.iterator](): Generator<T, void, void> {
    this.#compact();
    for (const chunk of this.#chunks) yield* chunk;
  }
}
