import { decodeUtf8 } from '@aepkit/envelope';
import { type BufferedLine, ignoreErrors, LineBuffer } from '@aepkit/utils';
import { createParser, type ParserCallbacks } from 'eventsource-parser';

type Damage = 'invalid-utf8' | 'too-large';

/** Callbacks for the parts of an event stream. */
interface SseCallbacks extends Pick<ParserCallbacks, 'onComment' | 'onRetry'> {
  onMessage(data: string): void;
  /** The data of a message was cut or changed, so it must not be used. */
  onDamage(code: Damage): void;
}

const CR = 13;
const LF = 10;

/**
 * Returns a function that parses the bytes of one response, cut anywhere. A `data` line that is too
 * long is reported to `onDamage`. If only the sum of the lines of a message is too large, the
 * function throws `RangeError`. `eventsource-parser` gets only checked lines, because it would
 * accept invalid UTF-8 and lines of any length.
 */
export function sseReader(
  maxMessageBytes: number,
  callbacks: SseCallbacks,
): (chunk: Uint8Array) => void {
  const line = new LineBuffer(maxMessageBytes);
  let damage: Damage | undefined;
  const parser = createParser({
    ...callbacks,
    maxBufferSize: maxMessageBytes,
    onEvent({ data }) {
      if (damage === undefined) callbacks.onMessage(data);
      else callbacks.onDamage(damage);
      damage = undefined;
    },
    onError({ type }) {
      if (type === 'max-buffer-size-exceeded') {
        throw new RangeError(
          `a message is larger than ${maxMessageBytes} bytes. Raise maxMessageBytes`,
        );
      }
    },
  });

  const decode = ({ bytes, size }: BufferedLine): string => {
    const isTooLong = size > maxMessageBytes;
    const text = isTooLong ? undefined : ignoreErrors(() => decodeUtf8(bytes));
    if (text !== undefined) return text;
    // Only `data` lines contain Events, so damage to another line is not reported. If it is too
    // long, it becomes an empty comment.
    if (!isData(bytes)) return isTooLong ? ':' : new TextDecoder().decode(bytes);
    damage ??= isTooLong ? 'too-large' : 'invalid-utf8';
    // Pass empty data, so that the loss is reported at the end of the message.
    return 'data';
  };

  const feedLines = (chunk: Uint8Array): void => {
    let start = 0;
    for (let end = 0; end < chunk.length; end += 1) {
      if (chunk[end] !== LF && chunk[end] !== CR) continue;
      const text = decode(line.finish(chunk.subarray(start, end)));
      parser.feed(text + (chunk[end] === LF ? '\n' : '\r'));
      start = end + 1;
    }
    line.append(chunk.subarray(start));
  };

  return (chunk) => {
    const start = chunk.indexOf(LF) + 1;
    const end = chunk.lastIndexOf(LF) + 1;
    // The first line may have begun in an earlier chunk.
    feedLines(chunk.subarray(0, start));
    // Usually the complete lines of a chunk are valid and short. Decoding them together is faster.
    const text =
      end - start > maxMessageBytes
        ? undefined
        : ignoreErrors(() => decodeUtf8(chunk.subarray(start, end)));
    if (text) parser.feed(text);
    feedLines(chunk.subarray(text === undefined ? start : end));
  };
}

/** Whether a line starts with `data:`, after an optional byte-order mark. */
function isData(line: Uint8Array): boolean {
  return /^(?:\u00ef\u00bb\u00bf)?data:/.test(String.fromCharCode(...line.subarray(0, 8)));
}
