// Headers are CBOR (RFC 8949). Each item starts with a head, whose first byte holds the major type
// (high three bits) and the additional info (low five bits). The head encodes one argument: an
// integer's value, or the length of a string or container. An info below 24 is the argument itself,
// while 24 to 27 mean that it follows in 1, 2, 4 or 8 bytes.
import { type Violation, WeidaDecodeError, type WeidaDecodeErrorCode } from './errors.js';
import { joinUint, type Uint } from './integers.js';
import { LIST_LIMIT, type ListLimit } from './limits.js';
import { invalidUtf8At, readText } from './utf8.js';

/** Maximum nesting of non-empty containers in a skipped value (weida §5 D3). */
const MAX_DEPTH = 8;

/**
 * The major types, as the high three bits of a byte. `simple` has floats, booleans, null and
 * undefined.
 */
const MAJOR = {
  uint: 0x00,
  bytes: 0x40,
  text: 0x60,
  array: 0x80,
  map: 0xa0,
  tag: 0xc0,
  simple: 0xe0,
} as const;
const INFO_BITS = 0x1f;
/** Arguments below this are stored in the info itself. */
const INLINE_LIMIT = 24;
/**
 * Infos of the major type `simple`. Only 20 to 23 (false, true, null, undefined) and 26 and 27
 * (floats of 32 and 64 bits) are allowed.
 */
const SIMPLE = { false: 20, extended: 24, halfFloat: 25 } as const;
/** The highest info that stands for an argument. */
const MAX_INFO = 27;
/** The info of an item that has an end marker in place of a length. */
const INDEFINITE = 31;
const INDEFINITE_CLAUSES: Readonly<Partial<Record<number, string>>> = {
  [MAJOR.bytes]: 'W-164',
  [MAJOR.text]: 'W-165',
  [MAJOR.array]: 'W-166',
  [MAJOR.map]: 'W-167',
};
const EMPTY = new Uint8Array(0);

/** A header in `bytes[start..end)`. */
export interface HeaderBytes {
  readonly bytes: Uint8Array;
  readonly start: number;
  readonly end: number;
  /** The header's position in its stream, for errors. */
  readonly offset: number;
}

/** A field whose values are the numbers from 0 to `max`. */
export interface Choice {
  readonly name: string;
  readonly max: number;
  /** The rule that defines its values. */
  readonly clause: string;
}

/** A byte string of exactly `length` bytes, and the error for any other length. */
export interface FixedLength {
  readonly length: number;
  readonly code: WeidaDecodeErrorCode;
  readonly clause: string;
}

interface Failure extends Violation {
  readonly code: WeidaDecodeErrorCode;
}

/** Reads a header item by item, accepting only the CBOR subset that weida §5 allows. */
export class CborReader {
  #bytes: Uint8Array = EMPTY;
  #position = 0;
  #end = 0;
  /** Position in the stream of the byte at index 0. */
  #base = 0;

  /** Starts reading a header. */
  open({ bytes, start, end, offset }: HeaderBytes): void {
    this.#bytes = bytes;
    this.#position = start;
    this.#end = end;
    this.#base = offset - start;
  }

  /** Drops the input, so that a reused reader doesn't retain it. */
  close(): void {
    this.#bytes = EMPTY;
  }

  /** Index of the next item, for {@link failAt}. */
  get at(): number {
    return this.#position;
  }

  /** Throws a {@link WeidaDecodeError} for the item at an index. */
  failAt(at: number, { code, clause, detail }: Failure): never {
    throw new WeidaDecodeError(code, { offset: this.#base + at, clause, detail });
  }

  /** Reads the head of the outermost map, and returns its number of entries. */
  headerMap(): number {
    const info = this.#peekInfo(MAJOR.map);
    if (info < INLINE_LIMIT) return this.#readShortHead(info);
    if (info <= MAX_INFO) return this.map();
    if (info === INDEFINITE) {
      this.failAt(this.#position, {
        code: 'indefinite-length',
        clause: 'W-149',
        detail: 'a map has indefinite length',
      });
    }
    return this.failAt(this.#position, {
      code: 'not-a-map',
      clause: 'W-121',
      detail: 'the header is not a map',
    });
  }

  /** Reads a map's head and returns its entry count. */
  map(): number {
    const at = this.#position;
    const entries = Number(this.#readHead(MAJOR.map, 'a map'));
    // A one-byte head announces at most 23 entries, so skip the size check: reading them locates an
    // error more precisely.
    if (this.#position > at + 1) this.#checkItems(at, 2 * entries);
    return entries;
  }

  /** Reads the next key. `previous` is the key before it, if there is one. */
  key(previous: Uint | undefined): Uint {
    const at = this.#position;
    const info = this.#peekInfo(MAJOR.uint);
    if (info > MAX_INFO) {
      this.#failUnexpected({
        code: 'key-type',
        clause: 'W-124',
        detail: 'a key is not an unsigned integer',
      });
    }
    const key = info < INLINE_LIMIT ? this.#readShortHead(info) : this.#readArgument(info);
    if (previous === undefined || key > previous) return key;
    // Keys must ascend, so comparing with the previous key finds all duplicates (weida §5 D5).
    if (key === previous) {
      this.failAt(at, { code: 'duplicate-key', clause: 'W-123', detail: `key ${key} twice` });
    }
    return this.failAt(at, {
      code: 'key-order',
      clause: 'W-161',
      detail: `key ${key} after key ${previous}`,
    });
  }

  uint(): Uint {
    return this.#readHead(MAJOR.uint, 'an unsigned integer');
  }

  choice({ name, max, clause }: Choice): Uint {
    const at = this.#position;
    const value = this.uint();
    return value <= max
      ? value
      : this.failAt(at, {
          code: 'undefined-value',
          clause,
          detail: `${name} ${value} is not defined`,
        });
  }

  /** Reads a string of at most `maxBytes` bytes. */
  text(maxBytes: number): string {
    const at = this.#position;
    const length = this.#readHead(MAJOR.text, 'a text string');
    if (length > maxBytes) {
      return this.failAt(at, {
        code: 'too-long',
        clause: 'W-126',
        detail: `a string has ${length} bytes, but at most ${maxBytes} are allowed`,
      });
    }
    const from = this.#advance(at, length);
    return (
      readText(this.#bytes, from, this.#position) ?? this.#failInvalidUtf8(from, this.#position)
    );
  }

  /** Returns a copy of a byte string. */
  bytes({ length, code, clause }: FixedLength): Uint8Array {
    const at = this.#position;
    const actualLength = this.#readHead(MAJOR.bytes, 'a byte string');
    if (actualLength !== length) {
      return this.failAt(at, {
        code,
        clause,
        detail: `the value has ${actualLength} bytes instead of ${length}`,
      });
    }
    const from = this.#advance(at, length);
    // `slice` of a Node Buffer would return a view instead of a copy.
    return Uint8Array.from(this.#bytes.subarray(from, this.#position));
  }

  uints({ maxItems, clause }: ListLimit = LIST_LIMIT): readonly Uint[] {
    const at = this.#position;
    const count = this.#readHead(MAJOR.array, 'an array');
    // Check the length before allocating memory (weida §5 D10).
    if (count > maxItems) {
      return this.failAt(at, {
        code: 'too-many-items',
        clause,
        detail: `a list has ${count} items, but at most ${maxItems} are allowed`,
      });
    }
    return Array.from({ length: Number(count) }, () => this.uint());
  }

  /** Skips an item up to the maximum nesting, without recursion (weida §5 D3). */
  skip(): void {
    // The number of remaining items at each level, outermost first.
    const levels = [1];
    for (let remaining = levels.pop(); remaining !== undefined; remaining = levels.pop()) {
      if (remaining === 0) continue;
      const at = this.#position;
      const childCount = this.#skipHead();
      // With the current level popped, `levels` has one entry per container around this item.
      if (childCount > 0 && levels.length === MAX_DEPTH) {
        this.failAt(at, {
          code: 'too-deep',
          clause: 'W-158',
          detail: `containers are nested more than ${MAX_DEPTH} levels deep`,
        });
      }
      levels.push(remaining - 1, childCount);
    }
  }

  /** Throws if anything follows the map. */
  finish(): void {
    if (this.#position < this.#end) {
      this.failAt(this.#position, {
        code: 'trailing-bytes',
        clause: 'W-172',
        detail: 'there are bytes after the map',
      });
    }
  }

  /**
   * Skips the head of an item and, unless it is a container, its content. Returns the number of
   * items inside.
   */
  #skipHead(): number {
    const at = this.#position;
    const byte = this.#peek();
    this.#rejectForbidden();
    const major = byte & ~INFO_BITS;
    const argument = Number(this.#readArgument(byte & INFO_BITS));
    if (major === MAJOR.array) return this.#checkItems(at, argument);
    if (major === MAJOR.map) return this.#checkItems(at, 2 * argument);
    if (major !== MAJOR.bytes && major !== MAJOR.text) return 0;
    const from = this.#advance(at, argument);
    if (major === MAJOR.text && readText(this.#bytes, from, this.#position) === undefined) {
      this.#failInvalidUtf8(from, this.#position);
    }
    return 0;
  }

  #peek(): number {
    return this.#position < this.#end
      ? (this.#bytes[this.#position] ?? 0)
      : this.#failTruncated(this.#position);
  }

  /** Returns the next item's info if it has this major type, and otherwise a number above 31. */
  #peekInfo(major: number): number {
    return this.#peek() ^ major;
  }

  /** Reads the head of an item of one major type, and returns its value or length. */
  #readHead(major: number, expected: string): Uint {
    const info = this.#peekInfo(major);
    if (info < INLINE_LIMIT) return this.#readShortHead(info);
    return info <= MAX_INFO
      ? this.#readArgument(info)
      : this.#failUnexpected({
          code: 'wrong-type',
          clause: 'W-125',
          detail: `the value must be ${expected}`,
        });
  }

  /** Fast path for one-byte heads, which are by far the most common. */
  #readShortHead(value: number): number {
    this.#position++;
    return value;
  }

  /** Moves past `length` bytes of the item at `at`, and returns the index of the first one. */
  #advance(at: number, length: Uint): number {
    const from = this.#position;
    // A length that needs a `bigint` exceeds any header.
    if (typeof length !== 'number' || from + length > this.#end) return this.#failTruncated(at);
    this.#position += length;
    return from;
  }

  /** Throws if the announced items can't fit in the rest of the header, at one byte each. */
  #checkItems(at: number, items: number): number {
    return items > this.#end - this.#position ? this.#failTruncated(at) : items;
  }

  /** Moves past a head with this info, and returns its argument. */
  #readArgument(info: number): Uint {
    const at = this.#position++;
    if (info < INLINE_LIMIT) return info;
    return info < MAX_INFO
      ? this.#readBigEndian(at, 1 << (info - INLINE_LIMIT))
      : joinUint(this.#readBigEndian(at, 4), this.#readBigEndian(at, 4));
  }

  #readBigEndian(at: number, size: number): number {
    let value = 0;
    for (let i = this.#advance(at, size); i < this.#position; i++) {
      value = value * 256 + (this.#bytes[i] ?? 0);
    }
    return value;
  }

  /**
   * Throws because the next item has the wrong type. If the item is forbidden everywhere, such as a
   * tag, the error names that rule instead.
   */
  #failUnexpected(failure: Failure): never {
    this.#rejectForbidden();
    return this.failAt(this.#position, failure);
  }

  /** Throws if no header may contain the next item (weida §5 D7, D8). */
  #rejectForbidden(): void {
    const at = this.#position;
    const major = this.#peek() & ~INFO_BITS;
    const info = this.#peek() & INFO_BITS;
    const clause = info === INDEFINITE ? INDEFINITE_CLAUSES[major] : undefined;
    if (clause !== undefined) {
      this.failAt(at, {
        code: 'indefinite-length',
        clause,
        detail: 'an item has indefinite length',
      });
    }
    if (major === MAJOR.tag) {
      this.failAt(at, { code: 'tag', clause: 'W-168', detail: 'tags are not allowed' });
    }
    if (info > MAX_INFO) {
      this.failAt(at, {
        code: 'malformed',
        clause: 'W-121',
        detail: 'a byte does not start an item',
      });
    }
    if (major === MAJOR.simple && info === SIMPLE.halfFloat) {
      this.failAt(at, {
        code: 'half-float',
        clause: 'W-169',
        detail: 'half-precision floats are not allowed',
      });
    }
    if (major === MAJOR.simple && (info < SIMPLE.false || info === SIMPLE.extended)) {
      this.failAt(at, {
        code: 'simple-value',
        clause: 'W-170',
        detail: 'a simple value is not allowed here',
      });
    }
  }

  #failInvalidUtf8(from: number, to: number): never {
    return this.failAt(from + invalidUtf8At(this.#bytes.subarray(from, to)), {
      code: 'invalid-utf8',
      clause: 'NOTE-1',
      detail: 'a string is not valid UTF-8',
    });
  }

  #failTruncated(at: number): never {
    return this.failAt(at, {
      code: 'malformed',
      clause: 'W-121',
      detail: 'the header ends inside an item',
    });
  }
}
