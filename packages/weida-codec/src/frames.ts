// A weida connection carries many streams, each of which starts with one frame.
import type { GuaranteeSet } from './guarantees.js';
import type { Uint } from './integers.js';
import type { CompletionLevel } from './reports.js';

/** The first byte of every stream: "W" in ASCII. */
export const MAGIC = 0x57;

/** Frame kinds by their names in the specification. */
export type FrameKind =
  'HELLO' | 'DATA' | 'ERROR' | 'SUBSCRIBE' | 'UNSUBSCRIBE' | 'CREDIT' | 'CURSOR';

/** Frame kinds by number. All other numbers are invalid (weida §4). */
export const FRAME_KINDS: readonly FrameKind[] = Object.freeze([
  'HELLO',
  'DATA',
  'ERROR',
  'SUBSCRIBE',
  'UNSUBSCRIBE',
  'CREDIT',
  'CURSOR',
]);

/**
 * Returns whether the stream ends after the header, which is true for all kinds except DATA and
 * CURSOR (weida §4).
 */
export function isHeaderOnly(kind: FrameKind): boolean {
  return kind !== 'DATA' && kind !== 'CURSOR';
}

/** HELLO, kind 0: what a side supports, accepts, offers and requires (weida §6.1). */
export interface HelloFrame {
  readonly kind: 'HELLO';
  /** Supported wire versions in any order, at most 64. */
  readonly versions: readonly Uint[];
  /** Maximum size in bytes of a header that the sender accepts. */
  readonly maxHeaderBytes: Uint;
  /** Suggested number of concurrent incoming transfers. Not enforced. */
  readonly maxTransfers: Uint;
  /** Codes of the protocol extensions that the sender supports, at most 64. None is defined yet. */
  readonly capabilities: readonly Uint[];
  /** Capability codes that the peer must support, at most 64. */
  readonly requiredCapabilities: readonly Uint[];
  /**
   * The strongest guarantees that the sender can give. A missing or empty set means the defaults.
   */
  readonly guaranteesOffered?: GuaranteeSet | undefined;
  /** The weakest guarantees that the sender accepts. None may exceed `guaranteesOffered`. */
  readonly guaranteesRequired?: GuaranteeSet | undefined;
}

/**
 * DATA, kind 1: the header before a payload (weida §6.2). Every field is optional, except that
 * messages other than replies need an `endpoint`, which {@link FrameReader} checks when given the
 * `stream` option. A decoded frame only has the fields that were sent.
 */
export interface DataFrame {
  readonly kind: 'DATA';
  /** Path of the receiver, at most 512 bytes. */
  readonly endpoint?: string | undefined;
  /** Announced size of the payload in bytes. It can be wrong, so do not allocate memory for it. */
  readonly contentLen?: Uint | undefined;
  /** Media type of the payload, at most 256 bytes. */
  readonly contentType?: string | undefined;
  /** W3C `traceparent`, at most 128 bytes. Its format isn't validated. */
  readonly traceparent?: string | undefined;
  /** W3C `tracestate`, at most 512 bytes. */
  readonly tracestate?: string | undefined;
  /**
   * The name that subscribers filter by, such as `px.eur`, at most 256 bytes. `*` and `#` are
   * ordinary characters here.
   */
  readonly topic?: string | undefined;
  /**
   * Sequence number, if the connection negotiated per-producer ordering. Both sides offer that with
   * `hello({ offered: { ordering: 1 } })`.
   */
  readonly sequence?: Uint | undefined;
  /**
   * Hash that identifies the original sender, exactly 32 bytes. Only set if the peer forwards the
   * message.
   */
  readonly producer?: Uint8Array | undefined;
  /** In a reply, the {@link LEVEL} that the request reached. Absent means unknown. */
  readonly achieved?: CompletionLevel | undefined;
  /**
   * Asks the receiver for a progress report, which it sends as a CURSOR stream with this id. At
   * least 1. Requires `report`.
   */
  readonly reportId?: Uint | undefined;
  /** The levels of progress to report (see {@link LEVEL}), ascending, at most 16. */
  readonly report?: readonly Uint[] | undefined;
  /** 0 reports progress, 1 only the end. 0 is the default and never written. */
  readonly reportMode?: 0 | 1 | undefined;
  /**
   * How many times a queue has delivered the message, including this time. A value above 1 means
   * that it may be a duplicate. 1 is implied, and never written.
   */
  readonly deliveryAttempt?: Uint | undefined;
}

/** ERROR, kind 2: sent instead of a reply (weida §6.3). */
export interface ErrorFrame {
  readonly kind: 'ERROR';
  /** One of {@link ERROR_CODE}. Unknown codes are errors too. */
  readonly code: Uint;
  /** A human-readable explanation, at most 1024 bytes. */
  readonly message?: string | undefined;
}

/** SUBSCRIBE, kind 3, and UNSUBSCRIBE, kind 4. Both have the same header (weida §6.4). */
export interface SubscriptionFrame<
  K extends 'SUBSCRIBE' | 'UNSUBSCRIBE' = 'SUBSCRIBE' | 'UNSUBSCRIBE',
> {
  readonly kind: K;
  /** Path of the publisher or queue, at most 512 bytes. */
  readonly endpoint: string;
  /** A topic filter, at most 256 bytes. Its syntax is checked. An empty one matches all topics. */
  readonly filter: string;
}

/** CREDIT, kind 5: the total number of messages that a subscription accepts (weida §6.6). */
export interface CreditFrame {
  readonly kind: 'CREDIT';
  /** Path of the queue, at most 512 bytes. */
  readonly endpoint: string;
  /** Filter of the subscription, at most 256 bytes. Empty for the whole queue. */
  readonly filter: string;
  /** Total since the subscription started, not an increment. 2^64−1 means no limit. */
  readonly limit: Uint;
}

/**
 * CURSOR, kind 6: the start of a progress report about one payload. {@link CursorRecord}s follow
 * (weida §6.7).
 */
export interface CursorFrame {
  readonly kind: 'CURSOR';
  /** The id from the DATA header. */
  readonly reportId: Uint;
}

/** A frame of weida 0. */
export type Frame =
  | HelloFrame
  | DataFrame
  | ErrorFrame
  | SubscriptionFrame<'SUBSCRIBE'>
  | SubscriptionFrame<'UNSUBSCRIBE'>
  | CreditFrame
  | CursorFrame;

/**
 * The kind of stream that a frame arrives on.
 *
 * - QUIC: a one-way stream (`uni`), or the `initiating` or `reply` half of a two-way stream.
 * - Local transports: the `control` connection for HELLO, a `transfer` connection from the client,
 *   or a `reverse` connection, which the client opens in advance for the server to send on. The
 *   return direction of the last two is `reply`.
 */
export type StreamRole = 'uni' | 'initiating' | 'reply' | 'control' | 'transfer' | 'reverse';

/** All kinds except ERROR, which only replaces a reply. */
const UNI: readonly FrameKind[] = ['HELLO', 'DATA', 'SUBSCRIBE', 'UNSUBSCRIBE', 'CREDIT', 'CURSOR'];

/** The frame kinds that can start a stream, and the rule in spec/clauses/weida.tsv that says so. */
interface AllowedFrames {
  readonly kinds: readonly FrameKind[];
  readonly clause: string;
}

const ALLOWED_FRAMES: Readonly<Record<StreamRole, AllowedFrames>> = {
  uni: { kinds: UNI, clause: 'W-143' },
  initiating: { kinds: ['DATA'], clause: 'W-144' },
  reply: { kinds: ['DATA', 'ERROR'], clause: 'W-145' },
  control: { kinds: ['HELLO'], clause: 'W-030' },
  transfer: { kinds: UNI.filter((kind) => kind !== 'HELLO'), clause: 'W-032' },
  // A server has no other way to send a report (ERRATUM-9).
  reverse: { kinds: ['DATA', 'CURSOR'], clause: 'W-044' },
};

/**
 * Returns the frame kinds that can start a stream of this role. Throws `TypeError` for an unknown
 * role.
 */
export function allowedFrames(role: StreamRole): AllowedFrames {
  if (!Object.hasOwn(ALLOWED_FRAMES, role)) {
    throw new TypeError(
      `unknown stream role: ${role}. Use one of ${Object.keys(ALLOWED_FRAMES).join(', ')}`,
    );
  }
  return ALLOWED_FRAMES[role];
}
