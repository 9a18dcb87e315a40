// Options of the SSE client, and the HTTP request that opens one stream.
import { after, defined, resolveLimits, systemTimers } from '@aepkit/utils';
import {
  type FetchLike,
  isTemporaryStatus,
  parseRetryAfter,
  responseObject,
} from '@aepkit/utils/http';

import type { ClientOptions } from '../client.js';
import { describeStatus, toErrorCode } from '../errors.js';
import type { Closed, Rejected, ResumeItem } from '../resume/items.js';
import type { ResumeRequest } from '../resume/resume-plan.js';
import type { SubscribeOptions } from '../resume/subscription.js';
import { routeUrl } from '../route-url.js';
import { requestHeaders } from './request-headers.js';

/**
 * Reason for the end of a stream.
 *
 * - `ended`: the endpoint ended it. `detail` has its last comment, for example `slow-consumer` or
 *   `shutting-down`.
 * - `cut`: the connection broke.
 * - `no-response`: there was no connection, or no response in time.
 * - `silent`: there was no data for `idleTimeoutMs`.
 * - `unavailable`: 408, 425, 429 or 5xx.
 * - `protocol`: the data is not a valid event stream, for example a message whose lines never end.
 * - `complete`: a request with `live: false` got its whole replay. The subscription has ended.
 * - `no-content`: 204. The endpoint wants no further requests. The subscription has ended.
 */
export type ClosedReason =
  | 'ended'
  | 'cut'
  | 'no-response'
  | 'silent'
  | 'unavailable'
  | 'protocol'
  | 'complete'
  | 'no-content';

/** Item of an {@link SseSubscription}. */
export type SseItem = ResumeItem<ClosedReason>;

/** Default limits of a stream. */
const LIMITS = {
  /**
   * Time without data until the client reconnects, in milliseconds. Default: 45 s, three heartbeats
   * of our endpoints.
   */
  idleTimeoutMs: 45_000,
  /** Time for a response, in milliseconds. Default: 15 s. */
  connectTimeoutMs: 15_000,
  /** Maximum size of an SSE message in bytes. Default: 4 MiB. */
  maxMessageBytes: 4_194_304,
  /** Maximum length of the URL in characters. Default: 7,500, because nginx accepts 8 KB. */
  maxUrlChars: 7_500,
};

/** Limits of a stream. */
export type StreamLimits = Partial<Readonly<typeof LIMITS>>;

/** Options of {@link SseSubscription}: those of the client and those of its `subscribe`. */
export interface SseSubscriptionOptions extends SubscribeOptions, ClientOptions, StreamLimits {
  /** The base URL. */
  readonly url: string | URL;
  readonly live?: boolean;
  readonly fetch?: FetchLike;
}

/** Fills in the defaults. Throws `RangeError` or `TypeError` for invalid options. */
export function resolveStreamOptions(options: SseSubscriptionOptions): StreamSettings {
  const url = routeUrl(options.url, 'stream', options.endpoints);
  for (const name of ['filter', 'capture', 'from', 'live']) {
    if (url.searchParams.has(name)) {
      throw new TypeError(`url must not contain the parameter ${name}. Use the option instead`);
    }
  }
  const headers = { ...requestHeaders(options), accept: 'text/event-stream' };
  return {
    ...options,
    ...resolveLimits(options, LIMITS),
    url: url.href,
    headers,
    live: options.live ?? true,
  };
}

/** {@link SseSubscriptionOptions} with defaults. */
export type StreamSettings = SseSubscriptionOptions &
  typeof LIMITS &
  Required<Pick<SseSubscriptionOptions, 'headers' | 'live'>> & { readonly url: string };

/** Returns the URL that requests a stream from these positions. `filter` is JSON text. */
export function streamUrl(
  { url, capture, live }: StreamSettings,
  filter: string | undefined,
  { resume, positions }: Omit<ResumeRequest, 'unlisted'>,
): string {
  const from = { live: undefined, all: 'all', positions: JSON.stringify(positions) }[resume];
  const parameters = Object.entries(
    defined({ filter, capture, live: live ? undefined : '0', from }),
  );
  const query = parameters.map(([name, value]) => `${name}=${encodeURIComponent(value)}`).join('&');
  if (query === '') return url;
  return url.includes('?') ? `${url}&${query}` : `${url}?${query}`;
}

/** The end of an attempt, with the `Retry-After` of the endpoint in milliseconds. */
export type Ending = Closed<ClosedReason> & { readonly retryAfterMs?: number | undefined };

/** Result of one request. */
type OpenResult =
  { readonly type: 'stream'; readonly body: ReadableStream<Uint8Array> } | Rejected | Ending;

/** Sends one request. Never rejects. `abort` ends it, and the stream that it opened. */
export async function openStream(
  settings: StreamSettings,
  url: string,
  abort: AbortController,
): Promise<OpenResult> {
  const { fetch = globalThis.fetch, headers, connectTimeoutMs } = settings;
  const cancel = after(systemTimers, connectTimeoutMs, () => abort.abort());
  try {
    const response = await fetch(url, { headers, cache: 'no-store', signal: abort.signal });
    return await readResponse(response);
  } catch (thrown) {
    // Do not pass on the message, because it can contain the URL, and the caller may have put a
    // secret into its query.
    const code = (thrown as { cause?: { code?: unknown } } | undefined)?.cause?.code;
    return {
      type: 'closed',
      reason: 'no-response',
      detail: abort.signal.aborted ? 'no answer in time' : (shorten(code) ?? 'no connection'),
    };
  } finally {
    cancel();
  }
}

async function readResponse(response: Response): Promise<OpenResult> {
  const { status, headers, body } = response;
  if (status === 204) return { type: 'closed', reason: 'no-content' };
  if (isTemporaryStatus(status)) {
    return {
      type: 'closed',
      reason: 'unavailable',
      status,
      retryAfterMs: parseRetryAfter(headers.get('retry-after')),
    };
  }
  if (status !== 200) {
    const { error, detail } = await responseObject(response);
    const isWrongPath = toErrorCode(status) === 'not-found';
    return {
      type: 'rejected',
      status,
      code: shorten(error) ?? 'rejected',
      detail: (isWrongPath ? undefined : shorten(detail)) ?? describeStatus(status),
    };
  }
  if (body !== null && /^text\/event-stream\s*(?:;|$)/i.test(headers.get('content-type') ?? '')) {
    return { type: 'stream', body };
  }
  return {
    type: 'rejected',
    status,
    code: 'not-an-event-stream',
    detail: 'the response is not a text/event-stream. Use the base URL of the endpoint',
  };
}

/** Limits a string that the endpoint has chosen. Returns undefined for other values. */
function shorten(value: unknown): string | undefined {
  return typeof value === 'string' ? value.slice(0, 1_000) : undefined;
}
