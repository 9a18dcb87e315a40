import {
  AEP_VERSION,
  type AepEvent,
  isWireEvent,
  type WireEvent,
  wireEvent,
} from '@aepkit/envelope';
import {
  defined,
  delay,
  ignoreErrors,
  isCount,
  resolveLimits,
  systemTimers,
  utf8Length,
  withDeadline,
  within,
} from '@aepkit/utils';
import { backoffMs, type FetchLike, parseRetryAfter, responseObject } from '@aepkit/utils/http';

import type { ClientOptions, Sendable, SendOptions } from '../client.js';
import {
  abortedError,
  ClientError,
  type ClientErrorCode,
  describeStatus,
  toErrorCode,
} from '../errors.js';
import { routeUrl } from '../route-url.js';
import { requestHeaders } from './request-headers.js';

/** Default limits of {@link HttpSender}. */
const LIMITS = {
  /** Maximum number of Events in one request. Default: 1,000. */
  maxBatchEvents: 1_000,
  /** Maximum size of a request in bytes. A larger single Event is sent alone. Default: 4 MiB. */
  maxBatchBytes: 4_194_304,
  /** Maximum size of waiting Events in bytes. Default: 64 MiB. */
  maxQueuedBytes: 67_108_864,
  /** Maximum number of requests for one batch. Default: 8. */
  maxAttempts: 8,
  /** Maximum time for one batch, in milliseconds. Default: 60 s. */
  maxRetryMs: 60_000,
  /** Time for one request, in milliseconds. Default: 30 s. */
  requestTimeoutMs: 30_000,
  /**
   * Maximum delay before the second attempt, in milliseconds. It doubles each time. Default: 200
   * ms.
   */
  minBackoffMs: 200,
  /**
   * Maximum delay before an attempt, in milliseconds. `Retry-After` is added to it. Default: 10 s.
   */
  maxBackoffMs: 10_000,
};

/** A failed attempt that will be repeated. */
export interface HttpRetry {
  /** Number of attempts so far. */
  readonly attempt: number;
  /** Status of the response, if there was one. */
  readonly status?: number;
  /** Delay before the next attempt, in milliseconds. */
  readonly delayMs: number;
}

/** Options for sending. */
export interface SenderOptions extends Partial<Readonly<typeof LIMITS>> {
  /** Default: the global `fetch`. */
  readonly fetch?: FetchLike;
  /** Called before each repeated attempt. For counters. Errors that it throws are ignored. */
  readonly onRetry?: (retry: HttpRetry) => void;
}

/** Options of {@link HttpSender}. `url` is the base URL. */
export type HttpSenderOptions = SenderOptions & ClientOptions & { readonly url: string | URL };

/** {@link HttpSenderOptions} with all defaults. */
type SenderSettings = HttpSenderOptions & typeof LIMITS & { readonly url: string };

/** Result of `send`. Every Event was accepted. */
export interface Receipt {
  /** Number of accepted Events: all of them. */
  readonly accepted: number;
  /** Number of requests, including repeated ones. */
  readonly requests: number;
}

/**
 * Sends Events by POST (AEP-0003 §3.2), one request at a time, in the order of the calls.
 *
 * If there is no response, or its status is 408, 429 or 5xx, the same bytes are sent again, with
 * the same ids. Endpoints and consumers drop duplicates. Every other error is final. A batch that
 * is too large (413) is split in two.
 */
export class HttpSender {
  readonly #settings: SenderSettings;
  /** Resolves when all earlier calls of `send` have ended. */
  #tail: Promise<unknown> = Promise.resolve();
  #queuedBytes = 0;
  readonly #headers: Record<string, string>;

  /**
   * Throws RangeError or TypeError for invalid options. The message never contains URL or token.
   */
  constructor(options: HttpSenderOptions) {
    this.#settings = {
      ...options,
      ...resolveLimits(options, LIMITS),
      url: routeUrl(options.url, 'events', options.endpoints).href,
    };
    this.#headers = requestHeaders(options);
  }

  /** Size of Events that are waiting or in flight, in bytes. */
  get queuedBytes(): number {
    return this.#queuedBytes;
  }

  /**
   * Sends one or several Events. The text of a `WireEvent` is sent unchanged. Other Events are
   * validated and serialised first.
   *
   * Throws {@link ClientError}. Its `accepted` is the number of Events that were accepted before
   * the error. Later Events were not sent. Throws `EnvelopeError` for an invalid Event, and sends
   * nothing. After an error, later calls continue.
   */
  async send(events: Sendable, { signal }: SendOptions = {}): Promise<Receipt> {
    const { maxQueuedBytes, maxBatchEvents, maxBatchBytes } = this.#settings;
    const lines = [events].flat().map(encodeEvent);
    const bytes = lines.reduce((sum, line) => sum + utf8Length(line), 0);
    if (this.#queuedBytes + bytes > maxQueuedBytes) {
      throw new ClientError(
        'queue-full',
        `more than ${maxQueuedBytes} bytes are waiting. Wait for earlier calls, or raise maxQueuedBytes`,
      );
    }

    this.#queuedBytes += bytes;
    const batches = splitBatches(lines, { maxEvents: maxBatchEvents, maxBytes: maxBatchBytes });
    // An aborted call settles immediately, but later calls still wait for earlier ones.
    const earlierCalls = within(systemTimers, Infinity, this.#tail, signal);
    const sending = earlierCalls.then(() => this.#sendBatches(batches, signal));
    this.#tail = Promise.allSettled([this.#tail, sending]).then(() => undefined);
    try {
      return { accepted: lines.length, requests: await sending };
    } finally {
      this.#queuedBytes -= bytes;
    }
  }

  /** Returns the number of requests. */
  async #sendBatches(
    batches: readonly OutgoingBatch[],
    signal: AbortSignal | undefined,
  ): Promise<number> {
    let requests = 0;
    for (const batch of batches) requests += await this.#sendBatch(batch, signal);
    return requests;
  }

  async #sendBatch(batch: OutgoingBatch, signal: AbortSignal | undefined): Promise<number> {
    const { minBackoffMs, maxBackoffMs, maxAttempts, maxRetryMs, requestTimeoutMs, onRetry } =
      this.#settings;
    const backoff = { minMs: minBackoffMs, maxMs: maxBackoffMs };
    const isAborted = (): boolean => signal?.aborted === true;
    const startedAt = Date.now();
    let attempt = 0;
    while (!isAborted()) {
      attempt += 1;
      const error = await withDeadline(systemTimers, requestTimeoutMs, signal, (deadline) =>
        this.#post(batch, attempt, deadline),
      );
      if (error === undefined) return attempt;
      if (error.status === 413 && batch.lines.length > 1) {
        return attempt + (await this.#sendBatches(halve(batch), signal));
      }
      if (isAborted()) break;

      const delayMs = (error.retryAfterMs ?? 0) + backoffMs(attempt - 1, backoff);
      const hasTime = Date.now() - startedAt + delayMs <= maxRetryMs;
      if (!TEMPORARY.has(error.code) || attempt >= maxAttempts || !hasTime) throw error;
      ignoreErrors(() => onRetry?.(defined({ attempt, delayMs, status: error.status })));
      await delay(systemTimers, delayMs, signal);
    }
    throw abortedError(signal, { accepted: batch.offset, attempts: attempt });
  }

  /** Sends one request, and returns its error. */
  async #post(
    batch: OutgoingBatch,
    attempts: number,
    signal: AbortSignal,
  ): Promise<ClientError | undefined> {
    const { fetch = globalThis.fetch, url } = this.#settings;
    const isSingle = batch.lines.length === 1;
    const body = batch.lines.join('\n') + (isSingle ? '' : '\n');
    const headers = {
      ...this.#headers,
      'content-type': isSingle ? 'application/json' : 'application/x-ndjson',
      'aep-version': AEP_VERSION,
    };
    try {
      // A redirected POST becomes a GET, and its 200 would look like success.
      const response = await fetch(url, {
        method: 'POST',
        headers,
        body,
        signal,
        redirect: 'manual',
        credentials: 'omit',
      });
      return await this.#readResponse(response, batch, attempts);
    } catch (cause) {
      return new ClientError(
        'network',
        'the endpoint did not answer. Check its URL, and that it runs',
        {
          accepted: batch.offset,
          attempts,
          cause,
        },
      );
    }
  }

  async #readResponse(
    response: Response,
    { lines, offset }: OutgoingBatch,
    attempts: number,
  ): Promise<ClientError | undefined> {
    const { token } = this.#settings;
    const { status } = response;
    // Read the body of a 202 as well, so that the connection can be reused.
    const body = await responseObject(response);
    if (status === 202) return undefined;

    const reason = safeText(body.error, token);
    const detail = safeText(body.detail, token);
    const problem = [reason, detail].filter((text) => text !== undefined).join(': ');
    // If the request had only one Event, that one is invalid.
    const onlyEvent = lines.length === 1 && (status === 400 || status === 413) ? offset : undefined;
    const index = isCount(body.index) ? offset + body.index : onlyEvent;
    const versions = Array.isArray(body.versions)
      ? body.versions.filter((version) => typeof version === 'string')
      : undefined;
    const retryAfterMs = parseRetryAfter(response.headers.get('retry-after'));
    const message = describeStatus(status, problem);
    return new ClientError(toErrorCode(status), message, {
      status,
      accepted: offset,
      attempts,
      reason,
      detail,
      index,
      versions,
      retryAfterMs,
    });
  }
}

/** Returns a short form of a string from the endpoint, without the token. */
function safeText(value: unknown, token: string | undefined): string | undefined {
  if (typeof value !== 'string') return undefined;
  return (token === undefined ? value : value.replaceAll(token, '[token]')).slice(0, 1_000);
}

/** Errors after which a request is sent again. */
const TEMPORARY: ReadonlySet<ClientErrorCode> = new Set(['network', 'overloaded', 'unavailable']);

/** Events of one request. A repeated request sends the same bytes. */
interface OutgoingBatch {
  readonly lines: readonly string[];
  /** Place of the first Event in the call of `send`. */
  readonly offset: number;
}

/**
 * Returns the text of an Event, or serialises one that was built in code. Throws `EnvelopeError`
 * for an invalid Event.
 */
export function encodeEvent(event: WireEvent | AepEvent): string {
  return (isWireEvent(event) ? event : wireEvent(event)).json;
}

function halve({ lines, offset }: OutgoingBatch): OutgoingBatch[] {
  const middle = Math.ceil(lines.length / 2);
  return [
    { lines: lines.slice(0, middle), offset },
    { lines: lines.slice(middle), offset: offset + middle },
  ];
}

/**
 * Splits Events by number and size, in order. A line that is larger than a batch is sent alone. The
 * endpoint decides whether it is too large.
 */
export function splitBatches(
  lines: readonly string[],
  { maxEvents, maxBytes }: { readonly maxEvents: number; readonly maxBytes: number },
): OutgoingBatch[] {
  const batches: { lines: string[]; offset: number; bytes: number }[] = [];
  for (const [index, line] of lines.entries()) {
    const bytes = utf8Length(line) + 1;
    const last = batches.at(-1);
    if (last === undefined || last.lines.length >= maxEvents || last.bytes + bytes > maxBytes) {
      batches.push({ lines: [line], offset: index, bytes });
    } else {
      last.lines.push(line);
      last.bytes += bytes;
    }
  }
  return batches;
}
