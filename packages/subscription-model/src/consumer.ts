import { createId, type JsonValue } from '@aepkit/envelope';
import { canonicalJson, decodeUtf8 } from '@aepkit/envelope/internal';
import { BoundedMap, defined, own, ownString, Wakeup } from '@aepkit/utils';

import { compileFilter } from './compile-filter.js';
import {
  type ConsumerItem,
  type ConsumerOptions,
  type ConsumerSettings,
  type EventItem,
  resolveConsumerOptions,
} from './consumer-options.js';
import {
  type ConsumerSubscription,
  type ConsumerSubscriptionState,
  TrackedSubscription,
} from './consumer-subscription.js';
import { ConsumerError, MessageError, readWireError, type WireError, wireError } from './errors.js';
import type { FilterSource } from './filter.js';
import {
  isControlType,
  isDeliveryMode,
  type Message,
  MESSAGE_VERSION,
  SPEC_VERSION,
  type Version,
  versionOf,
} from './message.js';
import {
  answeredId,
  createMessage,
  createMessageId,
  type Heartbeat,
  type Incoming,
  isFinal,
  type Outgoing,
  parseIncoming,
  peerHeartbeatMs,
  rejectionMessage,
  type SessionState,
  startHeartbeat,
} from './peer.js';

/** Sent until we know the producer's version, since it ignores the field it doesn't know (C8). */
const BOTH_VERSIONS: Version = { aep_version: MESSAGE_VERSION, spec_version: SPEC_VERSION };
/** A producer cannot make us send heartbeats more often than this. */
const MIN_HEARTBEAT_MS = 100;

/** An item to report, `handled` if there is none, or `undefined` if the message was unexpected. */
type Outcome = ConsumerItem | 'handled' | undefined;

/**
 * The consumer side of the protocol: sessions, subscriptions, deduplication, acknowledgements and
 * cursors (§3 to §5, C2 to C6). It does no I/O, so pass incoming messages to
 * {@link SubscriptionConsumer.receive} and transmit whatever `send` is given.
 *
 * @throws TypeError if `source` is empty
 * @throws RangeError if a limit is invalid
 * @example
 * ```ts
 * const send = (text: string) => socket.send(text);
 * const consumer = new SubscriptionConsumer({ source: 'agent:researcher', send, onItem });
 * consumer.open();
 * const memory = consumer.subscribe({ types: 'memory.*', delivery_mode: 'replayable' });
 * function onItem(item: ConsumerItem) {
 *   if (item.type === 'event') store(item.message).then(() => consumer.processed(item));
 * }
 * ```
 */
export class SubscriptionConsumer {
  readonly #settings: ConsumerSettings;
  /** Ids of the latest events, to detect duplicates (C4). */
  readonly #seenIds: BoundedMap<true>;
  /** Ids in `#seenIds` whose events were passed to `onItem`, but are not processed yet. */
  readonly #pendingIds = new Set<string>();
  readonly #subscriptions = new Set<TrackedSubscription>();
  #state: SessionState = 'closed';
  #sessionId: string | undefined;
  #version = BOTH_VERSIONS;
  #heartbeat: Heartbeat | undefined;
  readonly #sessionEnd = new Wakeup();

  constructor(options: ConsumerOptions) {
    this.#settings = resolveConsumerOptions(options);
    this.#seenIds = new BoundedMap(this.#settings.maxSeen, {
      onEvict: (_, id) => this.#pendingIds.delete(id),
    });
  }

  /** State of the session. `closed` before the first one. */
  get state(): SessionState {
    return this.#state;
  }

  /** Id of the current or last session. */
  get sessionId(): string | undefined {
    return this.#sessionId;
  }

  /** Subscriptions that are active or will be requested again. */
  get subscriptions(): readonly ConsumerSubscription[] {
    return [...this.#subscriptions];
  }

  /**
   * Opens a session (C2) and requests every subscription once the producer is ready. Subscriptions
   * from an earlier session resume at their cursors (C6).
   *
   * @throws {@link ConsumerError} `already-open` if a session is still open
   */
  open(): void {
    if (!isFinal(this.#state)) {
      throw new ConsumerError('already-open', 'the session is still open. Call close() first');
    }
    const { heartbeatMs } = this.#settings;
    this.#sessionId = `sess_${createId()}`;
    this.#state = 'opened';
    this.#version = BOTH_VERSIONS;
    const capabilities =
      heartbeatMs > 0 ? { capabilities: { heartbeat_interval_ms: heartbeatMs } } : {};
    this.#send({
      type: 'session.opened',
      payload: { session_id: this.#sessionId, version: MESSAGE_VERSION, ...capabilities },
    });
  }

  /**
   * Requests a subscription as soon as the session is ready. To resume after a restart, pass the
   * stored cursor as `from_cursor`.
   *
   * @throws {@link FilterError} if the filter is invalid
   */
  subscribe(filter: FilterSource): ConsumerSubscription {
    const subscription = new TrackedSubscription(compileFilter(filter), this.#settings.maxSeen);
    this.#subscriptions.add(subscription);
    if (this.#state === 'ready') this.#request(subscription);
    return subscription;
  }

  /**
   * Cancels a subscription (§3.4). Events already in flight arrive as `late`.
   *
   * @throws {@link ConsumerError} `unknown-subscription` if it has ended or belongs to another
   * consumer
   */
  cancel(handle: ConsumerSubscription): void {
    const subscription = this.#findSubscription((candidate) => candidate === handle);
    if (subscription === undefined) {
      throw new ConsumerError(
        'unknown-subscription',
        'the subscription has ended or belongs to another consumer. Pass one of consumer.subscriptions',
      );
    }
    const { state } = subscription;
    subscription.state = 'cancelled';
    // A requested subscription has no id yet. `#handleCreated` sends the cancellation when the id
    // arrives.
    if (state === 'requested' || state === 'cancelled') return;
    if (state === 'active') this.#sendCancel(subscription);
    else this.#subscriptions.delete(subscription);
  }

  /**
   * Call this once you've processed an event. It acknowledges the event if its mode requires that
   * (C4), and advances the cursors.
   */
  processed({ message, mode }: EventItem): void {
    if (mode === 'best_effort') return;
    this.#pendingIds.delete(message.id);
    // Remember the id again, because newer ones may have evicted it during processing.
    this.#seenIds.set(message.id, true);
    for (const subscription of this.#subscriptions) subscription.settle(message.id);
    this.#acknowledge(message);
  }

  /**
   * Call this if you cannot process an event. The producer redelivers it if the error is retryable
   * (C4, C5). The cursor stays before the event until it is processed, or until the producer gives
   * up on it.
   */
  reject({ message, mode }: EventItem, error: WireError): void {
    if (mode === 'best_effort') return;
    this.#pendingIds.delete(message.id);
    // The redelivery must not count as a duplicate.
    this.#seenIds.delete(message.id);
    for (const subscription of this.#subscriptions) subscription.reject(message.id);
    this.#send(rejectionMessage(message.id, error));
  }

  /**
   * Handles a message from the producer. Invalid ones are rejected and reported to `onItem`, never
   * thrown.
   */
  receive(input: Incoming): void {
    const item = this.#read(input);
    if (item !== undefined) this.#settings.onItem(item);
  }

  /** Resolves when the session has ended. */
  whenEnded(): Promise<void> {
    return isFinal(this.#state) ? Promise.resolve() : this.#sessionEnd.wait();
  }

  /** Call this if the transport has closed. The next `open` resumes the subscriptions. */
  disconnected(): void {
    this.#endSession('closed');
  }

  /** Closes the session (C2) and all its subscriptions (§6). */
  close(reason = 'done'): void {
    if (isFinal(this.#state)) return;
    this.#send({ type: 'session.closed', payload: { session_id: this.#sessionId ?? '', reason } });
    this.#endSession('closed', { reason });
  }

  /** Returns the item to report, if any. */
  #read(input: Incoming): ConsumerItem | undefined {
    if (typeof input === 'object' && 'bad' in input) {
      this.#holdCursors();
      return { type: 'bad', error: undefined, detail: input.bad };
    }
    const parsed = parseIncoming(input, this.#settings);
    if (parsed instanceof MessageError) {
      const { id, type } = parsed.parts;
      // Without an id, we can't reject the event, so it can never settle.
      if (id === undefined) this.#holdCursors();
      // Rejecting a rejection could loop forever.
      if (type?.startsWith('event.') !== true) {
        this.#send(
          rejectionMessage(id, wireError(parsed.wireCode, parsed.message, { reason: parsed.code })),
        );
      }
      return { type: 'bad', error: parsed, detail: parsed.message };
    }
    this.#heartbeat?.resetTimeout();
    if (parsed.type === 'session.ready') this.#version = versionOf(parsed) ?? this.#version;
    // An event can name the session in which it occurred, so its session id is not checked (S-O27).
    if (!isControlType(parsed.type)) return this.#handleEvent(parsed, input);
    const isForThisSession =
      parsed.session_id === undefined || parsed.session_id === this.#sessionId;
    const outcome = isForThisSession ? this.#handleControl(parsed) : undefined;
    if (outcome === 'handled') return undefined;
    return outcome ?? { type: 'ignored', message: parsed };
  }

  /** An unreadable message may have been an event, which the next session can deliver again. */
  #holdCursors(): void {
    for (const subscription of this.#subscriptions) subscription.hold();
  }

  /** Deduplicates events, matches them to active subscriptions and enforces `maxPending` (C4). */
  #handleEvent(message: Message, input: string | Uint8Array): ConsumerItem {
    const { mode = 'best_effort', cursor } = message.delivery ?? {};
    const needsAck = mode !== 'best_effort';
    const isDuplicate = this.#seenIds.has(message.id);
    const isPending = this.#pendingIds.has(message.id);
    // A `best_effort` event is settled on arrival. Any other is settled once it was processed.
    const isSettled = isDuplicate ? !isPending : !needsAck;
    // A duplicate may be new for one of the subscriptions, whose cursor must then move past it too.
    const subscriptions = this.#track(message, isSettled);

    if (isDuplicate || subscriptions.length === 0) {
      // Acknowledge it to stop redeliveries, unless it's pending, in which case `processed` will.
      if (needsAck && !isPending) this.#acknowledge(message);
      return { type: isDuplicate ? 'duplicate' : 'late', message };
    }
    if (needsAck && this.#pendingIds.size >= this.#settings.maxPending) {
      return { type: 'postponed', message };
    }

    this.#seenIds.set(message.id, true);
    if (needsAck) this.#pendingIds.add(message.id);
    return {
      type: 'event',
      message,
      text: typeof input === 'string' ? input : decodeUtf8(input),
      subscriptions,
      mode,
      cursor,
    };
  }

  /** Records an event in the active subscriptions that match it, and returns them. */
  #track(message: Message, isSettled: boolean): TrackedSubscription[] {
    // `matching` includes a cancelled subscription until the producer confirms the cancellation,
    // because its events may be in flight.
    const matching = [...this.#subscriptions].filter(
      ({ id, filter }) => id !== undefined && filter.matches(message),
    );
    // During a replay, subscriptions are at different positions, and an event doesn't say which one
    // it's for (S-O25).
    const isAmbiguous = matching.length > 1 && matching.some(({ isReplaying }) => isReplaying);

    const active = matching.filter(({ state }) => state === 'active');
    for (const subscription of active) {
      subscription.track(message, isAmbiguous);
      if (isSettled) subscription.settle(message.id);
    }
    return active;
  }

  #handleControl(message: Message): Outcome {
    const { payload } = message;
    const subscription = this.#findSubscription(
      ({ id }) => id !== undefined && id === own(payload, 'subscription_id'),
    );
    const error = readWireError(own(payload, 'error'));
    const eventId = ownString(payload, 'original_event_id') ?? '';
    switch (message.type) {
      case 'session.ready':
        return this.#handleReady(payload);
      case 'session.heartbeat':
        return 'handled';
      case 'session.closed':
        return this.#endSession('closed', { reason: ownString(payload, 'reason') });
      case 'session.error':
        return this.#endSession('error', { error });
      case 'subscription.created':
        return this.#handleCreated(message);
      case 'subscription.rejected':
        return this.#handleRejected(this.#findRequester(message), error);
      case 'subscription.cancelled':
        if (subscription === undefined) return undefined;
        return this.#finish({ type: 'cancelled', subscription });
      case 'subscription.expired':
        if (subscription === undefined) return undefined;
        return this.#finish({
          type: 'expired',
          subscription,
          reason: ownString(payload, 'reason'),
        });
      case 'event.replayed':
        return this.#handleReplayed(message, subscription);
      case 'event.redelivered':
        return { type: 'redelivered', eventId, attempt: ownNumber(payload, 'attempt') };
      case 'event.dead_lettered':
        // Naming the subscription is only recommended.
        for (const each of subscription === undefined ? this.#subscriptions : [subscription]) {
          each.giveUp(eventId);
        }
        return { type: 'dead-letter', eventId, subscription, error };
      case 'event.rejected': {
        const messageId = answeredId(message);
        const request = this.#findSubscription(
          ({ requestId, state }) => requestId === messageId && state === 'requested',
        );
        return (
          this.#handleRejected(request, error) ?? { type: 'message-rejected', messageId, error }
        );
      }
      default:
        return undefined;
    }
  }

  #handleReplayed({ id, payload }: Message, target: TrackedSubscription | undefined): Outcome {
    // Our producer names the subscription. The draft does not require that, so the fallback is the
    // oldest subscription that is replaying.
    const subscription =
      target ?? this.#findSubscription((each) => each.id !== undefined && each.isReplaying);
    const toCursor = ownString(payload, 'to_cursor');
    subscription?.endReplay(id, toCursor);
    return {
      type: 'replayed',
      fromCursor: ownString(payload, 'from_cursor'),
      toCursor,
      count: ownNumber(payload, 'events_replayed'),
    };
  }

  #handleReady(payload: Message['payload']): Outcome {
    if (ownString(payload, 'session_id') !== this.#sessionId || this.#state !== 'opened') {
      return undefined;
    }
    this.#state = 'ready';
    const { heartbeatMs, onItem } = this.#settings;
    const sessionId = this.#sessionId ?? '';
    const producerIntervalMs = peerHeartbeatMs(payload);
    const beat = (): void =>
      this.#send({ type: 'session.heartbeat', payload: { session_id: sessionId } });
    // The producer may drop us without heartbeats, but we only expect its own if we asked for them.
    if (producerIntervalMs > 0) {
      this.#heartbeat = startHeartbeat(
        Math.max(producerIntervalMs, MIN_HEARTBEAT_MS),
        beat,
        (error) => this.#endSession('error', { error }),
        heartbeatMs > 0 ? Math.max(producerIntervalMs, heartbeatMs) : Infinity,
      );
    }
    onItem({ type: 'ready', sessionId, capabilities: own(payload, 'capabilities') ?? null });
    for (const subscription of this.#subscriptions) {
      if (subscription.state === 'waiting' || subscription.state === 'ended') {
        this.#request(subscription);
      }
    }
    return 'handled';
  }

  #request(subscription: TrackedSubscription): void {
    if (this.#state !== 'ready') return;
    subscription.resumed = subscription.state === 'ended';
    subscription.isReplaying = subscription.cursor !== undefined;
    subscription.state = 'requested';
    // Store the id first, because an in-process transport can respond before `send` returns.
    subscription.requestId = createMessageId();
    this.#send({
      id: subscription.requestId,
      type: 'subscription.requested',
      payload: toRequestPayload(subscription),
    });
  }

  #handleCreated(message: Message): Outcome {
    const { payload } = message;
    const subscription = this.#findRequester(message);
    const id = ownString(payload, 'subscription_id');
    if (subscription === undefined || id === undefined) return undefined;
    subscription.id = id;
    if (subscription.state === 'cancelled') this.#sendCancel(subscription);
    if (subscription.state !== 'requested') return 'handled';
    // If the subscription was active before and was requested again without a cursor, events may be
    // missing.
    const gap = subscription.wasActive && !subscription.isReplaying;
    subscription.state = 'active';
    subscription.wasActive = true;
    const mode = own(payload, 'delivery_mode');
    subscription.mode = isDeliveryMode(mode) ? mode : undefined;
    subscription.startAt(ownString(payload, 'cursor'));
    return { type: 'created', subscription, resumed: subscription.resumed, gap };
  }

  #handleRejected(subscription: TrackedSubscription | undefined, error: WireError): Outcome {
    if (subscription === undefined) return undefined;
    return this.#finish({ type: 'rejected', subscription, error, resumed: subscription.resumed });
  }

  /** Moves a subscription to the item's final state, unless it was already cancelled. */
  #finish(
    item: ConsumerItem & {
      readonly type: ConsumerSubscriptionState;
      readonly subscription: TrackedSubscription;
    },
  ): Outcome {
    const subscription: TrackedSubscription = item.subscription;
    if (!subscription.isFinal) subscription.state = item.type;
    this.#subscriptions.delete(subscription);
    return item;
  }

  /**
   * Returns the subscription whose request a message answers. `causation_id` is only recommended
   * (S-O20), so the fallbacks are the echoed filter, and then the oldest request.
   */
  #findRequester({ causation_id: cause, payload }: Message): TrackedSubscription | undefined {
    const pendingRequests = [...this.#subscriptions].filter(
      ({ id, requestId }) => requestId !== undefined && id === undefined,
    );
    if (cause !== undefined) return pendingRequests.find(({ requestId }) => requestId === cause);
    const echoedFilter = canonicalJson(own(payload, 'filter') ?? null);
    return (
      pendingRequests.find((each) => canonicalJson(toRequestPayload(each)) === echoedFilter) ??
      pendingRequests[0]
    );
  }

  #findSubscription(
    test: (subscription: TrackedSubscription) => boolean,
  ): TrackedSubscription | undefined {
    return [...this.#subscriptions].find(test);
  }

  #endSession(
    state: 'closed' | 'error',
    { reason, error }: { reason?: string | undefined; error?: WireError } = {},
  ): Outcome {
    if (isFinal(this.#state)) return 'handled';
    this.#state = state;
    this.#heartbeat?.stop();
    this.#heartbeat = undefined;
    // Subscriptions end with the session (§6), but unfinished ones are requested again in the next.
    for (const subscription of this.#subscriptions) {
      subscription.id = undefined;
      subscription.requestId = undefined;
      if (subscription.isFinal) this.#subscriptions.delete(subscription);
      else if (subscription.state !== 'waiting') subscription.state = 'ended';
    }
    this.#sessionEnd.wake();
    this.#settings.onItem({ type: 'session-ended', state, reason, error });
    return 'handled';
  }

  #sendCancel({ id }: ConsumerSubscription): void {
    this.#send({ type: 'subscription.cancelled', payload: { subscription_id: id ?? '' } });
  }

  #acknowledge({ id, delivery }: Message): void {
    this.#send({
      type: 'event.acknowledged',
      payload: defined({ acknowledged_event_id: id, cursor: delivery?.cursor }),
      causation_id: id,
    });
  }

  /** Sends a message in the session, unless it has ended. */
  #send(outgoing: Outgoing): void {
    if (isFinal(this.#state)) return;
    const address = { target: this.#settings.target, session_id: this.#sessionId };
    const message = createMessage(this.#settings, this.#version, Object.assign(address, outgoing));
    this.#settings.send(JSON.stringify(message));
  }
}

function toRequestPayload({ filter, cursor }: ConsumerSubscription): JsonValue {
  return { ...filter.source, ...defined({ from_cursor: cursor }) };
}

function ownNumber(payload: JsonValue, name: string): number | undefined {
  const value = own(payload, name);
  return typeof value === 'number' ? value : undefined;
}
