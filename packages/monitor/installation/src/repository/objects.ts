// Reads commits and trees, loose or from packs (gitformat-pack). A damaged file makes a read throw.
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { inflateSync } from 'node:zlib';

import { Cursor } from './cursor.js';
import { readPart } from './files.js';

const MAX_OBJECT_BYTES = 4_194_304;
const MAX_PACKS = 200;
/** Git's default limit for a chain of deltas is 50. */
const MAX_DELTAS = 300;
const MAX_HEADER_BYTES = 64;

const FANOUT_START = 8;
const NAMES_START = FANOUT_START + 256 * 4;
const OFFSET_DELTA = 6;
const REF_DELTA = 7;

/** The files of a repository's commits. It caches what it reads, so use one for each question. */
export class Objects {
  readonly #folder: string;
  readonly #read = new Map<string, Promise<Buffer>>();

  /** @param folder the repository's `objects` */
  constructor(folder: string) {
    this.#folder = folder;
  }

  /** Returns the hash of a file in a commit. Undefined if the commit doesn't have it. */
  async findFile(commit: string, name: string): Promise<string | undefined> {
    const text = (await this.#readOnce(commit)).toString('latin1', 0, 100);
    let hash = /^tree ([\da-f]+)\n/.exec(text)?.[1];
    if (hash === undefined) throw new Error('not a commit');
    const parts = name.split('/');
    for (const [index, part] of parts.entries()) {
      const entry = findEntry(await this.#readOnce(hash), part, hash.length / 2);
      if (entry?.isFolder !== index < parts.length - 1) return undefined;
      hash = entry.hash;
    }
    return hash;
  }

  #readOnce(hash: string): Promise<Buffer> {
    const object = this.#read.get(hash) ?? this.#readObject(hash, 0);
    this.#read.set(hash, object);
    return object;
  }

  async #readObject(hash: string, depth: number): Promise<Buffer> {
    const path = join(this.#folder, hash.slice(0, 2), hash.slice(2));
    const loose = await readPart(path, MAX_OBJECT_BYTES);
    if (loose.length > 0) {
      const object = inflate(loose);
      return object.subarray(object.indexOf(0) + 1);
    }
    const names = await readdir(join(this.#folder, 'pack'));
    for (const name of names.filter((each) => each.endsWith('.idx')).slice(0, MAX_PACKS)) {
      const index = join(this.#folder, 'pack', name);
      const offset = await findOffset(index, Buffer.from(hash, 'hex'));
      const pack = { path: index.replace(/idx$/, 'pack'), hashBytes: hash.length / 2 };
      if (offset !== undefined) return this.#readPacked(pack, offset, depth);
    }
    throw new Error('an object is missing');
  }

  async #readPacked(pack: Pack, offset: number, depth: number): Promise<Buffer> {
    if (depth > MAX_DELTAS) throw new RangeError('too many deltas');
    const start = await readPart(pack.path, MAX_HEADER_BYTES, offset);
    const header = new Cursor(start);
    const type = (start.readUInt8(0) >> 4) & 7;
    const packedSize = header.readSize();
    const size = Math.floor(packedSize / 128) * 16 + (packedSize % 16);
    let base: Buffer | undefined;
    if (type === OFFSET_DELTA) {
      base = await this.#readPacked(pack, offset - header.readOffset(), depth + 1);
    } else if (type === REF_DELTA) {
      base = await this.#readObject(header.readBytes(pack.hashBytes).toString('hex'), depth + 1);
    }
    // A pack doesn't say how long the compressed data is, but it's hardly longer than the object.
    const maxBytes = Math.min(MAX_OBJECT_BYTES, 2 * size + 100);
    const data = inflate(await readPart(pack.path, maxBytes, offset + header.offset));
    return base === undefined ? data : applyDelta(base, new Cursor(data));
  }
}

interface Pack {
  readonly path: string;
  readonly hashBytes: number;
}

function inflate(bytes: Buffer): Buffer {
  return inflateSync(bytes, { maxOutputLength: MAX_OBJECT_BYTES });
}

function findEntry(tree: Buffer, name: string, hashBytes: number) {
  const cursor = new Cursor(tree);
  while (!cursor.isDone) {
    const modeAndName = cursor.readName().toString();
    const hash = cursor.readBytes(hashBytes);
    if (modeAndName.slice(modeAndName.indexOf(' ') + 1) !== name) continue;
    return { hash: hash.toString('hex'), isFolder: modeAndName.startsWith('40000 ') };
  }
  return undefined;
}

/** Searches a pack's index of version 2, without reading all of it. */
async function findOffset(index: string, hash: Buffer): Promise<number | undefined> {
  const fanout = await readPart(index, NAMES_START);
  const countUpTo = (byte: number): number =>
    byte < 0 ? 0 : fanout.readUInt32BE(FANOUT_START + 4 * byte);
  const total = countUpTo(255);
  let low = countUpTo(hash.readUInt8() - 1);
  let high = countUpTo(hash.readUInt8());
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    const name = await readPart(index, hash.length, NAMES_START + middle * hash.length);
    if (name.equals(hash)) {
      const offsets = NAMES_START + total * (hash.length + 4);
      const offset = (await readPart(index, 4, offsets + 4 * middle)).readUInt32BE();
      if (offset < 2 ** 31) return offset;
      const large = await readPart(index, 8, offsets + 4 * total + 8 * (offset - 2 ** 31));
      return Number(large.readBigUInt64BE());
    }
    if (name.compare(hash) < 0) low = middle + 1;
    else high = middle;
  }
  return undefined;
}

function applyDelta(base: Buffer, delta: Cursor): Buffer {
  delta.readSize();
  const result = Buffer.alloc(Math.min(delta.readSize(), MAX_OBJECT_BYTES));
  let length = 0;
  while (!delta.isDone) {
    const code = delta.readByte();
    /** The bits of `code` say which bytes of a number are present. */
    const readNumber = (bits: readonly number[]): number =>
      bits.reduce((sum, bit, at) => (code & bit ? sum + delta.readByte() * 256 ** at : sum), 0);
    if (code < 0x80) {
      length += delta.readBytes(code).copy(result, length);
    } else {
      const start = readNumber([1, 2, 4, 8]);
      length += base.copy(result, length, start, start + (readNumber([16, 32, 64]) || 65_536));
    }
  }
  return result;
}
