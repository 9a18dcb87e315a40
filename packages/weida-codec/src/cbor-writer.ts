import { invalidField, WeidaEncodeError } from './errors.js';
import { isUint, type Uint } from './integers.js';
import { MAX_TEXT_BYTES } from './limits.js';

/**
 * Larger than any header, because all strings and lists are limited. Three lists of 64 integers and two guarantee sets take less than 2 KiB,
 * as do all strings of DATA.
 */
const BUFFER_BYTES = 4096;
/** Space before the header for the preamble: magic byte, kind, and a length of up to two bytes. */
const PREAMBLE = 4;

const TEXT_CLAUSE = { endpoint: 'W-193', contentType: 'W-195', traceparent: 'W-196', tracestate: 'W-197', topic: 'W-198', filter: 'W-258', message: 'W-250' };

/** Validates fields and writes them as a CBOR map with fewer than 24 ascending keys. Throws {@link WeidaEncodeError} for an invalid value. */
export class CborWriter {
  readonly #bytes = new Uint8Array(BUFFER_BYTES);
  readonly #view = new DataView(this.#bytes.buffer);
  #at = PREAMBLE;

  /** Starts a header. */
  open(): void {
    this.#bytes[PREAMBLE] = 0xa0;
    this.#at = PREAMBLE + 1;
  }

  /** Length of the header so far in bytes. */
  get length(): number {
    return this.#at - PREAMBLE;
  }

  /** Returns a copy of the header. If a frame kind is given, the preamble comes first (weida §3). */
  finish(kind?: number): Uint8Array {
    if (kind === undefined) return this.#bytes.slice(PREAMBLE, this.#at);
    // A length below 64 takes one byte, so the kind replaces the first of the two.
    const start = this.length < 0x40 ? 1 : 0;
    this.#view.setUint16(2, 0x4000 | this.length);
    this.#view.setUint16(start, 0x5700 | kind);
    return this.#bytes.slice(start, this.#at);
  }

  uint(key: number, field: string, value: unknown): void {
    this.#entry(key, 0, checkUint(field, value));
  }

  /** Writes a list of unsigned integers and returns them. Reads each item once, because it could be a getter. */
  uints(key: number, field: string, values: unknown, max = 64, clause = 'W-173'): Uint[] {
    if (!Array.isArray(values)) throw invalidField(field, 'W-125', 'the value must be an array');
    if (values.length > max) throw new WeidaEncodeError('too-long', field, clause, `at most ${max} items are allowed`);
    const items = Array.from({ length: values.length }, (_, i) => checkUint(`${field}[${i}]`, values[i]));
    this.#entry(key, 0x80, items.length);
    for (const item of items) this.#head(0, item);
    return items;
  }

  /** Writes a nested map of unsigned integers, unless it is empty. */
  map(key: number, entries: readonly (readonly [number, Uint])[]): void {
    if (entries.length > 0) this.#entry(key, 0xa0, entries.length);
    for (const value of entries.flat()) this.#head(0, value);
  }

  bytes(key: number, value: Uint8Array): void {
    this.#entry(key, 0x40, value.length);
    this.#append(value);
  }

  text(key: number, field: keyof typeof MAX_TEXT_BYTES, value: unknown): void {
    if (typeof value !== 'string') throw invalidField(field, TEXT_CLAUSE[field], 'the value must be a string');
    const maxBytes = MAX_TEXT_BYTES[field];
    if (value.length <= maxBytes && this.#ascii(key, value)) return;
    if (!value.isWellFormed()) throw invalidField(field, 'OPEN-1', 'half of a surrogate pair cannot be encoded');
    const encoded = new TextEncoder().encode(value);
    if (encoded.length > maxBytes) throw new WeidaEncodeError('too-long', field, TEXT_CLAUSE[field], `at most ${maxBytes} bytes are allowed`);
    this.#entry(key, 0x60, encoded.length);
    this.#append(encoded);
  }

  /** Writes a string without the slower encoder. Returns false if it is not ASCII. */
  #ascii(key: number, value: string): boolean {
    const { length } = value;
    const bytes = this.#bytes;
    // Leave space for the key and the head.
    const start = this.#at + (length < 24 ? 2 : length < 0x100 ? 3 : 4);
    for (let i = 0; i < length; i++) {
      const unit = value.charCodeAt(i);
      if (unit > 0x7f) return false;
      bytes[start + i] = unit;
    }
    this.#entry(key, 0x60, length);
    this.#at += length;
    return true;
  }

  #append(bytes: Uint8Array): void {
    this.#bytes.set(bytes, this.#at);
    this.#at += bytes.length;
  }

  /** Counts an entry in the head of the map. Then writes its key and the head of its value. */
  #entry(key: number, major: number, argument: Uint): void {
    this.#bytes[PREAMBLE] = this.#view.getUint8(PREAMBLE) + 1;
    this.#bytes[this.#at++] = key;
    this.#head(major, argument);
  }

  /** Writes the head of an item in its shortest form. */
  #head(major: number, argument: Uint): void {
    if (argument < 24) {
      this.#bytes[this.#at++] = major | Number(argument);
      return;
    }
    const size = argument < 0x100 ? 1 : argument < 0x1_0000 ? 2 : argument < 0x1_0000_0000 ? 4 : 8;
    this.#bytes[this.#at++] = major | (24 + Math.log2(size));
    if (size === 8) this.#view.setBigUint64(this.#at, BigInt(argument));
    else for (let i = 0; i < size; i++) this.#bytes[this.#at + i] = Number(argument) >>> (8 * (size - 1 - i));
    this.#at += size;
  }
}

function checkUint(field: string, value: unknown): Uint {
  if (isUint(value)) return value;
  throw invalidField(field, 'W-125', 'the value must be an unsigned 64-bit integer, and a bigint above 2^53-1');
}
