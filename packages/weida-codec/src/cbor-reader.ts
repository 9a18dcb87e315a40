import { invalidUtf8At, readText } from './bytes.js';
import { WeidaDecodeError, type WeidaDecodeErrorCode } from './errors.js';
import { joinUint, type Uint } from './integers.js';

/** Maximum nesting of containers with content in a skipped value (weida §5 D3). */
const MAX_DEPTH = 8;
/** Maximum number of items in a list (weida §5 D10). */
const MAX_ITEMS = 64;
const NOTHING = new Uint8Array(0);

/**
 * Reads the strict CBOR of headers (weida §5), one item at a time. One instance serves the whole module, because reading a header is
 * synchronous and runs no code of the caller.
 */
export class CborReader {
  #bytes: Uint8Array = NOTHING;
  #at = 0;
  #end = 0;
  /** Position in the stream of the byte at index 0. */
  #base = 0;

  /** Starts to read `bytes[start..end)`. `offset` is the position of its first byte in the stream. */
  open(bytes: Uint8Array, start: number, end: number, offset: number): void {
    this.#bytes = bytes;
    this.#at = start;
    this.#end = end;
    this.#base = offset - start;
  }

  /** Releases the bytes. */
  close(): void {
    this.#bytes = NOTHING;
  }

  /** Index of the next item, for {@link failAt}. */
  get at(): number {
    return this.#at;
  }

  /** Throws an error for the item at `at`. */
  failAt(at: number, code: WeidaDecodeErrorCode, clause: string, detail: string): never {
    throw new WeidaDecodeError(code, this.#base + at, clause, detail);
  }

  /** Reads the start of a map and returns its number of entries. */
  map(isHeader: boolean): number {
    const at = this.#at;
    const byte = this.#peek();
    if (byte >= 0xa0 && byte <= 0xb7) return this.#short(byte - 0xa0);
    if (byte >= 0xb8 && byte <= 0xbb) return this.#count(at, byte & 0x1f, 2);
    if (!isHeader) return this.#wrongType('a map');
    if (byte === 0xbf) this.failAt(at, 'indefinite-length', 'W-149', 'a map has indefinite length');
    return this.failAt(at, 'not-a-map', 'W-121', 'the header is not a map');
  }

  /** Reads the next key. `previous` is the key before it, or -1. */
  key(previous: Uint): Uint {
    const at = this.#at;
    const byte = this.#peek();
    if (byte > 0x1b) {
      this.#rejectForbidden(at);
      this.failAt(at, 'key-type', 'W-124', 'a key is not an unsigned integer');
    }
    const key = byte < 24 ? this.#short(byte) : this.#argument(at, byte);
    if (key > previous) return key;
    // Keys must ascend, so comparing with the previous key finds all duplicates (weida §5 D5).
    return key < previous
      ? this.failAt(at, 'key-order', 'W-161', `key ${key} after key ${previous}`)
      : this.failAt(at, 'duplicate-key', 'W-123', `key ${key} twice`);
  }

  uint(): Uint {
    return this.#head(0, 'an unsigned integer');
  }

  /** Reads an unsigned integer whose defined values end at `max`. */
  choice(name: string, max: number, clause: string): Uint {
    const at = this.#at;
    const value = this.uint();
    return value <= max ? value : this.failAt(at, 'undefined-value', clause, `${name} ${value} is not defined`);
  }

  text(maxBytes: number): string {
    const at = this.#at;
    const length = this.#head(0x60, 'a text string');
    if (length > maxBytes) return this.failAt(at, 'too-long', 'W-126', `a string has ${length} bytes, but at most ${maxBytes} are allowed`);
    const from = this.#advance(at, length);
    return readText(this.#bytes, from, this.#at) ?? this.#invalidUtf8(from, this.#at);
  }

  /** Returns a copy of a byte string with exactly `length` bytes. */
  bytes(length: number): Uint8Array {
    const at = this.#at;
    const found = this.#head(0x40, 'a byte string');
    if (found !== length) return this.failAt(at, 'producer-length', 'W-201', `the value has ${found} bytes instead of ${length}`);
    const from = this.#advance(at, length);
    // `slice` of a Node Buffer would return a view instead of a copy.
    return Uint8Array.from(this.#bytes.subarray(from, this.#at));
  }

  /** Reads a list of unsigned integers. */
  uints(max: number = MAX_ITEMS, clause = 'W-173'): readonly Uint[] {
    const at = this.#at;
    const count = this.#head(0x80, 'an array');
    // Check the length before allocating memory (weida §5 D10).
    if (count > max) return this.failAt(at, 'too-many-items', clause, `a list has ${count} items, but at most ${max} are allowed`);
    return Array.from({ length: Number(count) }, () => this.uint());
  }

  /** Skips an item up to the maximum nesting, without recursion (weida §5 D3). */
  skip(): void {
    // The number of remaining items at each level, outermost first.
    const levels = [1];
    for (let left = levels.pop(); left !== undefined; left = levels.pop()) {
      if (left === 0) continue;
      const at = this.#at;
      const inside = this.#skipHead();
      if (inside > 0 && levels.length === MAX_DEPTH) this.failAt(at, 'too-deep', 'W-158', `containers are nested more than ${MAX_DEPTH} levels deep`);
      levels.push(left - 1, inside);
    }
  }

  /** Throws if anything follows the map. */
  finish(): void {
    if (this.#at < this.#end) this.failAt(this.#at, 'trailing-bytes', 'W-172', 'there are bytes after the map');
  }

  /** Skips the head of an item and, unless it is a container, its content. Returns the number of items inside. */
  #skipHead(): number {
    const at = this.#at;
    const byte = this.#peek();
    this.#rejectForbidden(at);
    const major = byte >> 5;
    if (major === 4) return this.#count(at, byte & 0x1f, 1);
    if (major === 5) return this.#count(at, byte & 0x1f, 2) * 2;
    const argument = this.#argument(at, byte & 0x1f);
    if (major !== 2 && major !== 3) return 0;
    const from = this.#advance(at, argument);
    if (major === 3 && readText(this.#bytes, from, this.#at) === undefined) this.#invalidUtf8(from, this.#at);
    return 0;
  }

  #peek(): number {
    return this.#at < this.#end ? (this.#bytes[this.#at] ?? 0) : this.#truncated(this.#at);
  }

  /** Reads the head of an item of one major type, and returns its value or length. */
  #head(major: number, expected: string): Uint {
    const info = this.#peek() - major;
    if (info >= 0 && info < 24) return this.#short(info);
    return info >= 0 && info <= 0x1b ? this.#argument(this.#at, info) : this.#wrongType(expected);
  }

  /** Moves past a head of one byte, which contains its value. Nearly all heads do, so this avoids the general way. */
  #short(value: number): number {
    this.#at++;
    return value;
  }

  /** Moves past `length` bytes of the item at `at`, and returns the index of the first one. */
  #advance(at: number, length: Uint): number {
    const from = this.#at;
    this.#at += typeof length === 'number' ? length : this.#end;
    return this.#at > this.#end ? this.#truncated(at) : from;
  }

  /** Returns the number of items in a container with `size` items per entry. Throws immediately if there are more than remaining bytes. */
  #count(at: number, info: number, size: number): number {
    const count = this.#argument(at, info);
    return count > (this.#end - this.#at) / size ? this.#truncated(at) : Number(count);
  }

  /** Reads the argument that the low five bits of the byte at `at` announce. */
  #argument(at: number, info: number): Uint {
    this.#at = at + 1;
    if (info < 24) return info;
    return info < 27 ? this.#bigEndian(at, 1 << (info - 24)) : joinUint(this.#bigEndian(at, 4), this.#bigEndian(at, 4));
  }

  #bigEndian(at: number, size: number): number {
    let value = 0;
    for (let i = this.#advance(at, size); i < this.#at; i++) value = value * 256 + (this.#bytes[i] ?? 0);
    return value;
  }

  #wrongType(expected: string): never {
    this.#rejectForbidden(this.#at);
    return this.failAt(this.#at, 'wrong-type', 'W-125', `the value must be ${expected}`);
  }

  /** Rejects items that headers must not contain (weida §5 D7, D8). */
  #rejectForbidden(at: number): void {
    const byte = this.#bytes[at] ?? 0;
    const major = byte >> 5;
    const info = byte & 0x1f;
    if (info === 31 && major >= 2 && major <= 5) {
      this.failAt(at, 'indefinite-length', `W-${162 + major}`, 'an item has indefinite length');
    }
    if (major === 6) this.failAt(at, 'tag', 'W-168', 'tags are not allowed');
    if (byte === 0xf9) this.failAt(at, 'half-float', 'W-169', 'half-precision floats are not allowed');
    if (info >= 28) this.failAt(at, 'malformed', 'W-121', 'a byte does not start an item');
    if (major === 7 && (info < 20 || info === 24)) this.failAt(at, 'simple-value', 'W-170', 'a simple value is not allowed here');
  }

  #invalidUtf8(from: number, to: number): never {
    return this.failAt(from + invalidUtf8At(this.#bytes.subarray(from, to)), 'invalid-utf8', 'OPEN-1', 'a string is not valid UTF-8');
  }

  #truncated(at: number): never {
    return this.failAt(at, 'malformed', 'W-121', 'the header ends inside an item');
  }
}
