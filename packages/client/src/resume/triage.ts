/**
 * How many later Events one round may probe with. It grows slowly, by one for each fruitless round,
 * because a probe arrives out of order if a gateway happens to recover just before it.
 */
const MIN_PROBES = 1;
const MAX_PROBES = 32;

/**
 * - `idle`: nothing is in doubt, so whole batches go out.
 * - `bisect`: `left` Events of a refused batch remain, and go out `length` at a time.
 * - `probe`: every Event before `index` was refused alone, so that one tests the endpoint.
 * - `confirm`: a probe was accepted, so the `left` Events before it get one last try each.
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
  | { readonly type: 'probe'; readonly index: number; readonly left: number }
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
 * Indexes count from the oldest pending Event. Probes go in order, so that an Event only overtakes
 * those that were refused alone.
 */
export class Triage {
  #state: State = { type: 'idle' };
  #nextProbe = 1;
  #probesPerRound = MIN_PROBES;

  get isActive(): boolean {
    return this.#state.type !== 'idle';
  }

  /** Returns which of the `pending` Events to send next. Only a lone Event starts above 0. */
  range(pending: number): { readonly start: number; readonly length: number } {
    // A full queue may have dropped Events since the last request.
    if (this.#state.type === 'probe' && this.#state.index >= pending) this.interrupt();
    const state = this.#state;
    if (state.type === 'idle') return { start: 0, length: Infinity };
    if (state.type === 'bisect') return { start: 0, length: Math.min(state.length, state.left) };
    return { start: state.type === 'probe' ? state.index : 0, length: 1 };
  }

  /** Call this when `count` Events of the range were accepted. */
  accept(count: number): void {
    const state = this.#state;
    if (state.type === 'probe') {
      this.#state = { type: 'confirm', left: state.index };
    } else if (state.type === 'bisect' && state.left > count) {
      this.#state = { ...state, left: state.left - count, followsSuccess: true };
    } else {
      this.reset();
    }
  }

  /** Call this when `count` Events, out of `pending`, were refused with such a 400. */
  refuse(count: number, pending: number): TriageStep {
    const state = this.#state;
    if (count > 1) {
      const left = state.type === 'bisect' ? state.left : count;
      this.#state = { type: 'bisect', length: Math.ceil(count / 2), left, followsSuccess: false };
      return 'continue';
    }
    if (state.type === 'confirm' && state.left > 1) {
      this.#state = { type: 'confirm', left: state.left - 1 };
      return 'drop';
    }
    if (state.type === 'confirm' || (state.type === 'bisect' && state.followsSuccess)) {
      this.reset();
      return 'drop';
    }
    if (state.type !== 'probe') return this.#probe(this.#probesPerRound, pending);
    this.#nextProbe = state.index + 1;
    return this.#probe(state.left - 1, pending);
  }

  /** Call this instead of sending a probe, if there's no Event to send at its index. */
  skip(): void {
    const state = this.#state;
    if (state.type !== 'probe') return;
    this.#nextProbe = state.index + 1;
    this.#state = { ...state, index: this.#nextProbe };
  }

  /** Call this after any other temporary failure, since the endpoint may have changed. */
  interrupt(): void {
    const state = this.#state;
    if (state.type === 'probe') this.#state = { type: 'recheck' };
    if (state.type === 'bisect') this.#state = { ...state, followsSuccess: false };
  }

  /** Call this after giving up on an Event for any other reason. */
  reset(): void {
    this.#state = { type: 'idle' };
    this.#nextProbe = 1;
    this.#probesPerRound = MIN_PROBES;
  }

  #probe(left: number, pending: number): TriageStep {
    const hasCandidate = this.#nextProbe < pending;
    if (hasCandidate && left > 0) {
      this.#state = { type: 'probe', index: this.#nextProbe, left };
      return 'continue';
    }
    // An earlier probe may only have been refused because of an outage.
    if (!hasCandidate) this.#nextProbe = 1;
    this.#probesPerRound = Math.min(this.#probesPerRound + 1, MAX_PROBES);
    this.#state = { type: 'recheck' };
    return 'wait';
  }
}
