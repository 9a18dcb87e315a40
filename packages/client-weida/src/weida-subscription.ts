import {
  describeNetworkError,
  type OpenedStream,
  type ResumeRequest,
  type StreamLimits,
  type StreamOptions,
  StreamSubscription,
  toStreamFailure,
} from '@aepkit/client/resume';
import type { Position } from '@aepkit/envelope';
import { decodeUtf8 } from '@aepkit/envelope/helpers';
import { isCursor } from '@aepkit/envelope/wire';
import {
  type BufferedLine,
  elementsOf,
  ignoreErrors,
  isCount,
  isObject,
  LineBuffer,
  tryParseJson,
  utf8Length,
} from '@aepkit/utils';

import { dial, readReply, type Target, toFatalError } from './dial.js';

const LF = 0x0a;
const MAX_REASON_LENGTH = 100;
/** The largest `/stream` request that aepkit endpoints accept. */
const MAX_REQUEST_BYTES = 1_048_576;

/**
 * Reads from `/stream`. After a reconnect, it either resumes where it left off or reports a gap.
 */
export class WeidaSubscription extends StreamSubscription {
  readonly #target: Target;
  readonly #options: StreamOptions;

  constructor(target: Target, options: StreamOptions & StreamLimits) {
    super(options);
    this.#target = target;
    this.#options = options;
    this.start();
  }

  protected fit(positions: readonly Position[]): number {
    let bytes = utf8Length(this.#encodeRequest({ resume: 'positions', positions: [] }));
    const overflowIndex = positions.findIndex((position) => {
      bytes += utf8Length(JSON.stringify(position)) + 1;
      return bytes > MAX_REQUEST_BYTES;
    });
    return overflowIndex < 0 ? positions.length : overflowIndex;
  }

  /**
   * Each stream gets its own connection. Streams on one QUIC connection share its window, so a few
   * slow readers would stall all the others.
   */
  protected async open(request: ResumeRequest, signal: AbortSignal): Promise<OpenedStream> {
    const peer = dial(this.#target);
    signal.addEventListener('abort', () => void peer.drain(0));
    try {
      const options = { signal, timeoutMs: Infinity, contentType: 'application/json' };
      const reply = await peer.request('/stream', this.#encodeRequest(request), options);
      if (reply.header.contentType !== 'application/x-ndjson') {
        return toStreamFailure(await readReply(reply));
      }
      const chunks = reply[Symbol.asyncIterator]();
      return { type: 'stream', read: () => chunks.next() };
    } catch (error) {
      const fatal = toFatalError(error, this.#target);
      if (fatal !== undefined) return { type: 'rejected', code: fatal.code, detail: fatal.message };
      return {
        type: 'closed',
        reason: 'no-response',
        detail: describeNetworkError(error),
      };
    }
  }

  protected createParser(maxMessageBytes: number): (chunk: Uint8Array) => void {
    const buffer = new LineBuffer(maxMessageBytes);
    return (chunk) => {
      let start = 0;
      for (let end = chunk.indexOf(LF); end >= 0; end = chunk.indexOf(LF, start)) {
        this.#readLine(buffer.finish(chunk.subarray(start, end)), maxMessageBytes);
        start = end + 1;
      }
      buffer.append(chunk.subarray(start));
    };
  }

  /** Splices in the filter's original text, so that large numbers stay exact. */
  #encodeRequest({ resume, positions }: Omit<ResumeRequest, 'unlisted'>): string {
    const { capture, live = true } = this.#options;
    const from = { live: undefined, all: 'all', positions }[resume];
    const json = JSON.stringify({ capture, from, live, cursor: this.cursor });
    return this.filter === undefined ? json : `{"filter":${this.filter},${json.slice(1)}`;
  }

  #readLine({ bytes, size }: BufferedLine, maxBytes: number): void {
    const text = size > maxBytes ? undefined : ignoreErrors(() => decodeUtf8(bytes));
    if (text === undefined) {
      const code = size > maxBytes ? 'too-large' : 'invalid-utf8';
      const problem = size > maxBytes ? `exceeds ${maxBytes} bytes` : 'is not valid UTF-8';
      this.push({ type: 'invalid', code, detail: `the line ${problem}` });
    } else if (text.startsWith('[')) {
      this.#readNotice(elementsOf(tryParseJson(text)));
    } else {
      this.receiveText(text);
    }
  }

  /** A later version may add notices, so an unknown one is ignored. */
  #readNotice([name, value]: readonly unknown[]): void {
    if (name === 'ping') this.receivePing();
    if (name === 'cursor' && isCursor(value)) this.receiveCursor(value);
    if (name === 'withheld') this.push({ type: 'withheld' });
    if (name === 'closing' && typeof value === 'string') {
      this.receiveClosing(value.slice(0, MAX_REASON_LENGTH));
    }
    if (name !== 'exhausted' || !isObject(value)) return;
    const { session, epoch, seq } = value;
    if (typeof session === 'string' && isCount(epoch) && isCount(seq)) {
      this.receiveGapMarker({ session, epoch, seq });
    }
  }
}
