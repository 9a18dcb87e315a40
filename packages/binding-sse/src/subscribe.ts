import { type Caller, type RequestInfo, RouteError } from '@aepkit/binding';
import { checkInteger } from '@aepkit/utils';

import { acceptsEventStream } from './accept.js';
import { END_MARKER_COMMENT } from './format.js';
import { readLastEventId } from './last-event-id.js';
import { type StreamParameters, toInterest } from './parameters.js';
import type { NodeResponse } from './response-writer.js';
import { SseSink } from './sse-sink.js';

const DEFAULT_HEARTBEAT_MS = 5_000;
const MAX_HEARTBEAT_MS = 30_000;

export interface HeartbeatOptions {
  /**
   * Idle time before a `: ping` is sent, in milliseconds: at most 30,000 (AEP-0003 §3.3), or
   * `Infinity` to disable pings. Bun closes streams that are idle for 10 seconds.
   * @defaultValue 5_000
   */
  readonly heartbeatMs?: number | undefined;
}

export function resolveHeartbeat({ heartbeatMs = DEFAULT_HEARTBEAT_MS }: HeartbeatOptions): number {
  if (heartbeatMs === Infinity) return heartbeatMs;
  return checkInteger('heartbeatMs', heartbeatMs, 1, MAX_HEARTBEAT_MS);
}

interface AdmittedRequest {
  readonly info: RequestInfo;
  readonly parameters: StreamParameters;
  readonly heartbeatMs: number;
  readonly outgoing?: NodeResponse | undefined;
  /** Aborts if the client leaves. Once there's a response, its body reports that instead. */
  readonly signal: AbortSignal | undefined;
}

/** Subscribes, and returns the response body, or null if the client has left. Throws to refuse. */
export async function subscribe(
  caller: Pick<Caller, 'subscribe'>,
  { info, parameters, heartbeatMs, outgoing, signal }: AdmittedRequest,
): Promise<ReadableStream<Uint8Array> | null> {
  if (!acceptsEventStream(info.header('accept') ?? undefined)) {
    throw new RouteError(406, 'not-acceptable', 'This resource is a text/event-stream.');
  }

  const interest = toInterest(parameters);
  // With `from`, `Last-Event-ID` is ignored (AEP-0003 §3.3).
  const lastPosition =
    interest.from === undefined ? readLastEventId(info.header('last-event-id')) : undefined;
  const resumed = typeof lastPosition === 'object' ? { from: [lastPosition] } : {};

  // An opening comment gets the first byte to the client, even if the stream is quiet.
  const comments = [interest.live === false ? END_MARKER_COMMENT : 'stream'];
  if (lastPosition === 'malformed') comments.push('last-event-id-ignored');

  const closed = new AbortController();
  const close = (): void => closed.abort();
  // If a middleware has already started the raw response, only the body stream is ours to write.
  const rawResponse = outgoing?.headersSent === false ? outgoing : undefined;
  const sink = new SseSink({ heartbeatMs, outgoing: rawResponse, comments, onClose: close });
  if (signal?.aborted === true) close();
  signal?.addEventListener('abort', close);
  try {
    await caller.subscribe({ ...interest, ...resumed }, sink, closed.signal);
  } finally {
    signal?.removeEventListener('abort', close);
  }
  if (signal?.aborted !== true) return sink.body;
  // A server may never read or cancel the response to a client that has already left.
  await sink.body.cancel();
  return null;
}
