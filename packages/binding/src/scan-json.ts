// Proves that some UTF-8 is strict JSON, without decoding it or building anything. It only handles
// the easy case: whenever it gives up, `parseEvent` decides, so it words no rule and no error.
const TAB = 0x09;
const SPACE = 0x20;
const QUOTE = 0x22;
const PLUS = 0x2b;
const COMMA = 0x2c;
const MINUS = 0x2d;
const DOT = 0x2e;
const ZERO = 0x30;
const COLON = 0x3a;
const OPEN_BRACKET = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE_BRACKET = 0x5d;
const LOWER_E = 0x65;
const LOWER_U = 0x75;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;
const LOWER_CASE_BIT = 0x20;

/** Well below the limit of `parseEvent`. */
const MAX_DEPTH = 32;
/** Names are compared in pairs, which is only quick for a few. */
const MAX_OPEN_NAMES = 256;

const SIMPLE_ESCAPES = toTable('"\\/bfnrt');
const DIGITS = toTable('0123456789');
const HEX_DIGITS = toTable('0123456789abcdefABCDEF');
const LITERALS = ['true', 'false', 'null'];

/** Hashes of the names in the objects that are open. Scans never overlap, so they share it. */
const names = new Int32Array(MAX_OPEN_NAMES);

function toTable(chars: string): Uint8Array {
  const table = new Uint8Array(256);
  for (const char of chars) table[char.charCodeAt(0)] = 1;
  return table;
}

/**
 * Each method takes the position where something starts, and returns the one after it. To give up,
 * it returns the end of the buffer, where every later step gives up too. A line break is never
 * accepted, so a scan can't leave its line.
 */
export class JsonScanner {
  /** The number of arrays and objects in the last scan. */
  containers = 0;
  readonly view: DataView;
  readonly #bytes: Uint8Array;
  readonly #end: number;
  #openNames = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#end = bytes.length;
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** Scans one value. It's only proven if the result is before the end of the buffer. */
  scan(at: number): number {
    this.containers = 0;
    this.#openNames = 0;
    return this.#value(at, 0);
  }

  /** Scans a string that has no escapes. */
  plainString(start: number): number {
    const bytes = this.#bytes;
    if (bytes[start] !== QUOTE) return this.#end;
    for (let at = this.#plainText(start + 1); ; at += 1) {
      const byte = bytes[at] ?? 0;
      if (byte === QUOTE) return at + 1;
      if (byte < SPACE || byte === BACKSLASH) return this.#end;
    }
  }

  blanks(start: number): number {
    let at = start;
    while (this.#bytes[at] === SPACE || this.#bytes[at] === TAB) at += 1;
    return at;
  }

  #value(at: number, depth: number): number {
    const byte = this.#bytes[at];
    if (byte === QUOTE) return this.#string(at + 1);
    if (byte !== OPEN_BRACE && byte !== OPEN_BRACKET) return this.#scalar(at);
    if (depth === MAX_DEPTH) return this.#end;
    this.containers += 1;
    const first = this.blanks(at + 1);
    return byte === OPEN_BRACE ? this.#members(first, depth + 1) : this.#items(first, depth + 1);
  }

  #items(start: number, depth: number): number {
    const bytes = this.#bytes;
    if (bytes[start] === CLOSE_BRACKET) return start + 1;
    for (let at = start; ; at = this.blanks(at + 1)) {
      at = this.blanks(this.#value(at, depth));
      if (bytes[at] !== COMMA) return bytes[at] === CLOSE_BRACKET ? at + 1 : this.#end;
    }
  }

  #members(start: number, depth: number): number {
    const bytes = this.#bytes;
    if (bytes[start] === CLOSE_BRACE) return start + 1;
    const firstName = this.#openNames;
    for (let at = start; ; at = this.blanks(at + 1)) {
      at = this.blanks(this.#name(at, firstName));
      if (bytes[at] !== COLON) return this.#end;
      at = this.blanks(this.#value(this.blanks(at + 1), depth));
      if (bytes[at] === COMMA) continue;
      this.#openNames = firstName;
      return bytes[at] === CLOSE_BRACE ? at + 1 : this.#end;
    }
  }

  /** Without escapes, equal names have equal bytes, so different hashes rule out a duplicate. */
  #name(start: number, firstName: number): number {
    const bytes = this.#bytes;
    const count = this.#openNames;
    if (bytes[start] !== QUOTE || count === MAX_OPEN_NAMES) return this.#end;
    let hash = 0;
    let at = start + 1;
    for (let byte = bytes[at] ?? 0; byte !== QUOTE; byte = bytes[at] ?? 0) {
      if (byte < SPACE || byte === BACKSLASH) return this.#end;
      hash = (Math.imul(hash, 263) + byte) | 0;
      at += 1;
    }
    for (let other = firstName; other < count; other += 1) {
      if (names[other] === hash) return this.#end;
    }
    names[count] = hash;
    this.#openNames = count + 1;
    return at + 1;
  }

  /** Starts after the opening quote. An escaped lone surrogate passes, as it does in `data`. */
  #string(start: number): number {
    const bytes = this.#bytes;
    for (let at = this.#plainText(start); ; at = this.#plainText(at)) {
      const byte = bytes[at] ?? 0;
      if (byte === QUOTE) return at + 1;
      if (byte < SPACE) return this.#end;
      if (byte !== BACKSLASH) at += 1;
      else if (SIMPLE_ESCAPES[bytes[at + 1] ?? 0] === 1) at += 2;
      else if (this.#isUnicodeEscape(at)) at += 6;
      else return this.#end;
    }
  }

  /** Skips four bytes at a time, at most up to a quote, a backslash or a control character. */
  #plainText(start: number): number {
    const { view } = this;
    const last = this.#end - 4;
    let at = start;
    for (; at <= last; at += 4) {
      const word = view.getInt32(at, true);
      // Subtracting n from a byte below n sets its top bit. The first XOR makes a quote the only
      // byte besides control characters that's below 0x21, and the second makes a backslash 0.
      const borrows = ((word ^ 0x02020202) - 0x21212121) | ((word ^ 0x5c5c5c5c) - 0x01010101);
      const hits = borrows & ~word & 0x80808080;
      if (hits !== 0) return at + ((31 - Math.clz32(hits & -hits)) >> 3);
    }
    return at;
  }

  #isUnicodeEscape(at: number): boolean {
    const bytes = this.#bytes;
    for (let digit = at + 2; digit < at + 6; digit += 1) {
      if (HEX_DIGITS[bytes[digit] ?? 0] !== 1) return false;
    }
    return bytes[at + 1] === LOWER_U;
  }

  #scalar(at: number): number {
    const byte = this.#bytes[at] ?? 0;
    if (byte === MINUS) return this.#number(at + 1);
    if (DIGITS[byte] === 1) return this.#number(at);
    const literal = LITERALS.find((word) => word.charCodeAt(0) === byte);
    return literal !== undefined && hasText(this.#bytes, at, literal)
      ? at + literal.length
      : this.#end;
  }

  /** Starts after any minus. */
  #number(start: number): number {
    const bytes = this.#bytes;
    let at = bytes[start] === ZERO ? start + 1 : this.#digits(start);
    if (bytes[at] === DOT) at = this.#digits(at + 1);
    if (((bytes[at] ?? 0) | LOWER_CASE_BIT) !== LOWER_E) return at;
    const hasSign = bytes[at + 1] === PLUS || bytes[at + 1] === MINUS;
    return this.#digits(hasSign ? at + 2 : at + 1);
  }

  #digits(start: number): number {
    let at = start;
    while (DIGITS[this.#bytes[at] ?? 0] === 1) at += 1;
    return at === start ? this.#end : at;
  }
}

/** Whether some ASCII text is at a position. */
export function hasText(bytes: Uint8Array, at: number, text: string): boolean {
  for (let index = 0; index < text.length; index += 1) {
    if (bytes[at + index] !== text.charCodeAt(index)) return false;
  }
  return true;
}
