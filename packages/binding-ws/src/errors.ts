import { CodedError } from '@aepkit/utils';

/**
 * Why a call of the client failed. A subscription yields its problems as items instead.
 *
 * - `closed`: the client was closed.
 * - `rejected`: the endpoint has rejected the connection, an Event or the request. `reason` is its
 *   code.
 * - `disconnected`: there is no connection, or it ended before the endpoint confirmed.
 * - `queue-full`: `maxQueuedBytes` would be exceeded. No Event of the call was accepted.
 * - `too-large`: an Event exceeds `maxEventBytes`, or the endpoint closed the connection because of
 *   its size.
 * - `not-offered`: the endpoint does not support the request (AEP-0003 §4.1).
 * - `timeout`: there was no response in time.
 */
export type SocketClientErrorCode =
  'closed' | 'rejected' | 'disconnected' | 'queue-full' | 'too-large' | 'not-offered' | 'timeout';

/** Optional properties of a {@link SocketClientError}. */
export type SocketClientErrorInfo = Partial<Pick<SocketClientError, 'reason' | 'index' | 'cause'>>;

/** Thrown by the client. Contains no token and no URL. Strings from the endpoint are untrusted. */
export class SocketClientError extends CodedError<SocketClientErrorCode> {
  override readonly name = 'SocketClientError';
  /**
   * Error code of the endpoint. With `disconnected` and `closed`, the client sets it instead:
   * `written` means that the Events may have arrived.
   */
  readonly reason: string | undefined;
  /** Index of the first rejected Event in the call. */
  readonly index: number | undefined;

  constructor(
    code: SocketClientErrorCode,
    message: string,
    { reason, index, cause }: SocketClientErrorInfo = {},
  ) {
    super(code, message, { cause });
    this.reason = reason;
    this.index = index;
  }
}
