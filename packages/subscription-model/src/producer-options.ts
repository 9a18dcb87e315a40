import { checkLimit, checkOptionNames, type OptionNames, resolveLimits } from '@aepkit/utils';

import { type FilterLimits, resolveFilterLimits } from './compile-filter.js';
import type { WireError } from './errors.js';
import { type EventStream, memoryStream } from './event-stream.js';
import { canMatchMessages, type Filter } from './filter.js';
import { DELIVERY_MODES, type DeliveryMode, type Message } from './message.js';
import { type PeerOptions, resolvePeerOptions } from './peer.js';

/** Identifies a consumer in callbacks. `I` is your own identity type. */
export interface Subscriber<I = unknown> {
  /** The identity passed to `connect`. */
  readonly identity: I | undefined;
  readonly sessionId: string;
}

const DEFAULT_LIMITS = {
  /**
   * Maximum number of active subscriptions per session.
   *
   * @defaultValue 100
   */
  maxSubscriptionsPerSession: 100,
  /**
   * Maximum number of active subscriptions.
   *
   * @defaultValue 100_000
   */
  maxSubscriptions: 100_000,
  /**
   * Maximum total size of active filters per connection, in bytes.
   *
   * @defaultValue 1 MiB
   */
  maxFilterBytesPerConnection: 1_048_576,
  /**
   * Maximum number of sessions per connection, including ended ones.
   *
   * @defaultValue 64
   */
  maxSessions: 64,
  /**
   * Maximum length of session ids and sources.
   *
   * @defaultValue 256
   */
  maxIdLength: 256,
  /**
   * Maximum number of events between the oldest unacknowledged one and the newest, per session.
   *
   * @defaultValue 256
   */
  maxUnacknowledged: 256,
  /**
   * Maximum total size of unacknowledged events in bytes, which a single event may exceed.
   *
   * @defaultValue 8 MiB
   */
  maxUnacknowledgedBytes: 8_388_608,
  /**
   * How many control messages can queue under backpressure before the connection is closed.
   *
   * @defaultValue 1_024
   */
  maxControlBacklog: 1_024,
};

/** Options for `SubscriptionProducer`. Each limit is a positive integer or `Infinity`. */
export interface ProducerOptions<I = unknown>
  extends PeerOptions, FilterLimits, Readonly<Partial<typeof DEFAULT_LIMITS>> {
  /**
   * The events to deliver and replay.
   *
   * @defaultValue `memoryStream()`
   */
  readonly stream?: EventStream;
  /**
   * Supported delivery modes. Must include `best_effort`. Requests for stronger modes are
   * downgraded.
   *
   * @defaultValue all
   */
  readonly modes?: readonly DeliveryMode[];
  /**
   * Rejects a request for an unsupported mode with this message, instead of downgrading it.
   *
   * @defaultValue `false`
   */
  readonly rejectDowngrade?: string | false;
  /**
   * Lifetime of a subscription in milliseconds.
   *
   * @defaultValue `Infinity`
   */
  readonly lifetimeMs?: number;
  /**
   * When to redeliver an event.
   *
   * @defaultValue three deliveries, each with 30 seconds for its acknowledgement
   */
  readonly retry?: RetryPolicy;
  /**
   * Decides whether any event could ever match a filter. Return a reason to reject the request,
   * rather than leave its subscription silent (S-O39).
   *
   * @defaultValue rejects `types` that only fit control messages, or no valid type at all
   */
  readonly canMatch?: (filter: Filter) => true | string;
  /**
   * Decides whether a subscriber may use a filter (C7). Return `false` or a reason to reject it as
   * `unauthorized`.
   *
   * @defaultValue all filters are allowed
   */
  readonly authorize?: (filter: Filter, subscriber: Subscriber<I>) => boolean | string;
  /**
   * Decides whether a subscriber may receive an event, for example one from another tenant (C7).
   *
   * @defaultValue all events are visible
   */
  readonly visible?: (message: Message, subscriber: Subscriber<I>) => boolean;
  /**
   * Receives a peer's messages that aren't about subscriptions, with their original text. You can
   * pass that text to `publish`.
   *
   * @defaultValue such messages are answered with `event.rejected` (S-O40)
   */
  readonly onMessage?: (
    message: Message,
    sender: { readonly identity: I | undefined; readonly text: string },
  ) => void;
  /** Receives losses and errors. Must not throw. */
  readonly onIncident?: (incident: ProducerIncident) => void;
}

const OPTIONS: OptionNames<ProducerOptions> = {
  stream: true,
  modes: true,
  rejectDowngrade: true,
  retry: true,
  canMatch: true,
  authorize: true,
  visible: true,
  onMessage: true,
  onIncident: true,
  source: true,
  lifetimeMs: true,
  heartbeatMs: true,
  maxMessageBytes: true,
  maxFilterBytes: true,
  maxValues: true,
  maxSegments: true,
  ...DEFAULT_LIMITS,
};

export type ProducerSettings = Required<Omit<ProducerOptions, 'onMessage'>> & {
  readonly onMessage: ProducerOptions['onMessage'];
  readonly retry: Required<RetryPolicy>;
};

export function resolveProducerOptions(options: ProducerOptions): ProducerSettings {
  checkOptionNames('SubscriptionProducer', options, OPTIONS);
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
    // Not in `DEFAULT_LIMITS`, because `resolveLimits` caps durations at a timer's 24.8 days.
    lifetimeMs: checkLimit('lifetimeMs', options.lifetimeMs ?? Infinity),
    retry: resolveRetry(options.retry),
    canMatch: options.canMatch ?? canMatchMessages,
    authorize: options.authorize ?? (() => true),
    visible: options.visible ?? (() => true),
    onMessage: options.onMessage,
    onIncident: options.onIncident ?? (() => undefined),
  };
}

/**
 * When to redeliver an unacknowledged event (C4, C5). Retry hints in events are passed on, but not
 * used.
 */
export interface RetryPolicy {
  /**
   * Maximum number of deliveries. `Infinity` means no limit.
   *
   * @defaultValue 3
   */
  readonly maxAttempts?: number;
  /**
   * Delay before the second delivery in milliseconds.
   *
   * @defaultValue 1_000
   */
  readonly backoffMs?: number;
  /**
   * Multiplies the delay after each attempt. At least 1.
   *
   * @defaultValue 2
   */
  readonly backoffMultiplier?: number;
  /**
   * Longest delay in milliseconds.
   *
   * @defaultValue 30_000
   */
  readonly maxBackoffMs?: number;
  /**
   * Acknowledgement timeout in milliseconds. It restarts whenever the consumer acknowledges or
   * rejects an earlier event. With `Infinity`, only rejected events are delivered again.
   *
   * @defaultValue 30_000
   */
  readonly ackTimeoutMs?: number;
}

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

/** A loss or error that the producer's operator should know about. */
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
      /** Whether the last delivery was rejected or went unanswered. */
      readonly cause: 'rejected' | 'timeout';
      readonly error: WireError;
    }
  /** The subscription ended because the stream evicted events that it still needed. */
  | { readonly type: 'events-lost'; readonly sessionId: string; readonly subscriptionId: string }
  /** The connection was closed because the peer stopped reading responses. */
  | { readonly type: 'overloaded' }
  /** The connection was closed because `send` threw, or `visible` threw for a live event. */
  | { readonly type: 'connection-failed'; readonly error: unknown }
  /** Opening or reading the stream failed, or `visible` threw for a stored event. */
  | { readonly type: 'stream-failed'; readonly sessionId: string; readonly error: unknown };
