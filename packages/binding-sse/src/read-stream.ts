import type { StreamMessage, StreamRequest, SubscribeRequest } from '@aepkit/binding';
import { assertOptions, ResponseError, toStreamRequest } from '@aepkit/binding/internal';
import { parseEvent, type StreamItem, type WithheldItem } from '@aepkit/envelope';
import { toEventItem } from '@aepkit/envelope/internal';
import {
  checkOptionNames,
  CodedError,
  isInstance,
  type OptionNames,
  resolveLimits,
  systemTimers,
  within,
} from '@aepkit/utils';
import { requestUrl } from '@aepkit/utils/http';

import { DEFAULT_MAX_MESSAGE_BYTES, openStream, type OpenStreamOptions } from './open-stream.js';

const LIMITS = { maxMessageBytes: DEFAULT_MAX_MESSAGE_BYTES, idleTimeoutMs: 45_000 };

/** What to ask for (AEP-0003 §3.3), and how. Set a limit to `Infinity` to disable it. */
export interface ReadStreamOptions
  extends OpenStreamOptions, SubscribeRequest, Pick<StreamRequest, 'live'> {
  /**
   * How long the endpoint may stay silent, in milliseconds. Heartbeats may be 30 seconds apart
   * (AEP-0003 §3.3).
   * @defaultValue 45_000
   */
  readonly idleTimeoutMs?: number | undefined;
}

const OPTIONS: OptionNames<ReadStreamOptions> = {
  token: true,
  headers: true,
  signal: true,
  fetch: true,
  filter: true,
  from: true,
  capture: true,
  live: true,
  ...LIMITS,
};

type ReadItem = StreamItem | WithheldItem;

/**
 * Thrown by {@link readStream} if a stream breaks off. Resume from the last position that you got.
 *
 * - `cut`: the connection broke, or ended partway through a replay.
 * - `silent`: nothing arrived for `idleTimeoutMs`.
 * - `too-large`, `invalid-utf8`: a message couldn't be read.
 * - Any other code is the endpoint's reason, such as `shutting-down` or `slow-consumer`.
 */
export class StreamError extends CodedError<string> {
  override readonly name = 'StreamError';
}

/**
 * Reads one event stream (AEP-0003 §3.3), as fast as your loop does. It yields Events, gap markers,
 * and `withheld` if the endpoint removes text because you have no token. It ends with the stream,
 * or when `signal` aborts. To reconnect and resume, use `@aepkit/client`.
 *
 * @param url the full URL of the route, such as `https://example.com/stream`
 * @throws {@link ResponseError} if the endpoint refuses
 * @throws {@link StreamError} if the stream breaks off
 * @throws TypeError if the URL or an option is invalid
 * @throws EnvelopeError if an Event is invalid
 * @throws the error of `fetch` if there is no response
 * @example
 * ```ts
 * for await (const item of readStream('http://127.0.0.1:8787/stream', { from: 'all' })) {
 *   if (item.type === 'event') console.log(item.event.type);
 * }
 * ```
 */
export async function* readStream(
  url: string | URL,
  options: ReadStreamOptions = {},
): AsyncGenerator<ReadItem, void, void> {
  assertOptions("readStream(url, { from: 'all' })", options);
  checkOptionNames('readStream', options, OPTIONS);
  const target = requestUrl(url, options);
  const { live } = options;
  const { idleTimeoutMs } = resolveLimits(options, LIMITS);
  const request = { ...toStreamRequest(options), live };
  const done = new AbortController();
  const signal = options.signal ? AbortSignal.any([done.signal, options.signal]) : done.signal;

  async function inTime<T extends object>(promise: Promise<T>): Promise<T> {
    const result = await within(systemTimers, idleTimeoutMs, promise);
    if (result !== undefined) return result;
    throw new StreamError('silent', `the endpoint sent nothing for ${idleTimeoutMs} ms`);
  }

  try {
    const response = await inTime(openStream(target, request, { ...options, signal }));
    if (!('messages' in response)) throw new ResponseError(response);
    const reads = response.messages[Symbol.asyncIterator]();
    const next = () => inTime(reads.next().catch(throwStreamError));
    for (let read = await next(); !read.done; read = await next()) {
      for (const message of read.value) {
        signal.throwIfAborted();
        if (message.type === 'closing' && message.reason === 'replay-complete') return;
        const item = toItem(message);
        if (item !== undefined) yield item;
      }
    }
    if (live === false) throw new StreamError('cut', 'the stream ended before its replay did');
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    done.abort();
  }
}

function throwStreamError(cause: unknown): never {
  if (isInstance(cause, RangeError)) throw new StreamError('too-large', cause.message);
  throw new StreamError('cut', 'the stream broke off', { cause });
}

function toItem(message: StreamMessage): ReadItem | undefined {
  switch (message.type) {
    case 'event':
      // The reader has already limited the size.
      return toEventItem(parseEvent(message.json, { maxBytes: Infinity }));
    case 'exhausted':
    case 'withheld':
      return message;
    case 'invalid':
      throw new StreamError(message.code, message.detail);
    case 'closing':
      throw new StreamError(message.reason, `the endpoint ended the stream: ${message.reason}`);
    default:
      return undefined;
  }
}
