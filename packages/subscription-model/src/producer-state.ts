// A producer owns connections, which own sessions, which own subscriptions. Each refers back to its
// owner through one of these interfaces.
import type { MessageParts, WireError } from './errors.js';
import type { StreamEntry, StreamPosition } from './event-stream.js';
import type { Filter } from './filter.js';
import type { DeliveryMode, Message, Version } from './message.js';
import type { DeliveryEncoder } from './message-text.js';
import type { Outgoing } from './peer.js';
import type { ProducerIncident, ProducerSettings } from './producer-options.js';
import type { IndexEntry, SubscriptionIndex } from './subscription-index.js';

/** State shared by all of a producer's sessions. */
export interface ProducerCore {
  readonly settings: ProducerSettings;
  readonly index: SubscriptionIndex<ActiveSubscription>;
  readonly encoder: DeliveryEncoder;
  /** Requests waiting for their cursor to open, which already count toward `maxSubscriptions`. */
  pendingRequests: number;
  readonly counts: { dropped: number; deadLettered: number; ignored: number };
}

/** What a session needs from its connection. */
export interface Link {
  readonly options: {
    readonly transport: string;
    readonly features?: readonly string[];
    readonly identity?: unknown;
  };
  /** Whether the transport supports cursors. */
  readonly replay: boolean;
  /** The consumer's most recently stated version, used for all outgoing messages. */
  readonly version: Version;
  /** Whether events can be sent now. */
  readonly canSend: boolean;
  /** Total size of active and pending filters. */
  filterBytes: number;
  /** Sends a control message, which unlike an event ignores backpressure. */
  send(outgoing: Outgoing): void;
  /** Sends an encoded message, even if the transport is full. Check `canSend` before an event. */
  sendText(text: string): void;
  /** Answers a message with `event.rejected` (C3). */
  reject(message: MessageParts, error: WireError): void;
  /** Closes the connection and reports why. */
  fail(incident: ProducerIncident): void;
}

/** What event delivery needs from a session. */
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
  /** Applies the `visible` option for this consumer. */
  isVisible(message: Message): boolean;
  send(outgoing: Outgoing): void;
  sendEvent(entry: StreamEntry, mode: DeliveryMode): void;
  expire(subscription: ActiveSubscription, reason?: string): void;
}

/** The producer's state for a subscription (§3, C5). */
export interface ActiveSubscription extends Pick<SubscriptionInfo, 'mode' | 'expiresAt'> {
  readonly id: string;
  readonly filter: Filter;
  readonly session: Session;
  /** Live delivery starts after this `order`. Earlier events are only sent in a replay. */
  liveAfter: number;
  /** The highest `order` that the consumer has been given a cursor for. */
  toldUpTo: number;
  /**
   * True until the subscription reaches the head of the stream. Meanwhile, even `best_effort`
   * events aren't dropped.
   */
  catchingUp: boolean;
  indexed?: IndexEntry<ActiveSubscription>;
  readonly cancelExpiry: () => void;
  lastSequence?: SubscriptionInfo['lastSequence'];
  acknowledgedCursor?: SubscriptionInfo['acknowledgedCursor'];
}

/** A snapshot of an active subscription. */
export interface SubscriptionInfo {
  readonly sessionId: string;
  readonly subscriptionId: string;
  readonly filter: Filter['source'];
  /** Delivery mode (§4). */
  readonly mode: DeliveryMode;
  /** Epoch milliseconds, or `Infinity`. */
  readonly expiresAt: number;
  /** `delivery.sequence` of the last delivered event. */
  readonly lastSequence?: number | undefined;
  /** The cursor up to which events have been acknowledged (C4). */
  readonly acknowledgedCursor?: string | undefined;
  /** Number of unacknowledged events. */
  readonly pending: number;
}
