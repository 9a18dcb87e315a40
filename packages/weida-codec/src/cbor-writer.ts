import { utf8Length, writeUtf8 } from './bytes.js';
import { type Uint } from './integers.js';

/**
 * Larger than any header, because all texts and lists are limited. Three lists of 64 integers and two guarantee sets take less than 2 KiB,
 * as do all texts of DATA.
 */
const ROOM = 4096;
/** Space before the header for the preamble: magic byte, kind, and a length of up to two bytes. */
const PREAMBLE = 4;

/** Writes headers into a buffer that the whole module shares. Results are copies. */
export class CborWriter {
  readonly #bytes = new Uint8Array(ROOM);
  #at = PREAMBLE;
  #entries = 0;
  /** Number of entries of the enclosing map. */
  #outer = 0;

  /** Starts a header. */
  open(): void {
    this.#at = PREAMBLE;
    this.#entries = 0;
  }

  /** Length of the header so far in bytes. */
  get length(): number {
    return this.#at - PREAMBLE;
  }

  /** Returns the header. */
  header(): Uint8Array {
    return this.#bytes.slice(PREAMBLE, this.#at);
  }

  /** Returns the header with its preamble (weida §3). */
  frame(kind: number): Uint8Array {
    const bytes = this.#bytes;
    const length = this.#at - PREAMBLE;
    let start = 0;
    if (length < 0x40) {
      start = 1;
      bytes[3] = length;
    } else {
      bytes[2] = 0x40 | (length >> 8);
      bytes[3] = length & 0xff;
    }
    bytes[start] = 0x57;
    bytes[start + 1] = kind;
    return bytes.slice(start, this.#at);
  }

  /** Starts a map of fewer than 24 entries. Pass the result to {@link endMap}. A map can contain one other map. */
  map(): number {
    this.#outer = this.#entries;
    this.#entries = 0;
    return this.#at++;
  }

  /** Ends the map that starts at `start`. */
  endMap(start: number): void {
    this.#bytes[start] = 0xa0 | this.#entries;
    this.#entries = this.#outer;
  }

  /** Writes a key below 24. Keys must ascend. */
  key(key: number): void {
    this.#bytes[this.#at++] = key;
    this.#entries++;
  }

  /** Writes an unsigned integer in its shortest form. */
  uint(value: Uint): void {
    this.#head(0, value);
  }

  /** Writes the head of a list. Write its items next. */
  list(length: number): void {
    this.#head(0x80, length);
  }

  /** Writes a byte string. */
  bytes(value: Uint8Array): void {
    this.#head(0x40, value.length);
    this.#bytes.set(value, this.#at);
    this.#at += value.length;
  }

  /** Writes a text of at most `cap` bytes. Returns false and writes nothing if it is longer or not valid Unicode. */
  text(text: string, cap: number): boolean {
    const length = text.length;
    if (length > cap) return false;
    const start = this.#at;
    this.#head(0x60, length);
    const bytes = this.#bytes;
    let at = this.#at;
    for (let i = 0; i < length; i++) {
      const unit = text.charCodeAt(i);
      if (unit > 0x7f) {
        this.#at = start;
        return this.#wideText(text, cap);
      }
      bytes[at++] = unit;
    }
    this.#at = at;
    return true;
  }

  #wideText(text: string, cap: number): boolean {
    const octets = utf8Length(text);
    if (octets < 0 || octets > cap) return false;
    this.#head(0x60, octets);
    this.#at = writeUtf8(text, this.#bytes, this.#at);
    return true;
  }

  #head(major: number, value: Uint): void {
    const bytes = this.#bytes;
    if (value < 24) {
      bytes[this.#at++] = major | Number(value);
    } else if (value < 0x100) {
      bytes[this.#at++] = major | 24;
      bytes[this.#at++] = Number(value);
    } else if (value < 0x1_0000) {
      const small = Number(value);
      bytes[this.#at++] = major | 25;
      bytes[this.#at++] = small >> 8;
      bytes[this.#at++] = small;
    } else if (value < 0x1_0000_0000) {
      bytes[this.#at++] = major | 26;
      this.#word(Number(value));
    } else {
      bytes[this.#at++] = major | 27;
      if (typeof value === 'number') {
        this.#word(Math.floor(value / 0x1_0000_0000));
        this.#word(value % 0x1_0000_0000);
      } else {
        this.#word(Number(value >> 32n));
        this.#word(Number(value & 0xffff_ffffn));
      }
    }
  }

  #word(value: number): void {
    const bytes = this.#bytes;
    bytes[this.#at++] = value >>> 24;
    bytes[this.#at++] = value >>> 16;
    bytes[this.#at++] = value >>> 8;
    bytes[this.#at++] = value;
  }
}
