import type { CloseReason } from '@aepkit/binding';
import { ignoreErrors } from '@aepkit/utils';

/** The WebSocket close codes that aepkit uses (RFC 6455 §7.4). AEP-0003 doesn't define any. */
export const CLOSE_CODES = {
  normal: 1000,
  /** The endpoint or client is shutting down. */
  shutdown: 1001,
  /** The first message wasn't an acceptable `hello`. */
  protocol: 1002,
  /** The peer sent a binary message. */
  binary: 1003,
  /** Text that is not valid UTF-8. */
  encoding: 1007,
  /** The peer is too slow or silent, has lost its access, or sent too many unreadable messages. */
  policy: 1008,
  /** A message exceeded the size limit. */
  tooLarge: 1009,
  /** Unexpected error on this side. */
  internal: 1011,
  /** The endpoint is unavailable, or has reached a limit that all peers share. Try again later. */
  overload: 1013,
} as const;

export type CloseCode = (typeof CLOSE_CODES)[keyof typeof CLOSE_CODES];

/** The `reason` in a `closing` frame. */
export type EndReason =
  | CloseReason
  | 'idle-timeout'
  | 'message-timeout'
  | 'too-many-faults'
  | 'limit-exceeded'
  | 'binary-unsupported';

/** The close code that follows each `closing` frame. */
export const END_CODES: Readonly<Record<EndReason, CloseCode>> = {
  shutdown: CLOSE_CODES.shutdown,
  'slow-consumer': CLOSE_CODES.policy,
  'replay-stalled': CLOSE_CODES.policy,
  'replay-evicted': CLOSE_CODES.policy,
  unavailable: CLOSE_CODES.overload,
  'replay-complete': CLOSE_CODES.normal,
  revoked: CLOSE_CODES.policy,
  'internal-error': CLOSE_CODES.internal,
  'idle-timeout': CLOSE_CODES.policy,
  'message-timeout': CLOSE_CODES.policy,
  'too-many-faults': CLOSE_CODES.policy,
  // This limit is shared by all peers, and `tooLarge` would make the client drop a valid Event.
  'limit-exceeded': CLOSE_CODES.overload,
  'binary-unsupported': CLOSE_CODES.binary,
};

/** Starts the close handshake, without the code if the runtime forbids it, as browsers may. */
export function closeWithCode(
  socket: { close(code?: number, reason?: string): void },
  code: number,
  reason?: string,
): void {
  try {
    socket.close(code, reason);
  } catch {
    ignoreErrors(() => socket.close());
  }
}
