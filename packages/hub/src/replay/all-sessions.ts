import type { Principal } from '@aepkit/access';
import type { WireEvent } from '@aepkit/envelope';
import { headOf } from '@aepkit/envelope/internal';

import {
  type EventLog,
  isEvicted,
  type LogOffset,
  type Replayed,
  type ReplayHint,
} from '../event-log.js';
import { OffsetReplay } from './by-offset.js';
import { PositionReplay } from './by-position.js';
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
  /** How far the log has got, if it has chosen log order by itself. */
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
    const rest = this.#rest ?? (yield* this.#readSessions(hint));
    if (rest === undefined) return;
    for await (const steps of rest.read(hint)) yield this.#withoutRepeats(steps);
    if (this.#wasOvertaken && !this.#hasContinued) yield await this.#findMarkers(hint);
  }

  /** No later Event shows that a session has lost its end, but a resume by position would. */
  async #findMarkers(hint: ReplayHint): Promise<Step[]> {
    this.#hasContinued = true;
    const position = this.#current?.progress.position;
    if (position === undefined) return [];
    const markers = [];
    const resume = new PositionReplay(this.#log, [position], this.#upTo, this.#caller);
    for await (const steps of resume.read(hint)) {
      markers.push(...Array.from(steps).filter(({ type }) => type !== 'event'));
    }
    return markers;
  }

  /** Returns the replay of the rest, unless it has reached the end. */
  async *#readSessions(hint: ReplayHint): AsyncGenerator<Iterable<Step>, OffsetReplay | undefined> {
    try {
      for await (const page of this.#log.replay({ type: 'all' }, this.#upTo, hint)) {
        yield this.#pass(page);
        if (!this.#hasRoomForNotes) return this.#useLogOrder({ skipEvicted: true });
      }
      return undefined;
    } catch (error) {
      if (!isEvicted(error)) throw error;
      const rest = this.#useLogOrder({ skipEvicted: true });
      yield this.#withoutRepeats([{ type: 'evicted' }]);
      return rest;
    } finally {
      this.#useLogOrder({ skipEvicted: false });
    }
  }

  #useLogOrder({ skipEvicted }: { readonly skipEvicted: boolean }): OffsetReplay {
    this.#current?.progress.shrink();
    const range = { offset: this.#offset, upTo: this.#upTo, skipEvicted };
    this.#rest ??= new OffsetReplay(this.#log, range);
    return this.#rest;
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

  *#withoutRepeats(steps: Iterable<Step>): Generator<Step> {
    for (const step of steps) {
      if (step.type === 'evicted') this.#wasOvertaken = true;
      if (step.type !== 'event' || this.#isNew(step.wire)) yield step;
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
