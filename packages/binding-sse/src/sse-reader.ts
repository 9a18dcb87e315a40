import { decodeUtf8 } from '@aepkit/envelope/helpers';
import { type BufferedLine, ignoreErrors, LineBuffer } from '@aepkit/utils';

type DamageCode = 'invalid-utf8' | 'too-large';

interface SseCallbacks {
  onComment(text: string): void;
  onRetry(ms: number): void;
  onMessage(data: string): void;
  /** Called instead of `onMessage` if the data is truncated or corrupt. */
  onDamage(code: DamageCode): void;
}

const CR = 13;
const LF = 10;

/**
 * Creates an incremental parser for one SSE response (HTML §9.2.6). A `data` line that's too long
 * or isn't UTF-8 is reported to `onDamage`, and the parser throws a RangeError if a multiline
 * message grows too large.
 */
export function sseReader(
  maxMessageBytes: number,
  callbacks: SseCallbacks,
): (chunk: Uint8Array) => void {
  const message = new MessageParser(maxMessageBytes, callbacks);
  const line = new LineBuffer(maxMessageBytes);
  let lastByte: number | undefined;

  const readLine = ({ bytes, size }: BufferedLine): void => {
    const isTooLong = size > maxMessageBytes;
    const text = isTooLong ? undefined : ignoreErrors(() => decodeUtf8(bytes));
    if (text !== undefined) message.addLine(text);
    // Only `data` lines contain Events, so damage to another line is not reported.
    else if (isDataLine(bytes)) message.damage ??= isTooLong ? 'too-large' : 'invalid-utf8';
    else message.addLine(isTooLong ? ':' : new TextDecoder().decode(bytes));
  };

  const readLines = (chunk: Uint8Array): void => {
    let start = 0;
    for (const [end, byte] of chunk.entries()) {
      const endsLine = byte === CR || (byte === LF && lastByte !== CR);
      if (endsLine) readLine(line.finish(chunk.subarray(start, end)));
      if (byte === CR || byte === LF) start = end + 1;
      lastByte = byte;
    }
    line.append(chunk.subarray(start));
  };

  return (chunk) => {
    const start = chunk.indexOf(LF) + 1;
    const end = chunk.lastIndexOf(LF) + 1;
    // The first line may have begun in an earlier chunk.
    readLines(chunk.subarray(0, start));
    // Fast path: complete lines are usually valid and short, so decode them all at once.
    const text =
      end - start > maxMessageBytes
        ? undefined
        : ignoreErrors(() => decodeUtf8(chunk.subarray(start, end)));
    for (const completeLine of text?.split(/\r\n?|\n/).slice(0, -1) ?? []) {
      message.addLine(completeLine);
    }
    readLines(chunk.subarray(text === undefined ? start : end));
  };
}

/** Assembles lines into messages. `event` and `id` are ignored, since the Event repeats both. */
class MessageParser {
  /** Set if a `data` line of the current message is lost. */
  damage: DamageCode | undefined;
  readonly #maxLength: number;
  readonly #callbacks: SseCallbacks;
  #data: string | undefined;
  #isFirstLine = true;

  constructor(maxLength: number, callbacks: SseCallbacks) {
    this.#maxLength = maxLength;
    this.#callbacks = callbacks;
  }

  addLine(text: string): void {
    const line = this.#isFirstLine ? text.replace(/^\ufeff/, '') : text;
    this.#isFirstLine = false;
    if (line === '') {
      this.#endMessage();
      return;
    }
    const colon = line.includes(':') ? line.indexOf(':') : line.length;
    const name = line.slice(0, colon);
    const value = line.slice(line[colon + 1] === ' ' ? colon + 2 : colon + 1);
    if (name === 'data') this.#addData(value);
    else if (name === '') this.#callbacks.onComment(value);
    else if (name === 'retry' && /^\d+$/.test(value)) this.#callbacks.onRetry(Number(value));
  }

  #addData(value: string): void {
    this.#data = this.#data === undefined ? value : `${this.#data}\n${value}`;
    if (this.#data.length > this.#maxLength) {
      throw new RangeError(
        `a message is larger than ${this.#maxLength} bytes. Raise maxMessageBytes`,
      );
    }
  }

  #endMessage(): void {
    if (this.damage !== undefined) this.#callbacks.onDamage(this.damage);
    else if (this.#data !== undefined) this.#callbacks.onMessage(this.#data);
    this.damage = undefined;
    this.#data = undefined;
  }
}

/** Whether a line starts with `data:`, after an optional byte-order mark. */
function isDataLine(line: Uint8Array): boolean {
  return /^(?:\u00ef\u00bb\u00bf)?data:/.test(String.fromCharCode(...line.subarray(0, 8)));
}
