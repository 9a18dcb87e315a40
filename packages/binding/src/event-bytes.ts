import { isUtf8 } from 'node:buffer';

import { type AepEvent, isCommand, parseEvent, type WireEvent } from '@aepkit/envelope';
import { DEFAULT_MAX_BYTES, type EncodedText, seal, SealedEvent } from '@aepkit/envelope/internal';
import { CONTAINER_WEIGHT, ignoreErrors } from '@aepkit/utils';

import { hasText, JsonScanner } from './scan-json.js';

const LF = 0x0a;
const CR = 0x0d;
const SPACE = 0x20;
const OPEN_BRACE = 0x7b;
const CLOSE_BRACE = 0x7d;
const DATA_NAME = '"data":';

/**
 * Reads the Events in a buffer, and leaves their text in it. So nobody may change it afterward.
 */
export class EventBytes {
  readonly #bytes: Buffer;
  readonly #isUtf8: boolean;
  readonly #scanner: JsonScanner;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
    this.#isUtf8 = isUtf8(bytes);
    this.#scanner = new JsonScanner(bytes);
  }

  /**
   * Has the same result and errors as `parseEvent`, but no size limit, and seals the Event. The
   * range must not split a character.
   */
  parse(start: number, end: number): WireEvent {
    const proven = this.prove(start, end);
    if (proven !== undefined) return proven;
    // `parseEvent` is faster without options, and given bytes, it reports invalid UTF-8.
    const options = end - start > DEFAULT_MAX_BYTES ? { maxBytes: Infinity } : undefined;
    const bytes = this.#bytes;
    const input = this.#isUtf8 ? bytes.toString('utf8', start, end) : bytes.subarray(start, end);
    return seal(parseEvent(input, options));
  }

  /**
   * Returns an Event without having decoded its `data`, or undefined if that isn't easy. The scanner
   * checks `data`, and `parseEvent` checks the line with `{}` in its place.
   */
  prove(start: number, lineEnd: number): WireEvent | undefined {
    const bytes = this.#bytes;
    // A longer line could have too many values.
    if (!this.#isUtf8 || lineEnd - start > DEFAULT_MAX_BYTES) return undefined;
    let end = lineEnd;
    while (end > start && (bytes[end - 1] === LF || bytes[end - 1] === CR)) end -= 1;
    const dataStart = this.#findData(start, end);
    if (dataStart === undefined) return undefined;
    const dataEnd = this.#scanner.scan(dataStart);
    if (dataEnd >= end) return undefined;

    const isLast = dataEnd + 1 === end && bytes[dataEnd] === CLOSE_BRACE;
    const rest = isLast ? '}' : bytes.toString('utf8', dataEnd, end);
    const attributes = parseAttributes(`${bytes.toString('utf8', start, dataStart)}{}${rest}`);
    if (attributes === undefined) return undefined;
    const text = new Slice(bytes, start, end, this.#scanner.containers + 1);
    return new SealedEvent(attributes, text, false);
  }

  /**
   * In a valid Event, `":` ends a name if a letter precedes it, and no member but `data` holds an
   * object. So if the rest is valid, an Event's second brace opens its `data` if it follows that name.
   */
  #findData(start: number, end: number): number | undefined {
    const bytes = this.#bytes;
    const brace = bytes.indexOf(OPEN_BRACE, start + 1);
    const name = brace - DATA_NAME.length - (bytes[brace - 1] === SPACE ? 1 : 0);
    return name > start && brace < end && hasText(bytes, name, DATA_NAME) ? brace : undefined;
  }
}

function parseAttributes(text: string): AepEvent | undefined {
  const wire = ignoreErrors(() => parseEvent(text));
  // `json` differs if there's whitespace to remove, and a command also has to keep what's removed.
  return wire?.json === text && !isCommand(wire.event.type) ? wire.event : undefined;
}

class Slice implements EncodedText {
  readonly length: number;
  readonly weight: number;
  #bytes: Buffer;
  #start: number;

  constructor(bytes: Buffer, start: number, end: number, containers: number) {
    this.length = end - start;
    this.weight = Math.max(this.length, containers * CONTAINER_WEIGHT);
    this.#bytes = bytes;
    this.#start = start;
  }

  toString(): string {
    return this.#bytes.toString('utf8', this.#start, this.#start + this.length);
  }

  copyTo(target: Uint8Array, offset: number): number {
    return this.#bytes.copy(target, offset, this.#start, this.#start + this.length);
  }

  detach(): void {
    if (this.#bytes.buffer.byteLength === this.length) return;
    // A buffer from Node's pool would keep its neighbors in memory.
    const own = Buffer.allocUnsafeSlow(this.length);
    this.copyTo(own, 0);
    this.#bytes = own;
    this.#start = 0;
  }
}
