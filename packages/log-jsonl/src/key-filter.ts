// A Bloom filter. It wrongly includes about one key in 70,000, which costs a read of the disk.
const BYTES_PER_KEY = 3;
const PROBES = 12;

/** Two independent hashes of a key, which serve for any number of filters. */
export type KeyHash = readonly [start: number, step: number];

export function hashKey(key: string): KeyHash {
  let first = 0x811c9dc5;
  let second = 0x9747b28c;
  for (let index = 0; index < key.length; index += 1) {
    const code = key.charCodeAt(index);
    first = Math.imul(first ^ code, 0x9e3779b1);
    first ^= first >>> 15;
    second = Math.imul(second ^ code, 0x85ebca6b);
    second ^= second >>> 13;
  }
  return [first >>> 2, second >>> 2];
}

export function createFilter(keys: readonly string[]): Buffer {
  const filter = Buffer.alloc(Math.max(keys.length, 64) * BYTES_PER_KEY);
  for (const key of keys) {
    const hash = hashKey(key);
    for (let probe = 0; probe < PROBES; probe += 1) {
      const bit = findBit(filter, hash, probe);
      filter[bit >>> 3] = (filter[bit >>> 3] ?? 0) | (1 << (bit & 7));
    }
  }
  return filter;
}

export function mayInclude(filter: Buffer, hash: KeyHash): boolean {
  for (let probe = 0; probe < PROBES; probe += 1) {
    const bit = findBit(filter, hash, probe);
    if (((filter[bit >>> 3] ?? 0) & (1 << (bit & 7))) === 0) return false;
  }
  return true;
}

function findBit(filter: Buffer, hash: KeyHash, probe: number): number {
  return ((hash[0] + Math.imul(probe, hash[1])) & 0x3fffffff) % (filter.length * 8);
}
