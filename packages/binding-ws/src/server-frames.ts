import {
  type CloseReason,
  type DeliveredPosition,
  type RosterEntry,
  RouteError,
} from '@aepkit/binding';
import type { WireEvent } from '@aepkit/envelope';
import { utf8Length } from '@aepkit/utils';
import { isTemporaryStatus } from '@aepkit/utils/http';

import type { InvalidMessageCode } from './decode-message.js';
import { CLOSE_CODES, type CloseCode, encodeFrame, exactJson } from './frame.js';

/** The first byte of an unfragmented text frame (RFC 6455 §5.2). */
const FIN_TEXT = 0x81;

/** Encodes a WebSocket text frame. Server frames are unmasked, so all clients can share one. */
export function textFrame(text: string): Uint8Array {
  const length = Buffer.byteLength(text);
  const header = frameHeader(length);
  const frame = Buffer.allocUnsafe(header.length + length);
  frame.set(header);
  frame.write(text, header.length);
  return frame;
}

/**
 * 126 and 127 introduce a 16-bit and a 64-bit length. The shifts need no `& 0xff`, because a buffer
 * keeps only the low byte.
 */
function frameHeader(length: number): number[] {
  if (length < 126) return [FIN_TEXT, length];
  if (length < 65_536) return [FIN_TEXT, 126, length >>> 8, length];
  return [FIN_TEXT, 127, 0, 0, 0, 0, length >>> 24, length >>> 16, length >>> 8, length];
}

/**
 * Returns an Event's original text (AEP-0003 §2), including the line breaks in a command (AEP-0004
 * §4.4).
 */
export function eventText(wire: WireEvent): string {
  return wire.received ?? wire.json;
}

/** A backend runs this once per Event and ceiling, and shares the result across connections. */
export function wsEncoder(wire: WireEvent): Uint8Array {
  return textFrame(eventText(wire));
}

/** Returns the first offered version that is supported, or `undefined` (AEP-0003 §4). */
export function selectVersion(
  offered: readonly string[],
  supported: readonly string[],
): string | undefined {
  return offered.find((version) => supported.includes(version));
}

/**
 * Caps the positions in a `closing` frame, in UTF-16 code units. Truncating is safe, since
 * consumers must track their own positions anyway (AEP-0003 §3.5).
 */
const MAX_DELIVERED_LENGTH = 64 * 1024;

/** Encodes a `closing` frame with as many positions as fit. The latest sessions come first. */
export function closingText(reason: string, delivered: readonly DeliveredPosition[]): string {
  const positions: DeliveredPosition[] = [];
  let length = 0;
  for (const { sub, session, epoch, seq } of delivered) {
    const position = { sub, session, epoch, seq };
    length += JSON.stringify(position).length + 1;
    if (length > MAX_DELIVERED_LENGTH) break;
    positions.push(position);
  }
  return encodeFrame({ type: 'closing', reason, delivered: positions });
}

/**
 * Encodes a roster frame (AEP-0003 §4.1) with as many entries as fit into `maxBytes`. Failing
 * instead would let one sender deny everyone the roster.
 */
export function rosterText(id: string, entries: readonly RosterEntry[], maxBytes: number): string {
  const head = `{"type":"roster","id":${JSON.stringify(id)},"entries":[`;
  const cutTail = '],"truncated":true}';
  const parts: string[] = [];
  let bytes = utf8Length(head + cutTail);
  for (const { session, agent, instance, control, emits } of entries) {
    const part = exactJson({ session, agent, instance, control, emits });
    bytes += utf8Length(part) + (parts.length === 0 ? 0 : 1);
    if (bytes > maxBytes) return head + parts.join(',') + cutTail;
    parts.push(part);
  }
  return `${head}${parts.join(',')}]}`;
}

/** The `reason` in a `closing` frame. */
export type EndReason =
  | CloseReason
  | 'idle-timeout'
  | 'message-timeout'
  | 'too-many-faults'
  | 'limit-exceeded'
  | 'binary-unsupported';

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

/**
 * The codes in `error` frames. In addition to {@link InvalidMessageCode}:
 *
 * - `hello-required`: the first message wasn't a `hello`, or none arrived in time. Closes the
 *   connection (AEP-0003 §3.5).
 * - `binary-unsupported`: a binary message arrived. Closes the connection (AEP-0003 §3.5).
 * - `too-many-faults`: too many unparseable messages arrived. Closes the connection.
 * - `unauthorized`: permission was denied for a `subscribe` or `roster` (with `id`), or for an
 *   Event or command (with `cause`).
 * - `limit-exceeded`: `detail` names the limit.
 * - `unavailable`: the endpoint isn't accepting connections. Closes the connection.
 * - `unsupported`, `ambiguous`, `no-route`: a command was rejected (AEP-0004 §4.2).
 */
export type WsErrorCode =
  | InvalidMessageCode
  | 'unauthorized'
  | 'unsupported'
  | 'ambiguous'
  | 'no-route'
  | 'hello-required'
  | 'binary-unsupported'
  | 'too-many-faults'
  | 'unavailable';

/** Whether a message is to blame for an error, so that sending it again wouldn't help. */
export function isRefusal(error: unknown): error is RouteError {
  return error instanceof RouteError && !isTemporaryStatus(error.status);
}

/** The specification has no dedicated code for these (AEP-0003 §2). */
const UNAUTHORIZED_CODES: readonly string[] = ['forbidden', 'command-refused', 'session-taken'];

/** Returns the members of the `error` frame for a refusal. */
export function toErrorFrame({ code, message: detail }: RouteError): {
  readonly code: string;
  readonly detail: string;
} {
  return { code: UNAUTHORIZED_CODES.includes(code) ? 'unauthorized' : code, detail };
}

/** The closest HTTP status for an error code, if it isn't 400. */
const STATUSES: Readonly<Record<string, number>> = { 'too-large': 413, unavailable: 503 };

/** Describes a rejected message for the backend's log. */
export function toRouteError(code: string, members?: RouteError['members']): RouteError {
  return new RouteError(STATUSES[code] ?? 400, code, 'a message was rejected', { members });
}
