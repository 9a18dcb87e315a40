import { CORE_ATTRIBUTES, isExtensionName } from '@aepkit/envelope/internal';

import { hasText, JsonScanner } from './scan-json.js';

const QUOTE = 0x22;
const COMMA = 0x2c;
const ZERO = 0x30;
const COLON = 0x3a;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;
/** A longer integer could be rounded. */
const MAX_DIGITS = 15;
/** Stands in for a `data` that has been scanned, but not parsed. */
const UNPARSED = Object.freeze({});

const DATA = CORE_ATTRIBUTES.indexOf('data');
/** The first four bytes of `name":` tell the core attributes apart, and give their numbers. */
const NUMBERS = new Map(
  CORE_ATTRIBUTES.map((name, number) => [Buffer.from(`${name}":`).readInt32LE(), number]),
);

/** A longer member is decoded each time. */
const MAX_KEPT_BYTES = 256;

/**
 * The last string of each core attribute, with a copy of its bytes, from the name's opening quote
 * to the value's closing one. Most repeat from one Event to the next, even in another request, and
 * comparing bytes beats decoding them.
 */
const keptBytes = new DataView(new ArrayBuffer(CORE_ATTRIBUTES.length * MAX_KEPT_BYTES));
const keptLengths = new Int32Array(CORE_ATTRIBUTES.length);
const keptValues = CORE_ATTRIBUTES.map(() => '');

/**
 * Reads the members of Events from valid UTF-8, without checking AEP's rules. Like its
 * scanner, it only handles the easy case: strings without escapes, small counts and booleans.
 */
export class AttributeReader {
  /** The number of arrays and objects in the last Event. */
  containers = 0;
  readonly #bytes: Buffer;
  readonly #scanner: JsonScanner;
  #core: unknown[] = [];
  #extensions: Record<string, unknown> | undefined;
  /** What `#readValue` has found. */
  #value: unknown;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
    this.#scanner = new JsonScanner(bytes);
  }

  /** Returns undefined unless the range is exactly one object, and strict JSON. */
  read(start: number, end: number): object | undefined {
    const bytes = this.#bytes;
    const scanner = this.#scanner;
    if (bytes[start] !== OPEN_BRACE) return undefined;
    this.containers = 1;
    this.#core = new Array(CORE_ATTRIBUTES.length);
    this.#extensions = undefined;
    let at = start;
    do at = scanner.blanks(this.#readMember(scanner.blanks(at + 1)));
    while (at < end && bytes[at] === COMMA);
    if (at + 1 !== end || bytes[at] !== CLOSE_BRACE) return undefined;
    const attributes = toObject(this.#core);
    const extensions = this.#extensions as object | undefined;
    return extensions === undefined ? attributes : Object.assign(attributes, extensions);
  }

  /** Returns the position after the member, or the end of the buffer to give up. */
  #readMember(start: number): number {
    const bytes = this.#bytes;
    const scanner = this.#scanner;
    if (start + 5 > bytes.length) return bytes.length;
    const number = NUMBERS.get(scanner.view.getInt32(start + 1, true));
    const length = number === undefined ? 0 : this.#matchKept(number, start);
    if (number === undefined || length === 0) return this.#readNewMember(start, number);
    return this.#setCore(number, keptValues[number]) ? start + length : bytes.length;
  }

  /** @param number the core attribute that the name starts like */
  #readNewMember(start: number, number = -1): number {
    const bytes = this.#bytes;
    const scanner = this.#scanner;
    const nameEnd = scanner.plainString(start);
    const colon = scanner.blanks(nameEnd);
    if (bytes[colon] !== COLON) return bytes.length;
    const name = number < 0 ? '' : (CORE_ATTRIBUTES[number] ?? '');
    const isCore =
      number >= 0 && nameEnd - start === name.length + 2 && hasText(bytes, start + 1, name);
    const valueStart = scanner.blanks(colon + 1);
    const end =
      isCore && number === DATA ? this.#readData(valueStart) : this.#readValue(valueStart);
    if (end === bytes.length) return end;

    const value = this.#value;
    if (!isCore) {
      return this.#setExtension(bytes.toString('utf8', start + 1, nameEnd - 1), value)
        ? end
        : bytes.length;
    }
    if (typeof value === 'string') this.#keep(number, start, end, value);
    return this.#setCore(number, value) ? end : bytes.length;
  }

  /** Returns the length of an attribute's kept member if that's what comes next, or else 0. */
  #matchKept(number: number, start: number): number {
    const { view } = this.#scanner;
    const length = keptLengths[number] ?? 0;
    if (length === 0 || start + length > this.#bytes.length) return 0;
    const kept = number * MAX_KEPT_BYTES;
    // The end differs most often. Checking it first also covers what the loop leaves over.
    const last = length - 4;
    if (keptBytes.getInt32(kept + last, true) !== view.getInt32(start + last, true)) return 0;
    for (let at = 0; at < last; at += 4) {
      if (keptBytes.getInt32(kept + at, true) !== view.getInt32(start + at, true)) return 0;
    }
    return length;
  }

  #keep(number: number, start: number, end: number, value: string): void {
    const { view } = this.#scanner;
    const length = end - start;
    if (length > MAX_KEPT_BYTES) return;
    const kept = number * MAX_KEPT_BYTES;
    const last = length - 4;
    for (let at = 0; at < last; at += 4) {
      keptBytes.setInt32(kept + at, view.getInt32(start + at, true), true);
    }
    keptBytes.setInt32(kept + last, view.getInt32(start + last, true), true);
    keptLengths[number] = length;
    keptValues[number] = value;
  }

  #readData(start: number): number {
    if (this.#bytes[start] !== OPEN_BRACE) return this.#bytes.length;
    const end = this.#scanner.scan(start);
    this.containers += this.#scanner.containers;
    this.#value = UNPARSED;
    return end;
  }

  #readValue(start: number): number {
    const bytes = this.#bytes;
    if (bytes[start] === QUOTE) {
      const end = this.#scanner.plainString(start);
      if (end < bytes.length) this.#value = bytes.toString('utf8', start + 1, end - 1);
      return end;
    }
    const end = this.#scanner.scan(start);
    if (end - start > MAX_DIGITS) return bytes.length;
    this.#value = toCount(bytes, start, end) ?? toBoolean(bytes, start);
    return this.#value === undefined ? bytes.length : end;
  }

  /** Returns false for a duplicate. */
  #setCore(number: number, value: unknown): boolean {
    if (this.#core[number] !== undefined) return false;
    this.#core[number] = value;
    return true;
  }

  /** Returns false for a duplicate, and for a name like `__proto__`, which can't be assigned. */
  #setExtension(name: string, value: unknown): boolean {
    this.#extensions ??= {};
    if (!isExtensionName(name) || name in this.#extensions) return false;
    this.#extensions[name] = value;
    return true;
  }
}

function toCount(bytes: Buffer, start: number, end: number): number | undefined {
  let count = 0;
  for (let at = start; at < end; at += 1) {
    const digit = (bytes[at] ?? 0) - ZERO;
    if (digit < 0 || digit > 9) return undefined;
    count = 10 * count + digit;
  }
  return count;
}

function toBoolean(bytes: Buffer, start: number): boolean | undefined {
  if (hasText(bytes, start, 'true')) return true;
  return hasText(bytes, start, 'false') ? false : undefined;
}

/** In the order of `CORE_ATTRIBUTES`. One shape for all Events keeps their readers fast. */
function toObject(values: readonly unknown[]): object {
  return {
    aep: values[0],
    id: values[1],
    type: values[2],
    subject: values[3],
    time: values[4],
    source: values[5],
    agent: values[6],
    session: values[7],
    run: values[8],
    step: values[9],
    seq: values[10],
    epoch: values[11],
    cause: values[12],
    traceparent: values[13],
    severity: values[14],
    capture: values[15],
    data: values[16],
  };
}
