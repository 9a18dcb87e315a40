// The replay buffer's texts live long enough for the garbage collector to copy each of them twice,
// and the heap grows to a multiple of what it holds. So they're kept outside it, in chains of
// blocks. Blocks are reused, which is safe because a text is only ever copied in and copied out.
// They're never freed, so short texts go here too: on the heap, they could double the memory.
//
// Keeping only their places in the stream would make a resume tens of times slower, since it would
// have to fetch each commit whole, with the Events of all the other senders.
import { isAscii } from 'node:buffer';

import { byteLengthOf, writePart } from '@aepkit/binding/internal/node';
import type { EncodedText } from '@aepkit/envelope/internal';
import type { TextStore } from '@aepkit/replay-buffer/internal';

const BLOCK_BYTES = 128;
const PAGE_BLOCKS = 8192;
const SCRATCH_BYTES = 64 * 1024;
/** Ends the chain of free blocks. */
const NONE = -1;

interface Page {
  readonly bytes: Buffer;
  /** The block that follows each one, in its text or among the free ones. */
  readonly next: Int32Array;
  /** The size of the text that starts in each block. */
  readonly sizes: Int32Array;
  /** Its `weight`, or 0 if it came as a string. */
  readonly weights: Int32Array;
}

/** A text's handle is the number of its first block. */
export class TextBlocks implements TextStore {
  readonly #pages: Page[] = [];
  readonly #scratch = Buffer.allocUnsafeSlow(SCRATCH_BYTES);
  #free = NONE;

  add(text: string | EncodedText): number {
    const size = byteLengthOf(text);
    const first = this.#take(countBlocks(size));
    const { sizes, weights } = this.#pageOf(first);
    sizes[first % PAGE_BLOCKS] = size;
    weights[first % PAGE_BLOCKS] = typeof text === 'string' ? 0 : text.weight;
    const source = this.#spaceFor(size);
    writePart(text, source, 0);
    this.#forEachRun(first, (page, start, at, length) => source.copy(page, start, at, at + length));
    return first;
  }

  bytesOf(handle: number): number {
    return countBlocks(this.#sizeOf(handle)) * BLOCK_BYTES;
  }

  read(handle: number): string | EncodedText {
    const bytes = this.#view(handle);
    if (isAscii(bytes)) return bytes.toString('latin1');
    const weight = this.#pageOf(handle).weights[handle % PAGE_BLOCKS] ?? 0;
    return weight === 0 ? bytes.toString() : new CopiedText(Buffer.from(bytes), weight);
  }

  delete(handle: number): void {
    let last = handle;
    for (let left = countBlocks(this.#sizeOf(handle)); left > 1; left -= 1) last = this.#next(last);
    this.#pageOf(last).next[last % PAGE_BLOCKS] = this.#free;
    this.#free = handle;
  }

  /** Returns a text's bytes, in memory that the next call may overwrite. */
  #view(handle: number): Buffer {
    const size = this.#sizeOf(handle);
    let bytes = this.#spaceFor(size);
    this.#forEachRun(handle, (page, start, at, length) => {
      if (length === size) bytes = page.subarray(start, start + size);
      else page.copy(bytes, at, start, start + length);
    });
    return bytes.length === size ? bytes : bytes.subarray(0, size);
  }

  /** Takes blocks from the start of the free chain, where they're already linked. */
  #take(count: number): number {
    if (this.#free === NONE) this.#free = this.#addPage();
    const first = this.#free;
    let last = first;
    for (let left = count; left > 1; left -= 1) {
      if (this.#next(last) === NONE) this.#pageOf(last).next[last % PAGE_BLOCKS] = this.#addPage();
      last = this.#next(last);
    }
    this.#free = this.#next(last);
    return first;
  }

  /** Returns the start of a chain of new blocks. */
  #addPage(): number {
    const first = this.#pages.length * PAGE_BLOCKS;
    const next = new Int32Array(PAGE_BLOCKS);
    for (let index = 0; index < PAGE_BLOCKS; index += 1) next[index] = first + index + 1;
    next[PAGE_BLOCKS - 1] = NONE;
    const bytes = Buffer.allocUnsafeSlow(PAGE_BLOCKS * BLOCK_BYTES);
    const sizes = new Int32Array(PAGE_BLOCKS);
    const weights = new Int32Array(PAGE_BLOCKS);
    this.#pages.push({ bytes, next, sizes, weights });
    return first;
  }

  /** Visits each run of neighboring blocks, which has `length` bytes of the text from `at` on. */
  #forEachRun(
    first: number,
    visit: (page: Buffer, start: number, at: number, length: number) => void,
  ): void {
    const size = this.#sizeOf(first);
    for (let block = first, at = 0; at < size; block = this.#next(block)) {
      const { bytes, next } = this.#pageOf(block);
      const start = (block % PAGE_BLOCKS) * BLOCK_BYTES;
      let length = BLOCK_BYTES;
      while (at + length < size && next[block % PAGE_BLOCKS] === block + 1) {
        if ((block + 1) % PAGE_BLOCKS === 0) break;
        block += 1;
        length += BLOCK_BYTES;
      }
      visit(bytes, start, at, Math.min(length, size - at));
      at += length;
    }
  }

  #spaceFor(size: number): Buffer {
    return size <= SCRATCH_BYTES ? this.#scratch : Buffer.allocUnsafeSlow(size);
  }

  #sizeOf(handle: number): number {
    return this.#pageOf(handle).sizes[handle % PAGE_BLOCKS] ?? 0;
  }

  #next(block: number): number {
    return this.#pageOf(block).next[block % PAGE_BLOCKS] ?? NONE;
  }

  #pageOf(block: number): Page {
    const page = this.#pages[Math.floor(block / PAGE_BLOCKS)];
    if (page === undefined) throw new RangeError(`there is no block ${block}`);
    return page;
  }
}

/** Text beyond ASCII is slow to decode, and to encode again for a consumer. */
class CopiedText implements EncodedText {
  readonly length: number;
  readonly weight: number;
  readonly #bytes: Buffer;

  constructor(bytes: Buffer, weight: number) {
    this.length = bytes.length;
    this.weight = weight;
    this.#bytes = bytes;
  }

  toString(): string {
    return this.#bytes.toString();
  }

  copyTo(target: Uint8Array, offset: number): number {
    return this.#bytes.copy(target, offset);
  }

  /** A small buffer shares its memory with others. */
  toDetached(): string | EncodedText {
    return this.#bytes.buffer.byteLength > 2 * this.length ? this.toString() : this;
  }
}

function countBlocks(size: number): number {
  return Math.max(1, Math.ceil(size / BLOCK_BYTES));
}
