// Marks such as §3, C2 and S-O15 refer to spec/subscription-model.md.
import { checkLimit, resolveLimits } from '@aepkit/utils';

import { type FilterLimits, resolveFilterLimits } from './compile-filter.js';
import type { WireError } from './errors.js';
import { type EventStream, memoryStream } from './event-stream.js';
import type { Filter } from './filter.js';
import { DELIVERY_MODES, type DeliveryMode, type Message } from './message.js';
import { type PeerOptions, resolvePeerOptions } from './peer.js';

/**
 * The consumer that requests a subscription, for callbacks. `I` is your own type for identities.
 */
export interface Subscriber<I = unknown> {
  /** The identity passed to `connect`. */
  readonly identity: I | undefined;
  readonly sessionId: string;
}

const DEFAULT_LIMITS = {
  /** Maximum number of active subscriptions per session. Default: 100. */
  maxSubscriptionsPerSession: 100,
  /** Maximum number of active subscriptions. Default: 100,000. */
  maxSubscriptions: 100_000,
  /** Maximum total size of active filters per connection, in bytes. Default: 1 MiB. */
  maxFilterBytesPerConnection: 1_048_576,
  /** Maximum number of sessions per connection, including ended ones. Default: 64. */
  maxSessions: 64,
  /** Maximum length of session ids and sources. Default: 256. */
  maxIdLength: 256,
  /**
   * Maximum number of events between the oldest unacknowledged one and the newest, per session.
   * Default: 256.
   */
  maxUnacknowledged: 256,
  /** Maximum total size of these events in bytes. A single event may be larger. Default: 8 MiB. */
  maxUnacknowledgedBytes: 8_388_608,
  /**
   * Maximum number of control messages that are sent to a connection while it is full. One more
   * closes the connection. Default: 1,024.
   */
  maxControlBacklog: 1_024,
};

/** Options of a {@link SubscriptionProducer}. Limits are positive integers or `Infinity`. */
export interface ProducerOptions<I = unknown>
  extends PeerOptions, FilterLimits, Readonly<Partial<typeof DEFAULT_LIMITS>> {
  /** The events to deliver and replay. Default: `memoryStream()`. */
  readonly stream?: EventStream;
  /**
   * Supported delivery modes. Must include `best_effort`. Requests for stronger modes are
   * downgraded. Default: all.
   */
  readonly modes?: readonly DeliveryMode[];
  /**
   * Rejects a request for an unsupported mode with this message, instead of downgrading it.
   * Default: `false`.
   */
  readonly rejectDowngrade?: string | false;
  /** Lifetime of a subscription in milliseconds. Default: `Infinity`. */
  readonly lifetimeMs?: number;
  /**
   * When to redeliver an event. Default: three deliveries, each with 30 seconds for its
   * acknowledgement.
   */
  readonly retry?: RetryPolicy;
  /**
   * Decides whether a subscriber may use a filter (C7). Return `false` or a reason to reject it as
   * `unauthorized`. Default: all filters are allowed.
   */
  readonly authorize?: (filter: Filter, subscriber: Subscriber<I>) => boolean | string;
  /**
   * Decides whether a subscriber may receive an event, for example one from another tenant (C7).
   * Default: all events are visible.
   */
  readonly visible?: (message: Message, subscriber: Subscriber<I>) => boolean;
  /**
   * Receives a peer's messages that aren't about subscriptions, with their original text. You can
   * pass that text to `publish`.
   */
  readonly onMessage?: (
    message: Message,
    sender: { readonly identity: I | undefined; readonly text: string },
  ) => void;
  /** Receives losses and errors. Must not throw. */
  readonly onIncident?: (incident: ProducerIncident) => void;
}

/** {@link ProducerOptions} with defaults. */
export type ProducerSettings = Required<ProducerOptions> & {
  readonly retry: Required<RetryPolicy>;
};

/** Adds defaults. Throws RangeError or TypeError. */
export function resolveProducerOptions(options: ProducerOptions): ProducerSettings {
  const modes = DELIVERY_MODES.filter((mode) => options.modes?.includes(mode) ?? true);
  if (!modes.includes('best_effort')) {
    throw new RangeError(
      'modes must include best_effort, because a subscription never gets a stronger mode than requested',
    );
  }
  return {
    ...resolvePeerOptions(options),
    ...resolveFilterLimits(options),
    ...resolveLimits(options, DEFAULT_LIMITS),
    modes,
    rejectDowngrade: options.rejectDowngrade ?? false,
    stream: options.stream ?? memoryStream(),
    // Not in `DEFAULT_LIMITS`, because `resolveLimits` limits names that end in `Ms` to the 24.8
    // days of one timer.
    lifetimeMs: checkLimit('lifetimeMs', options.lifetimeMs ?? Infinity),
    retry: resolveRetry(options.retry),
    authorize: options.authorize ?? (() => true),
    visible: options.visible ?? (() => true),
    onMessage: options.onMessage ?? (() => undefined),
    onIncident: options.onIncident ?? (() => undefined),
  };
}

/**
 * When to redeliver an unacknowledged event (C4, C5). Retry hints in events are passed on, but not
 * used.
 */
export interface RetryPolicy {
  /** Maximum number of deliveries. `Infinity` means no limit. Default: 3. */
  readonly maxAttempts?: number;
  /** Delay before the second delivery in milliseconds. Default: 1,000. */
  readonly backoffMs?: number;
  /** Factor for each further delay, at least 1. Default: 2. */
  readonly backoffMultiplier?: number;
  /** Longest delay in milliseconds. Default: 30,000. */
  readonly maxBackoffMs?: number;
  /**
   * Acknowledgement timeout in milliseconds. With `Infinity`, only rejected events are delivered
   * again. Default: 30,000.
   */
  readonly ackTimeoutMs?: number;
}

/** Adds defaults. Throws RangeError. */
function resolveRetry(policy: RetryPolicy = {}): Required<RetryPolicy> {
  const backoffMultiplier = policy.backoffMultiplier ?? 2;
  if (!Number.isFinite(backoffMultiplier) || backoffMultiplier < 1) {
    throw new RangeError('retry.backoffMultiplier must be a number, 1 or more');
  }
  return {
    maxAttempts: checkLimit('retry.maxAttempts', policy.maxAttempts ?? 3),
    backoffMs: checkLimit('retry.backoffMs', policy.backoffMs ?? 1_000, 0),
    backoffMultiplier,
    maxBackoffMs: checkLimit('retry.maxBackoffMs', policy.maxBackoffMs ?? 30_000, 0),
    ackTimeoutMs: checkLimit('retry.ackTimeoutMs', policy.ackTimeoutMs ?? 30_000),
  };
}

/**
 * Returns the delay between the acknowledgement timeout and delivery `attempt + 1`, in milliseconds
 * (C5).
 */
export function retryDelayMs(policy: Required<RetryPolicy>, attempt: number): number {
  // After many attempts the power is Infinity, and 0 times Infinity is NaN.
  if (policy.backoffMs === 0) return 0;
  return Math.min(
    policy.backoffMs * policy.backoffMultiplier ** (attempt - 1),
    policy.maxBackoffMs,
  );
}

/** Losses and errors for the operator of a producer. */
export type ProducerIncident =
  /** A `best_effort` event was dropped, because its consumer reads too slowly. */
  | { readonly type: 'dropped'; readonly sessionId: string; readonly message: Message }
  /** The event was rejected or not acknowledged in time, and will not be delivered again (C5). */
  | {
      readonly type: 'dead-letter';
      readonly sessionId: string;
      readonly subscriptionId: string;
      readonly message: Message;
      readonly attempts: number;
      /** Whether the consumer has rejected the last delivery, or has not answered it. */
      readonly cause: 'rejected' | 'timeout';
      readonly error: WireError;
    }
  /** The subscription was ended, because the stream has dropped events that it still needed. */
  | { readonly type: 'events-lost'; readonly sessionId: string; readonly subscriptionId: string }
  /** A peer did not read the answers to its requests. Its connection was closed. */
  | { readonly type: 'overloaded' }
  /**
   * The function `send` that was passed to `connect` threw an error, or `visible` did for a live
   * event. The connection was closed.
   */
  | { readonly type: 'connection-failed'; readonly error: unknown }
  /**
   * Opening or reading the stream failed, or `visible` threw an error for an event that was read
   * from it.
   */
  | { readonly type: 'stream-failed'; readonly sessionId: string; readonly error: unknown };
