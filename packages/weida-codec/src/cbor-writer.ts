// Headers are CBOR (RFC 8949). Each item starts with a head: its major type, and an argument that
// is its value or its length. An argument below 24 fits into the first byte. Otherwise, that byte
// has 24, 25, 26 or 27, and the argument follows in 1, 2, 4 or 8 bytes.
import { invalidField, WeidaEncodeError } from './errors.js';
import { MAGIC } from './frames.js';
import { isUint, type Uint } from './integers.js';
import { MAX_LIST_ITEMS, MAX_TEXT_BYTES } from './limits.js';

/**
 * Larger than any header, because all strings and lists are limited. A HELLO frame has three lists
 * of up to 64 integers and two guarantee sets. They take less than 2 KiB, as do all strings of a
 * DATA frame.
 */
const BUFFER_BYTES = 4096;
/**
 * Index of the header in the buffer. Before it is space for the preamble: `MAGIC`, the frame kind,
 * and a length of up to two bytes.
 */
const HEADER_START = 4;
/**
 * The major types that we write, as the high three bits of a byte. The reader has its own table,
 * because an imported one is slower.
 */
const MAJOR = { uint: 0x00, bytes: 0x40, text: 0x60, array: 0x80, map: 0xa0 } as const;

/** The rule in spec/clauses/weida.tsv for each string field. */
const TEXT_CLAUSE = {
  endpoint: 'W-193',
  contentType: 'W-195',
  traceparent: 'W-196',
  tracestate: 'W-197',
  topic: 'W-198',
  filter: 'W-258',
  message: 'W-250',
};

/**
 * Writes a header as a CBOR map. Each method adds an entry under a numeric `key`, which must ascend
 * and be below 24. For an invalid value, it throws a {@link WeidaEncodeError} that names the
 * `field`.
 */
export class CborWriter {
  readonly #bytes = new Uint8Array(BUFFER_BYTES);
  readonly #view = new DataView(this.#bytes.buffer);
  #at = HEADER_START;

  /** Starts a header. */
  open(): void {
    this.#bytes[HEADER_START] = MAJOR.map;
    this.#at = HEADER_START + 1;
  }

  /** Length of the header so far in bytes. */
  get length(): number {
    return this.#at - HEADER_START;
  }

  /**
   * Returns a copy of the header. If a frame kind is given, the preamble comes first (weida §3).
   */
  finish(kind?: number): Uint8Array {
    if (kind === undefined) return this.#bytes.slice(HEADER_START, this.#at);
    // Bytes 2 and 3 get the length, and 0x4000 marks it as two bytes long. A length below 64 needs
    // only byte 3. The preamble then starts at byte 1, so the kind overwrites byte 2 and its mark.
    const start = this.length < 64 ? 1 : 0;
    this.#view.setUint16(2, 0x4000 | this.length);
    this.#view.setUint16(start, (MAGIC << 8) | kind);
    return this.#bytes.slice(start, this.#at);
  }

  uint(key: number, field: string, value: unknown): void {
    this.#entry(key, MAJOR.uint, checkUint(field, value));
  }

  /** Writes a list of unsigned integers and returns them. */
  uints(
    key: number,
    field: string,
    values: unknown,
    max: number = MAX_LIST_ITEMS,
    clause = 'W-173',
  ): Uint[] {
    if (!Array.isArray(values)) throw invalidField(field, 'W-125', 'the value must be an array');
    if (values.length > max) {
      throw new WeidaEncodeError('too-long', field, clause, `at most ${max} items are allowed`);
    }
    const items = Array.from({ length: values.length }, (_, i) =>
      checkUint(`${field}[${i}]`, values[i]),
    );
    this.#entry(key, MAJOR.array, items.length);
    for (const item of items) this.#head(MAJOR.uint, item);
    return items;
  }

  /** Writes a nested map of unsigned integers, unless it is empty. */
  map(key: number, entries: readonly (readonly [key: number, value: Uint])[]): void {
    if (entries.length > 0) this.#entry(key, MAJOR.map, entries.length);
    for (const value of entries.flat()) this.#head(MAJOR.uint, value);
  }

  /** Writes a byte string, or an encoded string if `major` says so. */
  bytes(key: number, value: Uint8Array, major: number = MAJOR.bytes): void {
    this.#entry(key, major, value.length);
    this.#bytes.set(value, this.#at);
    this.#at += value.length;
  }

  text(key: number, field: keyof typeof MAX_TEXT_BYTES, value: unknown): void {
    if (typeof value !== 'string') {
      throw invalidField(field, TEXT_CLAUSE[field], 'the value must be a string');
    }
    const maxBytes = MAX_TEXT_BYTES[field];
    if (value.length <= maxBytes && this.#tryAscii(key, value)) return;
    if (!value.isWellFormed()) {
      throw invalidField(
        field,
        'OPEN-1',
        'the string contains half of a surrogate pair. Use toWellFormed()',
      );
    }
    const encoded = new TextEncoder().encode(value);
    if (encoded.length > maxBytes) {
      throw new WeidaEncodeError(
        'too-long',
        field,
        TEXT_CLAUSE[field],
        `at most ${maxBytes} bytes are allowed`,
      );
    }
    this.bytes(key, encoded, MAJOR.text);
  }

  /**
   * Writes a string without the slower encoder. Returns false if it is not ASCII. The next write
   * then overwrites its bytes.
   */
  #tryAscii(key: number, value: string): boolean {
    const { length } = value;
    const bytes = this.#bytes;
    // Leave space for the key, the first byte of the head, and the length.
    const start = this.#at + 2 + (length < 24 ? 0 : argumentBytes(length));
    for (let i = 0; i < length; i++) {
      const unit = value.charCodeAt(i);
      if (unit > 0x7f) return false;
      bytes[start + i] = unit;
    }
    this.#entry(key, MAJOR.text, length);
    this.#at += length;
    return true;
  }

  /** Counts an entry in the head of the map. Then writes its key and the head of its value. */
  #entry(key: number, major: number, argument: Uint): void {
    // The count always fits into this byte, because no header has more than 13 entries.
    this.#bytes[HEADER_START] = this.#view.getUint8(HEADER_START) + 1;
    this.#bytes[this.#at++] = key;
    this.#head(major, argument);
  }

  /** Writes the head of an item in its shortest form. */
  #head(major: number, argument: Uint): void {
    if (argument < 24) {
      this.#bytes[this.#at++] = major | Number(argument);
      return;
    }
    const size = argumentBytes(argument);
    this.#bytes[this.#at++] = major | (24 + Math.log2(size));
    if (size === 8) this.#view.setBigUint64(this.#at, BigInt(argument));
    else {
      for (let i = 0; i < size; i++) {
        this.#bytes[this.#at + i] = Number(argument) >>> (8 * (size - 1 - i));
      }
    }
    this.#at += size;
  }
}

/**
 * Returns the number of bytes that an argument of 24 or more takes after the first byte of its
 * head.
 */
function argumentBytes(argument: Uint): number {
  if (argument < 2 ** 8) return 1;
  if (argument < 2 ** 16) return 2;
  return argument < 2 ** 32 ? 4 : 8;
}

function checkUint(field: string, value: unknown): Uint {
  if (isUint(value)) return value;
  throw invalidField(
    field,
    'W-125',
    'the value must be an unsigned 64-bit integer, and a bigint above 2^53-1',
  );
}
