import { type AepEvent, comparePositions, positionOf } from '@aepkit/envelope';
import { isNextPosition, type SeqPosition } from '@aepkit/envelope/internal';

import type { Delivery } from './contracts.js';
import type { Exhausted } from './event-log.js';
import type { LiveSubscription } from './fanout.js';

/** Condition on the Event that a marker waits for. */
export interface GapCondition {
  /** The Event is at or after this position: earlier ones came before the loss. */
  readonly from?: SeqPosition;
  /** The consumer resumed after this position, and nothing was known of the session. The Event shows whether any is missing. */
  readonly after?: SeqPosition;
}

/** Maximum number of sessions with a pending marker. */
export const MAX_GAP_SESSIONS = 20_000;
/** Maximum length of their names, in UTF-16 units. */
export const MAX_GAP_LENGTH: number = 8 * 1024 * 1024;

/**
 * Gap markers that have no earliest position to name yet. Each is sent before the next Event of its session, with the position of that
 * Event. Otherwise the consumer would not notice the gap (AEP-0003 §5).
 */
export class PendingGapMarkers {
  readonly #bySession = new Map<string, Map<LiveSubscription, GapCondition>>();
  readonly #maxUncertain: number;
  /** UTF-16 units of the names of the sessions. */
  #length = 0;
  /** Number of markers with `after`. Only the next Event shows whether they are needed. */
  #uncertain = 0;

  /** @param maxUncertain limit of sessions that the log has never seen. A consumer can name any number of them, so the rest is ignored. */
  constructor(maxUncertain: number) {
    this.#maxUncertain = maxUncertain;
  }

  get empty(): boolean {
    return this.#bySession.size === 0;
  }

  /** Returns `false` if there is no room and a loss could go unnoticed. An upstream can name any number of sessions. */
  add(session: string, subscription: LiveSubscription, condition: GapCondition = {}): boolean {
    const waiting = this.#bySession.get(session);
    const known = waiting?.get(subscription);
    const isUncertain = condition.after !== undefined;
    if (isUncertain) {
      if (known !== undefined || this.#uncertain >= this.#maxUncertain) return true;
    } else if (known !== undefined && known.after === undefined && isEarlier(known.from, condition.from)) {
      // The earlier loss comes first, and its marker covers the later one as well.
      return true;
    }
    if (waiting === undefined && (this.#bySession.size >= MAX_GAP_SESSIONS || this.#length + session.length > MAX_GAP_LENGTH)) return isUncertain;
    if (isUncertain) this.#uncertain++;
    else if (known?.after !== undefined) this.#uncertain--;
    if (waiting === undefined) this.#length += session.length;
    this.#bySession.set(session, (waiting ?? new Map<LiveSubscription, GapCondition>()).set(subscription, condition));
    return true;
  }

  /** Removes and returns the markers that have to be sent before these Events. */
  *due(deliveries: readonly Delivery[]): Generator<{ readonly marker: Exhausted; readonly subscription: LiveSubscription }> {
    for (const { event } of deliveries.map((delivery) => delivery.event)) {
      if (this.#bySession.size === 0) break;
      const position = positionOf(event);
      const waiting = position === undefined ? undefined : this.#bySession.get(position.session);
      if (position === undefined || waiting === undefined) continue;
      for (const [subscription, { from, after }] of waiting) {
        if (from !== undefined && comparePositions(position, from) < 0) continue;
        this.#delete(position.session, waiting, subscription);
        if (after === undefined || isMissing(event, position, after)) yield { marker: position, subscription };
      }
    }
  }

  /** Removes the markers of a subscription that has ended. */
  remove(subscription: LiveSubscription): void {
    for (const [session, waiting] of this.#bySession) this.#delete(session, waiting, subscription);
  }

  #delete(session: string, waiting: Map<LiveSubscription, GapCondition>, subscription: LiveSubscription): void {
    if (waiting.get(subscription)?.after !== undefined) this.#uncertain--;
    waiting.delete(subscription);
    if (waiting.size === 0 && this.#bySession.delete(session)) this.#length -= session.length;
  }
}

function isEarlier(known: SeqPosition | undefined, other: SeqPosition | undefined): boolean {
  return known === undefined || (other !== undefined && comparePositions(known, other) <= 0);
}

/** Whether Events are missing between a position and the first known Event after it. */
function isMissing({ type }: AepEvent, { epoch, seq }: SeqPosition, after: SeqPosition): boolean {
  if (type === 'session.started' || (epoch === 0 && seq === 0)) return false;
  if (comparePositions({ epoch, seq }, after) <= 0) return false;
  return !isNextPosition({ epoch, seq }, after);
}
