// A producer has connections, a connection has sessions, and a session has subscriptions. Each
// refers to its owner through an interface of this file. Marks such as §3 and C4 refer to
// spec/subscription-model.md, a separate AEP draft with its own message format.
import type { MessageParts, WireError } from './errors.js';
import type { StreamEntry, StreamPosition } from './event-stream.js';
import type { Filter } from './filter.js';
import type { DeliveryMode, Message, Version } from './message.js';
import type { DeliveryEncoder } from './message-text.js';
import type { Outgoing } from './peer.js';
import type { ProducerIncident, ProducerSettings } from './producer-options.js';
import type { IndexEntry, SubscriptionIndex } from './subscription-index.js';

/** Shared state of a producer. */
export interface ProducerCore {
  readonly settings: ProducerSettings;
  readonly index: SubscriptionIndex<ActiveSubscription>;
  readonly encoder: DeliveryEncoder;
  /**
   * Number of requests for a subscription that wait until the stream can read from their cursor.
   * They already count against `maxSubscriptions`.
   */
  opening: number;
  readonly counts: { dropped: number; deadLettered: number; ignored: number };
}

/** A connection, as its sessions use it. */
export interface Link {
  readonly options: { readonly transport: string; readonly identity?: unknown };
  /** Whether the transport supports cursors. */
  readonly replay: boolean;
  /** The version that the consumer stated last. All messages to it carry the same. */
  readonly version: Version;
  /** Whether events can be sent now. */
  readonly canSend: boolean;
  /** Total size of the filters of its subscriptions and of pending requests, in bytes. */
  filterBytes: number;
  /** Sends a message of the producer. Unlike events, it is never delayed. */
  send(outgoing: Outgoing): void;
  /** Sends an encoded message, even if the transport is full. Check `canSend` before an event. */
  sendText(text: string): void;
  /** Answers a message with `event.rejected` (C3). */
  reject(message: MessageParts, error: WireError): void;
  /** Closes the connection and reports why. */
  fail(incident: ProducerIncident): void;
}

/** A session, as the delivery of its events uses it. */
export interface Session {
  readonly id: string;
  readonly core: ProducerCore;
  readonly link: Link;
  readonly ended: boolean;
  readonly subscriptions: ReadonlyMap<string, ActiveSubscription>;
  /** Handles a new event that matches these subscriptions. `before` is the position before it. */
  offer(
    entry: StreamEntry,
    before: StreamPosition,
    subscriptions: readonly ActiveSubscription[],
  ): void;
  /** Returns the decision of the `visible` option for this consumer. */
  isVisible(message: Message): boolean;
  send(outgoing: Outgoing): void;
  sendEvent(entry: StreamEntry, mode: DeliveryMode): void;
  expire(subscription: ActiveSubscription, reason?: string): void;
}

/** The state of a subscription at its producer (§3, C5). */
export interface ActiveSubscription {
  readonly id: string;
  readonly filter: Filter;
  /** Delivery mode (§4). */
  readonly mode: DeliveryMode;
  readonly session: Session;
  /** Time in milliseconds since 1970, or `Infinity`. */
  readonly expiresAt: number;
  /**
   * Events up to this `order` of the stream are not delivered live. They are older, or part of a
   * replay.
   */
  liveAfter: number;
  /**
   * Whether the subscription has not reached the end of the stream yet. Until then, `best_effort`
   * events wait instead of being dropped.
   */
  catchingUp: boolean;
  /** Its entry in the index of the producer. */
  indexed?: IndexEntry<ActiveSubscription>;
  readonly cancelExpiry: () => void;
  /** `delivery.sequence` of the last delivered event. */
  lastSequence?: number | undefined;
  /** Cursor after the last event that was acknowledged together with all earlier ones (C4). */
  acknowledgedCursor?: string | undefined;
}

/** Information about a subscription of a producer. */
export interface SubscriptionInfo extends Readonly<
  Pick<ActiveSubscription, 'mode' | 'expiresAt' | 'lastSequence' | 'acknowledgedCursor'>
> {
  readonly sessionId: string;
  readonly subscriptionId: string;
  readonly filter: Filter['source'];
  /** Number of events without acknowledgement. */
  readonly pending: number;
}
