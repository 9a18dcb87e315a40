import type { JsonValue } from '@aepkit/envelope';
import { resolveLimits } from '@aepkit/utils';

import type { ConsumerSubscription } from './consumer-subscription.js';
import type { MessageError, WireError } from './errors.js';
import { DEFAULT_MAX_DELIVERY_BYTES, type DeliveryMode, type Message } from './message.js';
import { type PeerOptions, resolvePeerOptions } from './peer.js';

/** Options for `SubscriptionConsumer`. Each limit is a positive integer or `Infinity`. */
export interface ConsumerOptions extends PeerOptions {
  /** The `target` to set on outgoing messages, such as `memory:main`. */
  readonly target?: string;
  /** Sends the text of one message. */
  readonly send: (text: string) => unknown;
  /** Receives every event and status change. */
  readonly onItem: (item: ConsumerItem) => void;
  /**
   * Maximum number of event ids that are remembered to detect duplicates.
   *
   * @defaultValue 10_000
   */
  readonly maxSeen?: number;
  /**
   * Maximum number of events still waiting to be processed. Any more are reported as `postponed`.
   *
   * @defaultValue 1_024
   */
  readonly maxPending?: number;
}

export type ConsumerSettings = ConsumerOptions & Required<Omit<ConsumerOptions, 'target'>>;

export function resolveConsumerOptions(options: ConsumerOptions): ConsumerSettings {
  return {
    ...options,
    ...resolvePeerOptions(options, DEFAULT_MAX_DELIVERY_BYTES),
    ...resolveLimits(options, { maxSeen: 10_000, maxPending: 1_024 }),
  };
}

/** An event to process. Unless its mode is `best_effort`, call `processed` afterwards. */
export interface EventItem {
  readonly type: 'event';
  readonly message: Message;
  /** The raw JSON. Unlike `message`, it preserves integers above 2^53. */
  readonly text: string;
  /** The active subscriptions whose filters match, computed locally (S-O25). */
  readonly subscriptions: readonly ConsumerSubscription[];
  /** Delivery mode of this event (§4). */
  readonly mode: DeliveryMode;
  /** Opaque position after the event (§5), or `undefined` if the transport has no cursors. */
  readonly cursor: string | undefined;
}

/** An event or a status change, as passed to `onItem`. */
export type ConsumerItem =
  | EventItem
  /** The session is ready (C2). */
  | { readonly type: 'ready'; readonly sessionId: string; readonly capabilities: JsonValue }
  /**
   * The subscription is active. `resumed` means that it existed in an earlier session, and `gap`
   * that it had no cursor to resume from, so events may be missing.
   */
  | {
      readonly type: 'created';
      readonly subscription: ConsumerSubscription;
      readonly resumed: boolean;
      readonly gap: boolean;
    }
  | {
      readonly type: 'rejected';
      readonly subscription: ConsumerSubscription;
      readonly error: WireError;
      readonly resumed: boolean;
    }
  /** The producer has confirmed a cancellation. */
  | { readonly type: 'cancelled'; readonly subscription: ConsumerSubscription }
  /** The subscription expired. `reason` is set if it ended before its lifetime was up. */
  | {
      readonly type: 'expired';
      readonly subscription: ConsumerSubscription;
      readonly reason: string | undefined;
    }
  /** An event that was delivered before. It is acknowledged again if it was processed (C4). */
  | { readonly type: 'duplicate'; readonly message: Message }
  /**
   * An event that was in flight when its subscription ended (§3.4, §3.5). It's acknowledged
   * automatically.
   */
  | { readonly type: 'late'; readonly message: Message }
  /**
   * An event that arrived while `maxPending` others were unprocessed. It isn't acknowledged, so the
   * producer will redeliver it.
   */
  | { readonly type: 'postponed'; readonly message: Message }
  /** The replay is complete (C4), or the cursor has moved past events that didn't match (S-O43). */
  | {
      readonly type: 'replayed';
      readonly fromCursor: string | undefined;
      readonly toCursor: string | undefined;
      readonly count: number | undefined;
    }
  /** An event will be sent again (C4). */
  | { readonly type: 'redelivered'; readonly eventId: string; readonly attempt: number | undefined }
  /** The producer has given up on an event (C5). */
  | {
      readonly type: 'dead-letter';
      readonly eventId: string;
      readonly subscription: ConsumerSubscription | undefined;
      readonly error: WireError;
    }
  /** The producer has rejected one of our messages. */
  | {
      readonly type: 'message-rejected';
      readonly messageId: string | undefined;
      readonly error: WireError;
    }
  /** The session and all its subscriptions have ended (§6). `open` requests them again. */
  | {
      readonly type: 'session-ended';
      readonly state: 'closed' | 'error';
      readonly reason: string | undefined;
      readonly error: WireError | undefined;
    }
  /** A control message that isn't valid for this session or its current state. */
  | { readonly type: 'ignored'; readonly message: Message }
  /** The producer sent data that isn't a valid message. */
  | { readonly type: 'bad'; readonly error: MessageError | undefined; readonly detail: string };
