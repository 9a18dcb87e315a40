import {
  type Caller,
  CURSOR,
  type Interest,
  REDELIVERIES,
  type RequestInfo,
  requestInfo,
  RouteError,
  type Source,
  type SourceOptions,
  subscribeToSource,
  toRejection,
  toStreamError,
} from '@aepkit/binding';
import { checkInteger, defined } from '@aepkit/utils';
import { queryParameters } from '@aepkit/utils/http';

import { acceptsEventStream } from './accept.js';
import { END_MARKER_COMMENT } from './format.js';
import { readLastEventId } from './last-event-id.js';
import type { NodeResponse } from './response-writer.js';
import { SseSink } from './sse-sink.js';

const DEFAULT_HEARTBEAT_MS = 5_000;
const MAX_HEARTBEAT_MS = 30_000;
const MAX_QUERY_CHARS = 65_536;

/** Parameters of `GET /stream` (AEP-0003 §3.3). */
const PARAMETERS = ['filter', 'capture', 'from', 'live', 'access_token', CURSOR, REDELIVERIES];

type StreamParameters = Readonly<Record<string, string>>;

export const STREAM_HEADERS: Readonly<Record<string, string>> = {
  'Content-Type': 'text/event-stream',
  'Cache-Control': 'no-cache, no-transform',
  'X-Accel-Buffering': 'no',
  'X-Content-Type-Options': 'nosniff',
};

export interface HeartbeatOptions {
  /**
   * Idle time before a `: ping` is sent, in milliseconds: at most 30,000 (AEP-0003 §3.3), or
   * `Infinity` to disable pings. Bun closes streams that are idle for 10 seconds.
   * @defaultValue 5_000
   */
  readonly heartbeatMs?: number | undefined;
}

export type StreamOptions = HeartbeatOptions & SourceOptions;

/**
 * Answers one `GET` with a stream of your Events (AEP-0003 §3.3), after your own login. It
 * validates the query and `Last-Event-ID`, and takes care of ids, pings and backpressure.
 *
 * If `source` throws a `RouteError` before it returns, that becomes the response, and any other
 * error becomes a 503. An error after that ends the stream with `: unavailable`.
 *
 * @throws RangeError if an option is invalid
 * @example
 * ```ts
 * app.get('/stream', login, (c) => streamEvents(c.req.raw, (query) => table.read(query)));
 * ```
 */
export async function streamEvents(
  request: Request,
  source: Source,
  options: StreamOptions = {},
): Promise<Response> {
  const heartbeatMs = resolveHeartbeat(options);
  const caller: Pick<Caller, 'subscribe'> = {
    subscribe: (interest, sink, signal) =>
      subscribeToSource(source, { id: 'stream', interest, sink, signal }, options),
  };
  try {
    const parameters = readParameters(request);
    const { signal } = request;
    const info = requestInfo(request);
    const body = await subscribe(caller, { info, parameters, heartbeatMs, signal });
    // A server may never read or cancel the response to a client that has already left.
    if (signal.aborted) await body.cancel();
    return new Response(signal.aborted ? null : body, { headers: STREAM_HEADERS });
  } catch (error) {
    return errorResponse(toRejection(toStreamError(error)));
  }
}

export function resolveHeartbeat({ heartbeatMs = DEFAULT_HEARTBEAT_MS }: HeartbeatOptions): number {
  if (heartbeatMs === Infinity) return heartbeatMs;
  return checkInteger('heartbeatMs', heartbeatMs, 1, MAX_HEARTBEAT_MS);
}

/** Checks the method and decodes the query, which has to happen before its token is checked. */
export function readParameters({ method, url }: Request): StreamParameters {
  // HEAD is rejected too: the server would discard the body and leak the subscription.
  if (method !== 'GET') {
    throw new RouteError(405, 'method-not-allowed', 'Use GET.', { headers: { Allow: 'GET' } });
  }
  const queryChars = url.includes('?') ? url.length - url.indexOf('?') - 1 : 0;
  if (queryChars > MAX_QUERY_CHARS) {
    const detail = `The query string is longer than ${MAX_QUERY_CHARS} characters.`;
    throw new RouteError(400, 'limit-exceeded', detail);
  }
  return Object.fromEntries(queryParameters(url, PARAMETERS, 'invalid-filter'));
}

interface AdmittedRequest {
  readonly info: RequestInfo;
  readonly parameters: StreamParameters;
  readonly heartbeatMs: number;
  readonly outgoing?: NodeResponse | undefined;
  /** Aborts if the client leaves. Once there's a response, its body reports that instead. */
  readonly signal?: AbortSignal;
}

/** Subscribes, and returns the response body. Throws to reject the request. */
export async function subscribe(
  caller: Pick<Caller, 'subscribe'>,
  { info, parameters, heartbeatMs, outgoing, signal }: AdmittedRequest,
): Promise<ReadableStream<Uint8Array>> {
  if (!acceptsEventStream(info.header('accept') ?? undefined)) {
    throw new RouteError(406, 'not-acceptable', 'This resource is a text/event-stream.');
  }

  // With `from`, `Last-Event-ID` is ignored (AEP-0003 §3.3).
  const lastEventId = parameters.from === undefined ? info.header('last-event-id') : undefined;
  const lastPosition = readLastEventId(lastEventId ?? undefined);
  // An opening comment gets the first byte to the client, even if the stream is quiet.
  const comments = [parameters.live === '0' ? END_MARKER_COMMENT : 'stream'];
  if (lastPosition === 'malformed') comments.push('last-event-id-ignored');
  const closed = new AbortController();
  const sink = new SseSink({
    heartbeatMs,
    outgoing: outgoing?.headersSent === false ? outgoing : undefined,
    comments,
    onClose: () => closed.abort(),
  });
  const resumed = typeof lastPosition === 'object' ? { from: [lastPosition] } : {};
  const leave = (): void => closed.abort();
  if (signal?.aborted === true) leave();
  signal?.addEventListener('abort', leave);
  await caller
    .subscribe({ ...resumed, ...toInterest(parameters) }, sink, closed.signal)
    .finally(() => signal?.removeEventListener('abort', leave));
  return sink.body;
}

function toInterest(parameters: StreamParameters): Interest {
  const { filter, capture, from, live, [CURSOR]: cursor } = parameters;
  const asJson = (text: string | undefined) => (text === undefined ? undefined : { text });
  return defined({
    filter: asJson(filter),
    capture,
    from: asJson(from),
    cursor,
    redeliveries: parameters[REDELIVERIES] === '1' || undefined,
    live: live !== '0',
  });
}

export function errorResponse(error: RouteError, cors?: Record<string, string>): Response {
  const { status, code, message, headers, members } = error;
  // Include the backend's more specific code, unless it just repeats `error`.
  const body = { error: code, detail: message, ...(members.code === code ? {} : members) };
  const all = new Headers({
    'Content-Type': 'application/json',
    'Cache-Control': 'no-store',
    ...(status === 503 ? { 'Retry-After': '1' } : {}),
    ...cors,
  });
  for (const [name, value] of Object.entries(headers)) all.set(name, value);
  return new Response(JSON.stringify(body), { status, headers: all });
}
