import { defined } from '@aepkit/utils';

import type { Filter } from './filter.js';
import type { DeliveryMode, Message } from './message.js';

/**
 * A subscription's state, as the consumer sees it (§3).
 *
 * - `waiting`: not requested yet, because the session isn't ready.
 * - `ended`: its session ended, and the next one will request it again.
 * - `rejected`, `cancelled` and `expired` are final.
 */
export type ConsumerSubscriptionState =
  'waiting' | 'requested' | 'active' | 'rejected' | 'cancelled' | 'expired' | 'ended';

/** The handle returned by `SubscriptionConsumer.subscribe`. */
export interface ConsumerSubscription {
  readonly filter: Filter;
  readonly state: ConsumerSubscriptionState;
  /** Id from the producer, unique within a session (§6). */
  readonly id: string | undefined;
  /** Delivery mode that the producer announced. Each event states its own mode (§4). */
  readonly mode: DeliveryMode | undefined;
  /**
   * Where to resume after a restart (§5, C6): every event up to here is settled, meaning that you
   * processed it, or rejected it and the producer gave up. `undefined` if the transport has no
   * cursors or no position is known yet.
   *
   * After an unreadable message, it stays where it is for the rest of the session. During a replay,
   * an event that matches several subscriptions advances none of their cursors until the `replayed`
   * item. Store it after those items too.
   */
  readonly cursor: string | undefined;
}

/** A delivered event that the cursor has not passed. */
interface TrackedEvent {
  readonly cursor: string | undefined;
  /** An unprocessed event only settles once it has been both `rejected` and `given-up`. */
  state: 'open' | 'rejected' | 'given-up' | 'settled';
}

/** The mutable part of a {@link ConsumerSubscription}. */
export class TrackedSubscription implements ConsumerSubscription {
  readonly filter: Filter;
  state: ConsumerSubscriptionState = 'waiting';
  id: string | undefined;
  mode: DeliveryMode | undefined;
  /** The `subscription.requested` message's id, for matching the response. */
  requestId: string | undefined;
  /** Whether it was requested in an earlier session. */
  resumed = false;
  wasActive = false;
  /** True from a request with a cursor until the producer reports the end of the replay. */
  isReplaying = false;
  /**
   * Events after `cursor`, keyed by id, oldest first. Ambiguous ones have no cursor (see `track`).
   */
  readonly #tracked = new Map<string, TrackedEvent>();
  cursor: string | undefined;
  /** Highest `delivery.sequence` so far. */
  #maxSequence = -1;
  readonly #maxTracked: number;
  /** Set if an event couldn't be tracked, which pins the cursor before it until we resubscribe. */
  #isCursorPinned = false;

  constructor(filter: Filter, maxTracked: number) {
    this.filter = filter;
    this.#maxTracked = maxTracked;
    this.cursor = filter.fromCursor;
  }

  get isFinal(): boolean {
    return this.state === 'rejected' || this.state === 'cancelled' || this.state === 'expired';
  }

  /**
   * Handles the producer's confirmation. An existing cursor wins, because the producer's could skip
   * unprocessed events.
   */
  startAt(cursor: string | undefined): void {
    this.#isCursorPinned = false;
    this.cursor ??= cursor;
  }

  /**
   * Treats `event.replayed` as a settled event, so that the cursor can advance to the replay's end.
   */
  endReplay(reportId: string, cursor: string | undefined): void {
    this.isReplaying = false;
    this.track({ id: reportId, delivery: defined({ cursor }) });
    this.settle(reportId);
  }

  /**
   * Records a delivery, ignoring out-of-order events, which belong to another subscription's
   * replay.
   *
   * @param isAmbiguous whether the event may have been sent for another subscription, so that older
   * events could still follow. It then blocks the cursor until settled, but never advances it.
   */
  track({ id, delivery }: Pick<Message, 'id' | 'delivery'>, isAmbiguous = false): void {
    const existing = this.#tracked.get(id);
    if (existing !== undefined) {
      // A redelivery reopens the event.
      if (existing.state !== 'settled') existing.state = 'open';
      return;
    }
    const { sequence, cursor } = delivery ?? {};
    // An event without a cursor cannot be requested again. It may also have overtaken events that
    // have a cursor, so it must not raise `#maxSequence`.
    if (cursor === undefined) return;
    this.#isCursorPinned ||= this.#tracked.size >= this.#maxTracked;
    if (this.#isCursorPinned) return;
    if (sequence !== undefined && sequence < this.#maxSequence) return;
    if (!isAmbiguous) this.#maxSequence = sequence ?? this.#maxSequence;
    this.#tracked.set(id, { cursor: isAmbiguous ? undefined : cursor, state: 'open' });
  }

  /** Stops the cursor from passing any later event until we resubscribe. */
  hold(): void {
    this.#isCursorPinned = true;
  }

  /** Records that the consumer has rejected an event. */
  reject(eventId: string): void {
    const tracked = this.#tracked.get(eventId);
    if (tracked?.state === 'given-up') this.settle(eventId);
    else if (tracked?.state === 'open') tracked.state = 'rejected';
  }

  /**
   * Records that the producer gave up on an event. That alone doesn't settle it, because the
   * consumer may still be processing it, or may not have started.
   */
  giveUp(eventId: string): void {
    const tracked = this.#tracked.get(eventId);
    if (tracked?.state === 'rejected') this.settle(eventId);
    else if (tracked?.state === 'open') tracked.state = 'given-up';
  }

  /** Marks an event as done, and advances the cursor up to the oldest unsettled one. */
  settle(eventId: string): void {
    const tracked = this.#tracked.get(eventId);
    if (tracked !== undefined) tracked.state = 'settled';
    for (const [id, { cursor, state }] of this.#tracked) {
      if (state !== 'settled') return;
      this.#tracked.delete(id);
      this.cursor = cursor ?? this.cursor;
    }
  }
}
