import type { Principal } from '@aepkit/access';
import type { WireEvent } from '@aepkit/envelope';
import { headOf, textOf } from '@aepkit/envelope/internal';

import {
  type EventLog,
  isEvicted,
  type LogOffset,
  type Replayed,
  type ReplayHint,
} from '../event-log.js';
import { findFirst } from '../log-order.js';
import { OffsetReplay } from './by-offset.js';
import { lostEnd, PositionReplay } from './by-position.js';
import type { ReplaySource, Step } from './contracts.js';
import type { SessionAllowance } from './session-budget.js';
import { SessionProgress } from './session-progress.js';

/**
 * Reads everything that's stored, session by session. A log can't resume that order, so after a
 * pause or an eviction the rest comes in log order, without the Events that were read before.
 */
export class AllSessionsReplay implements ReplaySource {
  readonly #log: EventLog;
  readonly #upTo: LogOffset;
  readonly #caller: Principal;
  readonly #allowance: SessionAllowance;
  readonly #finished = new Set<string>();
  /** The session that's being read. */
  #current: { readonly session: string; readonly progress: SessionProgress } | undefined;
  /** Where the rest starts. It only moves if the log has chosen log order by itself. */
  #offset: LogOffset = 0;
  #hasRoomForNotes = true;
  #rest: OffsetReplay | undefined;
  #wasOvertaken = false;
  /** Whether the rest has had an Event of the current session, or a marker for it. */
  #hasContinued = false;

  constructor(log: EventLog, upTo: LogOffset, caller: Principal, allowance: SessionAllowance) {
    this.#log = log;
    this.#upTo = upTo;
    this.#caller = caller;
    this.#allowance = allowance;
  }

  async *read(hint: ReplayHint): AsyncGenerator<Iterable<Step>> {
    if (this.#rest === undefined) yield* this.#readSessions(hint);
    if (this.#rest === undefined) return;
    for await (const steps of this.#rest.read(hint)) yield this.#markRepeats(steps);
    if (this.#wasOvertaken && !this.#hasContinued) yield await this.#findMarkers(hint);
  }

  /** Sets `#rest`, unless it reaches the end. */
  async *#readSessions(hint: ReplayHint): AsyncGenerator<Iterable<Step>> {
    // The rest has to report whatever is evicted from now on, but nothing that's already gone.
    this.#offset = ((await findFirst(this.#log, this.#upTo))?.offset ?? 1) - 1;
    let isDone = false;
    try {
      for await (const page of this.#log.replay({ type: 'all' }, this.#upTo, hint)) {
        yield this.#pass(page);
        if (!this.#hasRoomForNotes) return;
      }
      isDone = true;
    } catch (error) {
      // The rest finds out whether Events are really gone, or only missing from a cache.
      if (!isEvicted(error)) throw error;
    } finally {
      this.#current?.progress.releaseEvent();
      const range = { offset: this.#offset, upTo: this.#upTo };
      if (!isDone) this.#rest = new OffsetReplay(this.#log, range);
    }
  }

  /** No later Event shows that a session has lost its end, but a resume by position would. */
  async #findMarkers(hint: ReplayHint): Promise<Step[]> {
    this.#hasContinued = true;
    const position = this.#current?.progress.position;
    if (position === undefined) return [];
    const markers: Step[] = [];
    const resume = new PositionReplay(this.#log, [position], this.#upTo, this.#caller);
    for await (const steps of resume.read(hint)) {
      for (const step of steps) {
        if (step.type === 'exhausted') markers.push(step);
        if (step.type === 'session-end' && step.gap === true) markers.push(lostEnd(step.session));
      }
    }
    return markers;
  }

  *#pass(steps: readonly Replayed[]): Generator<Step> {
    for (const step of steps) {
      if (step.type === 'event') {
        if (step.offset === undefined) this.#record(step.wire);
        else this.#offset = step.offset;
        yield step;
      } else if (step.type === 'session-end' && step.session === this.#current?.session) {
        this.#hasRoomForNotes = this.#allowance.take(step.session);
        if (!this.#hasRoomForNotes) return;
        this.#finished.add(step.session);
        this.#current = undefined;
      }
    }
  }

  #record(wire: WireEvent): void {
    const { session = '' } = headOf(wire);
    if (this.#current?.session !== session) {
      this.#current = { session, progress: new SessionProgress() };
    }
    this.#current.progress.add(wire);
  }

  *#markRepeats(steps: Iterable<Step>): Generator<Step> {
    for (const step of steps) {
      if (step.type === 'evicted') this.#wasOvertaken = true;
      if (step.type !== 'event' || this.#isNew(step.wire)) yield step;
      else yield { type: 'repeat', length: textOf(step.wire).length };
    }
  }

  #isNew(wire: WireEvent): boolean {
    if (this.#finished.size === 0 && this.#current === undefined) return true;
    const { session = '' } = headOf(wire);
    if (session !== this.#current?.session) return !this.#finished.has(session);
    if (this.#current.progress.has(wire)) return false;
    this.#hasContinued = true;
    return true;
  }
}
