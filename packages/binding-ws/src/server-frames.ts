// Encodes the messages of the endpoint, and chooses their error codes and close codes.
import type { WireEvent } from '@aepkit/envelope';
import { SUPPORTED_VERSIONS } from '@aepkit/envelope/internal';
import {
  CLOSE_CODES,
  type CloseCode,
  encodeFrame,
  exactJson,
  type InvalidMessageCode,
} from '@aepkit/envelope/wire';
import {
  type CloseReason,
  type DeliveredPosition,
  HubError,
  type Refused,
  type RosterEntry,
} from '@aepkit/hub';
import { utf8Length } from '@aepkit/utils';

/** First byte of a text frame without mask, as sent by servers (RFC 6455 §5.2). */
const FIN_TEXT = 0x81;

/**
 * Returns a text message as a server sends it, with its frame header. It has no mask, so it can be
 * shared between all clients.
 */
export function textFrame(text: string): Uint8Array {
  const length = Buffer.byteLength(text);
  const header = frameHeader(length);
  const frame = Buffer.allocUnsafe(header.length + length);
  frame.set(header);
  frame.write(text, header.length);
  return frame;
}

/**
 * 126 and 127 announce a length of 16 and 64 bits. The shifted numbers need no `& 0xff`, because a
 * buffer stores only their lowest byte.
 */
function frameHeader(length: number): number[] {
  if (length < 126) return [FIN_TEXT, length];
  if (length < 65_536) return [FIN_TEXT, 126, length >>> 8, length];
  return [FIN_TEXT, 127, 0, 0, 0, 0, length >>> 24, length >>> 16, length >>> 8, length];
}

/**
 * Encodes an Event as a text message. This is an `Encoder` for `@aepkit/hub`: it runs once per
 * Event and capture level, for all connections. The message contains the original text (AEP-0003
 * §2), even line breaks in commands (AEP-0004 §4.4).
 */
export function wsEncoder(wire: WireEvent): Uint8Array {
  return textFrame(wire.received ?? wire.json);
}

/** Returns the first offered version that is supported, or `undefined` (AEP-0003 §4). */
export function selectVersion(
  offered: readonly string[],
  supported: readonly string[] = SUPPORTED_VERSIONS,
): string | undefined {
  return offered.find((version) => supported.includes(version));
}

/**
 * Maximum length of the positions in a `closing`, in UTF-16 units. Consumers must use their own
 * positions anyway (AEP-0003 §3.5).
 */
const MAX_DELIVERED_LENGTH = 64 * 1024;

/**
 * Returns a `closing` frame with as many positions as fit, in the given order: latest session
 * first.
 */
export function closingText(reason: string, delivered: readonly DeliveredPosition[]): string {
  const listed: DeliveredPosition[] = [];
  let length = 0;
  for (const { sub, session, epoch, seq } of delivered) {
    const position = { sub, session, epoch, seq };
    length += JSON.stringify(position).length + 1;
    if (length > MAX_DELIVERED_LENGTH) break;
    listed.push(position);
  }
  return encodeFrame({ type: 'closing', reason, delivered: listed });
}

/**
 * Returns a roster frame (AEP-0003 §4.1), or `undefined` if it exceeds `maxBytes`. An incomplete
 * roster would be wrong.
 */
export function rosterText(
  id: string,
  entries: readonly RosterEntry[],
  maxBytes: number,
): string | undefined {
  const head = `{"type":"roster","id":${JSON.stringify(id)},"entries":[`;
  const parts: string[] = [];
  let bytes = utf8Length(`${head}]}`);
  for (const { session, agent, instance, control, emits } of entries) {
    const part = exactJson({ session, agent, instance, control, emits });
    bytes += utf8Length(part) + (parts.length === 0 ? 0 : 1);
    if (bytes > maxBytes) return undefined;
    parts.push(part);
  }
  return `${head}${parts.join(',')}]}`;
}

/** `reason` in a `closing` frame of this endpoint: those of the hub and of this binding. */
export type EndReason =
  | CloseReason
  | 'idle-timeout'
  | 'message-timeout'
  | 'too-many-faults'
  | 'limit-exceeded'
  | 'binary-unsupported';

/** Close code for each reason. */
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
  // All peers together have sent too much. The close code `tooLarge` would make a client drop a
  // valid Event.
  'limit-exceeded': CLOSE_CODES.overload,
  'binary-unsupported': CLOSE_CODES.binary,
};

/**
 * Codes in `error` frames of this endpoint, in addition to {@link InvalidMessageCode}.
 *
 * - `hello-required`: the first message was not a `hello`, or none arrived in time. The connection
 *   closes (AEP-0003 §3.5).
 * - `binary-unsupported`: a binary message arrived. The connection closes (AEP-0003 §3.5).
 * - `too-many-faults`: there were more than `maxInvalidMessages` unreadable messages. The
 *   connection closes.
 * - `unauthorized`: missing permission for a `subscribe` or `roster` (with `id`), or for an Event
 *   or command (with `cause`).
 * - `limit-exceeded`: a limit of the endpoint was exceeded. `detail` names it.
 * - `unavailable`: the endpoint accepts no connections now. The connection closes.
 * - `unsupported`, `ambiguous`, `no-route`: a command was rejected (AEP-0004 §4.2).
 */
export type WsErrorCode =
  | InvalidMessageCode
  | Refused['code']
  | 'hello-required'
  | 'binary-unsupported'
  | 'too-many-faults'
  | 'unavailable';

/**
 * Returns `code` and `detail` of the `error` frame for an error of the hub. Rethrows other errors,
 * and the hub's `unavailable` and `overloaded`.
 */
export function toErrorFrame(thrown: unknown): {
  readonly code: WsErrorCode;
  readonly detail: string;
} {
  if (!(thrown instanceof HubError)) throw thrown;
  const { refusal, code, detail } = thrown;
  if (refusal !== undefined) return { code: refusal.code, detail: refusal.detail };
  if (code === 'unavailable' || code === 'overloaded') throw thrown;
  if (code === 'closing') return { code: 'unavailable', detail };
  // The specification has no more exact code for these two.
  const isUnauthorized = code === 'command-refused' || code === 'session-taken';
  return { code: isUnauthorized ? 'unauthorized' : code, detail };
}
