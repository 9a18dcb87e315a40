import type { Delivery } from '@aepkit/binding';
import { comparePositions, positionOf, type SeqPosition } from '@aepkit/envelope';
import { hasGapBefore } from '@aepkit/replay-buffer';
import { BoundedMap } from '@aepkit/utils';

import type { Exhausted } from './event-log.js';
import type { LiveSubscription } from './fanout.js';

/** Determines which Event triggers a pending marker. */
export interface GapCondition {
  /**
   * The marker waits for an Event at or after this position. Earlier Events came before the loss.
   */
  readonly from?: SeqPosition;
  /**
   * The consumer resumed after this position, but the log did not know the session. The marker is
   * uncertain: the next Event shows whether there is a gap.
   */
  readonly after?: SeqPosition;
}

/** Maximum number of sessions with a pending marker. */
export const MAX_GAP_SESSIONS = 20_000;
/** Maximum combined length of their names, in UTF-16 code units. */
export const MAX_GAP_LENGTH: number = 8 * 1024 * 1024;

/**
 * A gap marker tells a consumer that Events are missing, and names the earliest one available
 * (AEP-0003 §5). If there is none yet, the marker waits here for the session's next Event.
 */
export class PendingGapMarkers {
  readonly #bySession = new BoundedMap<Map<LiveSubscription, GapCondition>>(MAX_GAP_SESSIONS, {
    maxSize: MAX_GAP_LENGTH,
    canEvict: () => false,
  });
  readonly #maxUncertain: number;
  /** Number of uncertain markers, which are those with `after`. */
  #uncertainCount = 0;

  /** @param maxUncertain caps uncertain markers, since a consumer can name any unknown session */
  constructor(maxUncertain: number) {
    this.#maxUncertain = maxUncertain;
  }

  get isEmpty(): boolean {
    return this.#bySession.size === 0;
  }

  /**
   * Schedules a marker. Returns `false` if a certain one does not fit, for example after an
   * upstream has reported losses in very many sessions.
   */
  add(session: string, subscription: LiveSubscription, condition: GapCondition = {}): boolean {
    const conditions = this.#bySession.get(session) ?? new Map<LiveSubscription, GapCondition>();
    const existing = conditions.get(subscription);
    const isUncertain = condition.after !== undefined;
    if (isUncertain && (existing !== undefined || this.#uncertainCount >= this.#maxUncertain)) {
      return true;
    }
    // If a certain marker is due no later than the new one, it covers both losses.
    const hasCertainMarker = existing !== undefined && existing.after === undefined;
    if (hasCertainMarker && isDueFirst(existing.from, condition.from)) return true;

    const fits = this.#bySession.set(session, conditions, session.length);
    // Without room, only an uncertain marker may be left out.
    if (!fits) return isUncertain;
    if (isUncertain) this.#uncertainCount++;
    else if (existing?.after !== undefined) this.#uncertainCount--;
    conditions.set(subscription, condition);
    return true;
  }

  /** Removes and returns the markers that have to be sent before these Events. */
  *due(
    deliveries: readonly Delivery[],
  ): Generator<{ readonly marker: Exhausted; readonly subscription: LiveSubscription }> {
    for (const { event } of deliveries.map((delivery) => delivery.wire)) {
      if (this.#bySession.size === 0) break;
      const position = positionOf(event);
      if (position === undefined) continue;
      for (const [subscription, { from, after }] of this.#bySession.get(position.session) ?? []) {
        if (from !== undefined && comparePositions(position, from) < 0) continue;
        this.#delete(position.session, subscription);
        if (after === undefined || hasGapBefore(event, after)) {
          yield { marker: position, subscription };
        }
      }
    }
  }

  remove(subscription: LiveSubscription): void {
    for (const session of [...this.#bySession.keys()]) this.#delete(session, subscription);
  }

  #delete(session: string, subscription: LiveSubscription): void {
    const conditions = this.#bySession.get(session);
    if (conditions?.get(subscription)?.after !== undefined) this.#uncertainCount--;
    conditions?.delete(subscription);
    if (conditions?.size === 0) this.#bySession.delete(session);
  }
}

/** Whether `existing` is due no later than `other`. No position means immediately. */
function isDueFirst(existing: SeqPosition | undefined, other: SeqPosition | undefined): boolean {
  return existing === undefined || (other !== undefined && comparePositions(existing, other) <= 0);
}
