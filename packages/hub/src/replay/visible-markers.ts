import { isOutsidePrefixes, type Principal } from '@aepkit/access/internal/principal';

import type { Replayed } from '../event-log.js';

type Marker = Extract<Replayed, { type: 'exhausted' }>;

/**
 * A gap marker reveals a session and its length. So for a token that's limited to some agents, it
 * waits for an Event that proves the session is theirs, in the replay or else live.
 */
export class VisibleMarkers {
  readonly #principal: Principal;
  readonly #waiting = new Map<string, Marker>();

  constructor(principal: Principal) {
    this.#principal = principal;
  }

  /** Returns what the caller may see of a marker or of a session's end, for now. */
  filter(step: Exclude<Replayed, { type: 'event' }>): Replayed | undefined {
    // A log may ignore the hint, and its markers would reveal other users' sessions.
    if (isOutsidePrefixes(this.#principal, step.session)) return undefined;
    if (step.type === 'session-end') {
      return this.#waiting.delete(step.session)
        ? { type: 'session-end', session: step.session, gap: true }
        : step;
    }
    if (this.#principal.only?.agent === undefined) return step;
    this.#waiting.set(step.session, step);
    return undefined;
  }

  /** Returns the marker that has waited for this Event, if there is one. */
  takeBefore({ wire }: Extract<Replayed, { type: 'event' }>): Marker | undefined {
    if (this.#waiting.size === 0) return undefined;
    const { agent, seq, session = '' } = wire.event;
    // Anyone can add an Event without a position to a session, so those prove nothing.
    if (seq === undefined || this.#principal.only?.agent?.includes(agent) !== true) {
      return undefined;
    }
    const marker = this.#waiting.get(session);
    this.#waiting.delete(session);
    return marker;
  }
}
