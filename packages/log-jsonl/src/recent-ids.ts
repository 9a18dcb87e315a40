import { randomInt } from 'node:crypto';

import type { Attributes } from '@aepkit/envelope/internal';

import type { Extent } from './batches.js';

/** Random, so that a sender can't prepare ids that collide. */
const SEED = randomInt(2 ** 30);
/** The hashes stay small enough for V8 not to box them. */
const HASH_MASK = 2 ** 30 - 1;
const MAX_CAPACITY = 2 ** 22;
const NO_LINES: readonly never[] = [];

// Consecutive Events usually share their source, and comparing beats hashing.
let lastSource = '';
let lastSourceHash = SEED;

/** Hashes an Event's `source` and `id`. */
export function hashIdentity({ source, id }: Attributes): number {
  if (source !== lastSource) lastSourceHash = hashText(source, SEED);
  lastSource = source;
  return hashText(id, lastSourceHash) & HASH_MASK;
}

function hashText(text: string, seed: number): number {
  const { length } = text;
  let hash = seed ^ length;
  // Two characters at a time, since each step has to wait for the one before it.
  for (let index = 0; index < length; index += 2) {
    const next = index + 1 < length ? text.charCodeAt(index + 1) : 0;
    hash = Math.imul(hash ^ text.charCodeAt(index) ^ (next << 15), 0x9e3779b1);
    hash ^= hash >>> 15;
  }
  return hash;
}

/**
 * Finds the lines of the latest Events by {@link hashIdentity}. It's a ring of typed arrays, which
 * give the garbage collector nothing to do. Hashes can collide, so read a line to confirm it.
 */
export class RecentIds<Part> {
  readonly #mask: number;
  /** Entries are numbered from 1, and a bucket is a chain from its newest to its oldest. */
  readonly #buckets: Float64Array;
  readonly #older: Float64Array;
  readonly #hashes: Int32Array;
  readonly #positions: Float64Array;
  readonly #sizes: Uint32Array;
  readonly #parts: Part[] = [];
  #count = 0;

  /** @param minCapacity how many Events it has to remember, up to four million */
  constructor(minCapacity: number) {
    const capacity = Math.min(2 ** Math.ceil(Math.log2(Math.max(minCapacity, 1))), MAX_CAPACITY);
    this.#mask = capacity - 1;
    this.#buckets = new Float64Array(capacity);
    this.#older = new Float64Array(capacity);
    this.#hashes = new Int32Array(capacity);
    this.#positions = new Float64Array(capacity);
    this.#sizes = new Uint32Array(capacity);
  }

  add(hash: number, part: Part, { position, size }: Extent): void {
    const slot = this.#count & this.#mask;
    const bucket = hash & this.#mask;
    this.#count += 1;
    this.#older[slot] = this.#buckets[bucket] ?? 0;
    this.#buckets[bucket] = this.#count;
    this.#hashes[slot] = hash;
    this.#positions[slot] = position;
    this.#sizes[slot] = size;
    this.#parts[slot] = part;
  }

  find(hash: number): readonly (Extent & { readonly part: Part })[] {
    const overwritten = Math.max(0, this.#count - this.#mask - 1);
    let lines: (Extent & { readonly part: Part })[] | undefined;
    for (let entry = this.#buckets[hash & this.#mask] ?? 0; entry > overwritten;) {
      const slot = (entry - 1) & this.#mask;
      entry = this.#older[slot] ?? 0;
      if (this.#hashes[slot] !== hash) continue;
      lines ??= [];
      lines.push({
        part: this.#parts[slot] as Part,
        position: this.#positions[slot] ?? 0,
        size: this.#sizes[slot] ?? 0,
      });
    }
    return lines ?? NO_LINES;
  }
}
