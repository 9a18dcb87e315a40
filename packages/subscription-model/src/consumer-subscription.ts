// Marks such as §3, C2 and S-O15 refer to spec/subscription-model.md.
import { defined } from '@aepkit/utils';

import type { Filter } from './filter.js';
import type { DeliveryMode, Message } from './message.js';

/**
 * State of a subscription at its consumer (§3). `waiting`: not requested yet, because the session
 * is not ready. `ended`: its session has ended, and the next one requests it again. `rejected`,
 * `cancelled` and `expired` are final.
 */
export type ConsumerSubscriptionState =
  'waiting' | 'requested' | 'active' | 'rejected' | 'cancelled' | 'expired' | 'ended';

/** A subscription of a consumer. Created by `SubscriptionConsumer.subscribe`. */
export interface ConsumerSubscription {
  readonly filter: Filter;
  readonly state: ConsumerSubscriptionState;
  /** Id from the producer, unique within a session (§6). */
  readonly id: string | undefined;
  /** Delivery mode that the producer announced. Each event states its own mode (§4). */
  readonly mode: DeliveryMode | undefined;
  /**
   * Where to resume after a restart (§5, C6): after the last event that was settled together with
   * all earlier ones. An event is settled if you have processed it, or if you have rejected it and
   * the producer has given up. `undefined` if the transport has no cursors, or no position is known
   * yet.
   */
  readonly cursor: string | undefined;
}

/** A delivered event that the cursor has not passed. */
interface TrackedEvent {
  readonly cursor: string | undefined;
  /** `rejected` and `given-up` each lack the other one to be `settled`. */
  state: 'open' | 'rejected' | 'given-up' | 'settled';
}

/** The mutable part of a {@link ConsumerSubscription}. */
export class TrackedSubscription implements ConsumerSubscription {
  readonly filter: Filter;
  state: ConsumerSubscriptionState = 'waiting';
  id: string | undefined;
  mode: DeliveryMode | undefined;
  /** Id of the `subscription.requested` message, which its answer names. */
  requestId: string | undefined;
  /** Whether it was requested in an earlier session. */
  resumed = false;
  /** Whether it has been active. */
  wasActive = false;
  /**
   * Whether it was requested with a cursor, and the producer has not reported the end of that
   * replay.
   */
  isReplaying = false;
  /**
   * Events after `cursor` by their ids, oldest first. An ambiguous event has no cursor here: see
   * `track`.
   */
  readonly #tracked = new Map<string, TrackedEvent>();
  cursor: string | undefined;
  /** Highest `delivery.sequence` so far. */
  #sequence = -1;
  readonly #maxTracked: number;
  /**
   * Whether events arrived that could not be tracked. The cursor then stays before the first of
   * them until the subscription is requested again.
   */
  #isHeld = false;

  constructor(filter: Filter, maxTracked: number) {
    this.filter = filter;
    this.#maxTracked = maxTracked;
    this.cursor = filter.fromCursor;
  }

  get isFinal(): boolean {
    return this.state === 'rejected' || this.state === 'cancelled' || this.state === 'expired';
  }

  /**
   * Call this when the producer confirms the subscription. A cursor that we already have stays,
   * because the producer's could skip unprocessed events.
   */
  startAt(cursor: string | undefined): void {
    this.#isHeld = false;
    this.cursor ??= cursor;
  }

  /**
   * Call this when the producer reports the end of the replay. That report counts as a settled
   * event at the end of the replay.
   */
  endReplay(reportId: string, cursor: string | undefined): void {
    this.isReplaying = false;
    this.track({ id: reportId, delivery: defined({ cursor }) });
    this.settle(reportId);
  }

  /**
   * Records a delivered event. Skips events older than the newest one, because they belong to the
   * replay of another subscription.
   *
   * @param isAmbiguous whether the event may have been sent for another subscription. Older events
   *   of this one may then still follow. So the cursor never moves to this event, and passes it
   *   only after it is settled
   */
  track({ id, delivery }: Pick<Message, 'id' | 'delivery'>, isAmbiguous = false): void {
    const known = this.#tracked.get(id);
    if (known !== undefined) {
      // A new delivery needs a new answer.
      if (known.state !== 'settled') known.state = 'open';
      return;
    }
    const { sequence, cursor } = delivery ?? {};
    // An event without a cursor cannot be requested again. It may also have overtaken events that
    // have a cursor, so it must not raise `#sequence`.
    if (cursor === undefined) return;
    this.#isHeld ||= this.#tracked.size >= this.#maxTracked;
    if (this.#isHeld) return;
    if (sequence !== undefined && sequence < this.#sequence) return;
    if (!isAmbiguous) this.#sequence = sequence ?? this.#sequence;
    this.#tracked.set(id, { cursor: isAmbiguous ? undefined : cursor, state: 'open' });
  }

  /** Keeps the cursor before all further events, until the subscription is requested again. */
  hold(): void {
    this.#isHeld = true;
  }

  /** Records that the consumer has rejected an event. */
  reject(eventId: string): void {
    const tracked = this.#tracked.get(eventId);
    if (tracked?.state === 'given-up') this.settle(eventId);
    else if (tracked?.state === 'open') tracked.state = 'rejected';
  }

  /**
   * Records that the producer has given up on an event. That alone does not settle it: the consumer
   * may still be processing it, or may never have got to it.
   */
  giveUp(eventId: string): void {
    const tracked = this.#tracked.get(eventId);
    if (tracked?.state === 'rejected') this.settle(eventId);
    else if (tracked?.state === 'open') tracked.state = 'given-up';
  }

  /**
   * Records that an event was processed, or never will be. Moves the cursor past all such events
   * before the oldest open one.
   */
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
