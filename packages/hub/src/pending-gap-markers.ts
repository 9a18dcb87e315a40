import type { Delivery } from '@aepkit/binding';
import { comparePositions, positionOf, type SeqPosition } from '@aepkit/envelope';
import { attributesOf } from '@aepkit/envelope/internal';
import { hasGapBefore, nextToCheck } from '@aepkit/replay-buffer/internal';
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
   * The consumer has reached this position, but the log knows nothing about what came next. The
   * marker is uncertain: the next Event shows whether there is a gap.
   */
  readonly after?: SeqPosition;
}

/** Maximum number of sessions with a pending marker. */
export const MAX_GAP_SESSIONS = 20_000;
/** Maximum combined length of their names, in UTF-16 code units. */
export const MAX_GAP_LENGTH: number = 8 * 1024 * 1024;
/** Maximum number of pending markers for one session and subscription. */
export const MAX_SESSION_GAPS = 100;

/**
 * A gap marker tells a consumer that Events are missing, and names the earliest one available
 * (AEP-0003 §5). If there is none yet, the marker waits here for the session's next Event.
 */
export class PendingGapMarkers {
  readonly #bySession = new BoundedMap<Map<LiveSubscription, GapCondition[]>>(MAX_GAP_SESSIONS, {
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
    const bySubscription =
      this.#bySession.get(session) ?? new Map<LiveSubscription, GapCondition[]>();
    const pending = bySubscription.get(subscription) ?? [];
    const isFull = pending.length > 0 || this.#uncertainCount >= this.#maxUncertain;
    if (isUncertain(condition) && isFull) return true;
    if (pending.some((other) => isSameGap(other, condition))) return true;

    const fits = this.#bySession.set(session, bySubscription, session.length);
    // Without room, only an uncertain marker may be left out.
    if (!fits || pending.length >= MAX_SESSION_GAPS) return isUncertain(condition);
    if (isUncertain(condition)) this.#uncertainCount++;
    bySubscription.set(subscription, [...pending, condition]);
    return true;
  }

  /** Removes and returns the markers that have to be sent before these Events. */
  *due(
    deliveries: readonly Delivery[],
  ): Generator<{ readonly marker: Exhausted; readonly subscription: LiveSubscription }> {
    for (const { wire } of deliveries) {
      if (this.#bySession.size === 0) break;
      const event = attributesOf(wire);
      const position = positionOf(event);
      if (position === undefined) continue;
      const isDue = ({ from }: GapCondition): boolean =>
        from === undefined || comparePositions(position, from) >= 0;
      for (const subscription of [...(this.#bySession.get(position.session)?.keys() ?? [])]) {
        const due = this.#take(position.session, subscription, isDue);
        if (due.some(({ after }) => after === undefined || hasGapBefore(event, after))) {
          yield { marker: position, subscription };
          continue;
        }
        const after = due[0]?.after && nextToCheck(event, due[0].after);
        if (after !== undefined) this.add(position.session, subscription, { after });
      }
    }
  }

  remove(subscription: LiveSubscription): void {
    for (const session of [...this.#bySession.keys()]) {
      this.#take(session, subscription, () => true);
    }
  }

  #take(
    session: string,
    subscription: LiveSubscription,
    isTaken: (condition: GapCondition) => boolean,
  ): GapCondition[] {
    const bySubscription = this.#bySession.get(session);
    const pending = bySubscription?.get(subscription) ?? [];
    const taken = pending.filter(isTaken);
    const rest = pending.filter((condition) => !isTaken(condition));
    this.#uncertainCount -= taken.filter(isUncertain).length;
    if (rest.length > 0) bySubscription?.set(subscription, rest);
    else bySubscription?.delete(subscription);
    if (bySubscription?.size === 0) this.#bySession.delete(session);
    return taken;
  }
}

function isUncertain({ after }: GapCondition): boolean {
  return after !== undefined;
}

function isSameGap(a: GapCondition, b: GapCondition): boolean {
  return !isUncertain(a) && a.from?.epoch === b.from?.epoch && a.from?.seq === b.from?.seq;
}
