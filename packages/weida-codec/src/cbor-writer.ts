// Headers are CBOR (RFC 8949). cbor-reader.ts explains how an item's head is laid out.
import { invalidField, WeidaEncodeError } from './errors.js';
import { MAGIC } from './frames.js';
import { isUint, type Uint } from './integers.js';
import { LIST_LIMIT, type ListLimit, MAX_TEXT_BYTES } from './limits.js';

/**
 * Fits any header, because every string and list is bounded: the largest HELLO and the strings of
 * the largest DATA frame each take less than 2 KiB.
 */
const BUFFER_BYTES = 4096;
/** Leaves room for the preamble: `MAGIC`, the frame kind and a length of up to two bytes. */
const HEADER_START = 4;
/** A shorter length fits in a one-byte varint. */
const ONE_BYTE_VARINT_LIMIT = 64;
/** The top bits of a two-byte varint. */
const TWO_BYTE_VARINT = 0x4000;
/** Arguments below this fit in a head's first byte. */
const INLINE_LIMIT = 24;
/** Duplicates the reader's table of major types, because an imported one is slower. */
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
 * Writes a header as a CBOR map. Each method appends one entry, and keys must be ascending and
 * below 24. Invalid values throw a {@link WeidaEncodeError} that names the `field`.
 */
export class CborWriter {
  readonly #bytes = new Uint8Array(BUFFER_BYTES);
  readonly #view = new DataView(this.#bytes.buffer);
  #position = HEADER_START;

  /** Starts a header. */
  open(): void {
    this.#bytes[HEADER_START] = MAJOR.map;
    this.#position = HEADER_START + 1;
  }

  /** Length of the header so far in bytes. */
  get length(): number {
    return this.#position - HEADER_START;
  }

  /** Returns a copy of the header. */
  toHeader(): Uint8Array<ArrayBuffer> {
    return this.#bytes.slice(HEADER_START, this.#position);
  }

  /** Returns a copy of the header, preceded by the preamble for a frame kind (weida §3). */
  toFrame(kind: number): Uint8Array<ArrayBuffer> {
    const lengthBytes = this.length < ONE_BYTE_VARINT_LIMIT ? 1 : 2;
    const lengthAt = HEADER_START - lengthBytes;
    if (lengthBytes === 1) this.#view.setUint8(lengthAt, this.length);
    else this.#view.setUint16(lengthAt, TWO_BYTE_VARINT | this.length);
    // `MAGIC` and the kind come directly before the length.
    const start = lengthAt - 2;
    this.#bytes[start] = MAGIC;
    this.#bytes[start + 1] = kind;
    return this.#bytes.slice(start, this.#position);
  }

  uint(key: number, field: string, value: unknown): void {
    this.#writeEntry(key, MAJOR.uint, checkUint(field, value));
  }

  /** Writes a list of unsigned integers and returns them. */
  uints(key: number, field: string, values: unknown, limit: ListLimit = LIST_LIMIT): Uint[] {
    const { maxItems, clause } = limit;
    if (!Array.isArray(values)) throw invalidField(field, 'W-125', 'the value must be an array');
    if (values.length > maxItems) {
      throw new WeidaEncodeError('too-long', {
        field,
        clause,
        detail: `at most ${maxItems} items are allowed`,
      });
    }
    const items = Array.from({ length: values.length }, (_, i) =>
      checkUint(`${field}[${i}]`, values[i]),
    );
    this.#writeEntry(key, MAJOR.array, items.length);
    for (const item of items) this.#writeHead(MAJOR.uint, item);
    return items;
  }

  /** Writes a nested map of unsigned integers, unless it is empty. */
  map(key: number, entries: ReadonlyMap<number, Uint>): void {
    if (entries.size === 0) return;
    this.#writeEntry(key, MAJOR.map, entries.size);
    for (const [entryKey, value] of entries) {
      this.#writeHead(MAJOR.uint, entryKey);
      this.#writeHead(MAJOR.uint, value);
    }
  }

  bytes(key: number, value: Uint8Array): void {
    this.#writeString(key, MAJOR.bytes, value);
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
        'NOTE-1',
        'the string contains a lone surrogate. Use toWellFormed()',
      );
    }
    const encoded = new TextEncoder().encode(value);
    if (encoded.length > maxBytes) {
      throw new WeidaEncodeError('too-long', {
        field,
        clause: TEXT_CLAUSE[field],
        detail: `at most ${maxBytes} bytes are allowed`,
      });
    }
    this.#writeString(key, MAJOR.text, encoded);
  }

  #writeString(key: number, major: number, content: Uint8Array): void {
    this.#writeEntry(key, major, content.length);
    this.#bytes.set(content, this.#position);
    this.#position += content.length;
  }

  /**
   * Fast path that avoids `TextEncoder`. Returns false for non-ASCII text, leaving scratch bytes
   * for the next write to overwrite.
   */
  #tryAscii(key: number, value: string): boolean {
    const { length } = value;
    const bytes = this.#bytes;
    // Leave space for the key, the first byte of the head, and the length.
    const start = this.#position + 2 + (length < INLINE_LIMIT ? 0 : argumentBytes(length));
    for (let i = 0; i < length; i++) {
      const unit = value.charCodeAt(i);
      if (unit > 0x7f) return false;
      bytes[start + i] = unit;
    }
    this.#writeEntry(key, MAJOR.text, length);
    this.#position += length;
    return true;
  }

  /** Increments the map's entry count, then writes the key and the value's head. */
  #writeEntry(key: number, major: number, argument: Uint): void {
    // The count always fits into this byte, because no header has more than 13 entries.
    this.#bytes[HEADER_START] = this.#view.getUint8(HEADER_START) + 1;
    this.#bytes[this.#position++] = key;
    this.#writeHead(major, argument);
  }

  /** Writes the head of an item in its shortest form. */
  #writeHead(major: number, argument: Uint): void {
    if (argument < INLINE_LIMIT) {
      this.#bytes[this.#position++] = major | Number(argument);
      return;
    }
    const size = argumentBytes(argument);
    this.#bytes[this.#position++] = major | (INLINE_LIMIT + Math.log2(size));
    if (size === 1) this.#view.setUint8(this.#position, Number(argument));
    else if (size === 2) this.#view.setUint16(this.#position, Number(argument));
    else if (size === 4) this.#view.setUint32(this.#position, Number(argument));
    else this.#view.setBigUint64(this.#position, BigInt(argument));
    this.#position += size;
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
    'the value must be an unsigned 64-bit integer. Above 2^53-1, use a bigint',
  );
}
