import type { WireEvent } from '@aepkit/envelope';

/**
 * How many later Events each round may probe with. The first rounds give a gateway time to recover,
 * because a probe arrives out of order if that happens just before it.
 */
const PROBES_BY_ROUND = [0, 0, 0, 4, 16, 64, 256];
const LAST_ROUND = PROBES_BY_ROUND.length - 1;

/** Limits what a single lucky request during an outage can cost. */
const DROPS_PER_ACCEPTANCE = 3;

/**
 * - `idle`: nothing is in doubt, so whole batches go out.
 * - `bisect`: `left` Events of the last refused request remain, and go out `length` at a time.
 * - `probe`: the Event at `index` tests the endpoint, after `count` others in this round.
 * - `confirm`: a probe was accepted, so up to `left` suspects get one last try each.
 * - `recheck`: a round has proved nothing, so the next starts with the oldest Event.
 */
type State =
  | { readonly type: 'idle' | 'recheck' }
  | {
      readonly type: 'bisect';
      readonly length: number;
      readonly left: number;
      readonly followsSuccess: boolean;
    }
  | {
      readonly type: 'probe';
      readonly index: number;
      readonly count: number;
      readonly followsSuccess: boolean;
    }
  | { readonly type: 'confirm'; readonly left: number };

/**
 * What to do after a 400.
 *
 * - `continue`: send the next range at once.
 * - `wait`: the endpoint may be refusing everything, so back off first.
 * - `drop`: the oldest Event is at fault.
 */
export type TriageStep = 'continue' | 'wait' | 'drop';

/**
 * Finds out whom to blame for a 400 without `invalid-event` (AEP-0003 §3.2). It may come from an
 * app that refuses one Event, or from a gateway that refuses them all. So an Event is only dropped
 * if, since it was first refused, another was accepted and it was then refused alone.
 *
 * Indexes count from the oldest pending Event. A round first probes with another session, and then
 * in order, so that within its session, an Event only overtakes those that were refused alone.
 */
export class Triage {
  /** Set this when time is running out. The round then tries every Event, and clears it. */
  isUrgent = false;
  #state: State = { type: 'idle' };
  /** How many of the oldest Events were refused alone. */
  #suspects = 0;
  #round = 0;

  get isActive(): boolean {
    return this.#state.type !== 'idle';
  }

  /** Returns which of the `pending` Events to send next. Only a lone Event starts above 0. */
  range(pending: number): { readonly start: number; readonly length: number } {
    if (this.#state.type === 'probe' && this.#state.index >= pending) {
      // There's no Event to probe with, so the last acceptance is all that we have to go by.
      this.#state = this.#state.followsSuccess ? { type: 'confirm', left: 1 } : { type: 'recheck' };
    }
    const state = this.#state;
    if (state.type === 'idle') return { start: 0, length: Infinity };
    if (state.type === 'bisect') return { start: 0, length: Math.min(state.length, state.left) };
    return { start: state.type === 'probe' ? state.index : 0, length: 1 };
  }

  /** Call this when `count` Events of the range were accepted. */
  accept(count: number): void {
    const state = this.#state;
    if (state.type === 'probe') {
      this.#suspects = Math.min(this.#suspects, state.index);
      this.#state = { type: 'confirm', left: DROPS_PER_ACCEPTANCE };
    } else if (state.type === 'bisect' && state.left > count) {
      this.#state = { ...state, left: state.left - count, followsSuccess: true };
    } else {
      // A suspect has turned out to be fine, so it was a gateway.
      if (this.#suspects > 0) this.#round = 0;
      this.isUrgent = false;
      this.reset();
    }
  }

  /**
   * Call this when `count` Events, out of `pending`, were refused with such a 400.
   *
   * @param peek returns the oldest pending Events, as many as are at hand
   */
  refuse(count: number, pending: number, peek: () => readonly WireEvent[]): TriageStep {
    const state = this.#state;
    if (count > 1) {
      const length = Math.ceil(count / 2);
      this.#state = { type: 'bisect', length, left: count, followsSuccess: false };
      return 'continue';
    }
    if (state.type === 'confirm') return this.#drop(state.left - 1);
    if (state.type === 'bisect' && state.followsSuccess) return this.#drop(0);
    if (state.type === 'probe') {
      if (state.index === this.#suspects) this.#suspects += 1;
      return this.#probeInOrder(state.count + 1, pending);
    }
    this.#suspects ||= 1;
    const sessions = peek().map(({ event }) => event.session);
    const index = sessions.findIndex((session) => session !== sessions[0]);
    if (index < 0) return this.#probeInOrder(0, pending);
    this.#state = { type: 'probe', index, count: 0, followsSuccess: false };
    return 'continue';
  }

  /** Call this instead of sending a probe, if there's no Event to send at its index. */
  skip(): void {
    const state = this.#state;
    if (state.type !== 'probe') return;
    this.#suspects = state.index + 1;
    this.#state = { ...state, index: this.#suspects };
  }

  /** Call this after any other temporary failure, since the endpoint may have changed. */
  interrupt(): void {
    const state = this.#state;
    this.isUrgent = false;
    if (state.type === 'bisect') this.#state = { ...state, followsSuccess: false };
    else if (this.isActive) this.#state = { type: 'recheck' };
  }

  /** Call this after giving up on an Event for any other reason. */
  reset(): void {
    this.#state = { type: 'idle' };
    this.#suspects = 0;
  }

  #drop(left: number): 'drop' {
    // This endpoint does refuse single Events, so next time there's no point in waiting.
    this.#round = LAST_ROUND;
    this.#suspects -= 1;
    if (this.#suspects <= 0) this.reset();
    else if (left > 0) this.#state = { type: 'confirm', left };
    else this.#state = { type: 'probe', index: this.#suspects, count: 0, followsSuccess: true };
    return 'drop';
  }

  #probeInOrder(count: number, pending: number): TriageStep {
    const hasCandidate = this.#suspects < pending;
    if (hasCandidate && (this.isUrgent || count < (PROBES_BY_ROUND[this.#round] ?? 0))) {
      this.#state = { type: 'probe', index: this.#suspects, count, followsSuccess: false };
      return 'continue';
    }
    // An earlier probe may only have been refused because of an outage.
    if (!hasCandidate) this.#suspects = 1;
    this.#round = Math.min(this.#round + 1, LAST_ROUND);
    this.isUrgent = false;
    this.#state = { type: 'recheck' };
    return 'wait';
  }
}
