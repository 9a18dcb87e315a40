/**
 * Why a call of the client failed. Problems with a subscription are items instead.
 *
 * - `closed`: the client was closed.
 * - `refused`: the endpoint has rejected the connection, an Event or the request. `reason` is its code.
 * - `disconnected`: there is no connection, or it ended before the endpoint confirmed.
 * - `queue-full`: `maxQueuedBytes` would be exceeded. No Event of the call was accepted.
 * - `too-large`: an Event exceeds `maxEventBytes`, or the endpoint closed the connection because of its size.
 * - `not-offered`: the endpoint does not support the request (AEP-0003 §4.1).
 * - `timeout`: there was no answer in time.
 * - `already-running`: the subscription is already being read.
 * - `store-failed`: a position store could not be read or written. See `cause`.
 */
export type SocketClientErrorCode = 'closed' | 'refused' | 'disconnected' | 'queue-full' | 'too-large' | 'not-offered' | 'timeout' | 'already-running' | 'store-failed';

/** Optional properties of a {@link SocketClientError}. */
export type SocketClientErrorInfo = Partial<Pick<SocketClientError, 'reason' | 'index' | 'cause'>>;

/** Thrown by the client. Contains no token and no URL. Strings from the endpoint are untrusted. */
export class SocketClientError extends Error {
  override readonly name = 'SocketClientError';
  readonly code: SocketClientErrorCode;
  /** Error code of the endpoint. */
  readonly reason: string | undefined;
  /** Index of the first rejected Event in the call. */
  readonly index: number | undefined;

  constructor(code: SocketClientErrorCode, message: string, { reason, index, cause }: SocketClientErrorInfo = {}) {
    super(message, cause === undefined ? undefined : { cause });
    this.code = code;
    this.reason = reason;
    this.index = index;
  }
}
