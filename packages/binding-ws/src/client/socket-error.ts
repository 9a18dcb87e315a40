import { CodedError, ownString, sanitizeLine } from '@aepkit/utils';
import { withGatewayAdvice } from '@aepkit/utils/http';

import type { ErrorFrame } from '../frame.js';
import { MAX_DETAIL_LENGTH, type SocketFailure } from './client-socket.js';

/**
 * The endpoint has refused something, or the socket has ended. `code` is that of an `error` frame,
 * the `reason` of a {@link SocketFailure}, or one of these:
 *
 * - `closed`: you closed the socket.
 * - `timeout`: a call got no answer within `idleTimeoutMs`.
 * - `queue-full`: 16 MiB of Events are unconfirmed, so nothing was sent.
 * - `overrun`: 16 MiB of messages were unread, and reading couldn't be paused.
 */
export class SocketError extends CodedError<string> {
  override readonly name = 'SocketError';
  /** The HTTP status of a refused upgrade. Only sockets from `ws` reveal it. */
  readonly status: number | undefined;
  /** The `id` of the first Event that was refused, if the endpoint names it. */
  readonly eventId: string | undefined;

  constructor(
    code: string,
    message: string,
    details: Partial<Pick<SocketError, 'status' | 'eventId'>> = {},
  ) {
    super(code, message);
    this.status = details.status;
    this.eventId = details.eventId;
  }
}

export function toRefusal({ code, detail, cause }: ErrorFrame): SocketError {
  return new SocketError(code, detail ?? `the endpoint responded with ${code}`, { eventId: cause });
}

/** The socket's own error is left out, because it can contain the URL with a token. */
export function toSocketError(failure: SocketFailure): SocketError {
  if (failure.reason === 'refused') return toRefusal(failure.frame);
  if (failure.reason !== 'not-opened') {
    return new SocketError(failure.reason, `the socket ended: ${failure.detail ?? failure.reason}`);
  }
  const { status, body } = failure.end;
  if (status === undefined) {
    return new SocketError(
      failure.reason,
      'the socket closed before the handshake. Check the URL and the token',
    );
  }
  const summary = `the server responded with ${status} instead of opening a WebSocket`;
  const detail = sanitizeLine(ownString(body, 'detail') ?? '', MAX_DETAIL_LENGTH);
  const message = detail === '' ? withGatewayAdvice(summary, status) : `${summary}: ${detail}`;
  return new SocketError(failure.reason, message, { status });
}
