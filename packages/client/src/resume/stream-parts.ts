// Options and results of a subscription that sends one request, and reads its response as a stream.
import { isTemporaryStatus } from '@aepkit/utils/http';

import { describeStatus, toErrorCode } from '../errors.js';
import type { EndpointResponse } from './batch-uploader.js';
import type { Closed, Rejected } from './items.js';
import type { SubscribeOptions } from './subscription.js';

/**
 * Why a stream ended.
 *
 * - `ended`: the endpoint ended it. `detail` has its reason, for example `slow-consumer` or
 *   `shutting-down`.
 * - `cut`: the connection broke.
 * - `no-response`: there was no connection, or no response in time.
 * - `silent`: there was no data for `idleTimeoutMs`.
 * - `unavailable`: 408, 425, 429 or 5xx. Once the URL has worked, also a 404 or a web page.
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

/** Default limits of a stream. */
export const STREAM_LIMITS = {
  /**
   * Time without data until the client reconnects, in milliseconds. Default: 45 s, since heartbeats
   * may be 30 s apart (AEP-0003 §3.3).
   */
  idleTimeoutMs: 45_000,
  /**
   * Time for a response, in milliseconds. An endpoint may hold back the headers of an idle stream
   * until its first heartbeat, up to 30 s (AEP-0003 §3.3). Default: 45 s.
   */
  connectTimeoutMs: 45_000,
  /** Maximum size of a message in bytes. Default: 4 MiB. */
  maxMessageBytes: 4_194_304,
};

/** Limits of a stream. */
export type StreamLimits = Partial<Readonly<typeof STREAM_LIMITS>>;

/** Options of `subscribe`, for a client that reads streams. */
export interface StreamOptions extends SubscribeOptions {
  /**
   * `false` ends the subscription after the replay. Requires `from`, saved positions, or a filter
   * that names sessions. Default: `true`.
   */
  readonly live?: boolean;
}

/** The end of an attempt, with the delay that the endpoint asks for in milliseconds. */
export type Ending = Closed<ClosedReason> & { readonly retryAfterMs?: number | undefined };

/** A response, in chunks: bytes by default, or whole messages if the transport has those. */
export interface ChunkStream<Chunk = Uint8Array> {
  readonly type: 'stream';
  /** Rejects if the stream breaks off. */
  read(): Promise<{ done: true } | { done?: false; value: Chunk }>;
  /** Called at the end, if the signal of the request does not free everything. */
  cancel?(): Promise<void>;
}

/** Result of one request for a stream. */
export type OpenedStream<Chunk = Uint8Array> = ChunkStream<Chunk> | Rejected | Ending;

/** Returns how to handle an error response to a stream request. */
export function toStreamFailure({
  status,
  body,
  retryAfterMs,
}: EndpointResponse): Rejected | Ending {
  if (isTemporaryStatus(status)) {
    return { type: 'closed', reason: 'unavailable', status, retryAfterMs };
  }
  const isWrongPath = toErrorCode(status) === 'not-found';
  return {
    type: 'rejected',
    status,
    code: shorten(body.error) ?? 'rejected',
    detail: (isWrongPath ? undefined : shorten(body.detail)) ?? describeStatus(status),
  };
}

/** Limits a string that the endpoint has chosen. Returns undefined for other values. */
function shorten(value: unknown): string | undefined {
  return typeof value === 'string' ? value.slice(0, 1_000) : undefined;
}
