import type { Principal } from '@aepkit/access';
import { comparePositions, type Position, type SeqPosition } from '@aepkit/envelope';
import { headOf, lowestPositions } from '@aepkit/envelope/internal';

import {
  type EventLog,
  isEvicted,
  type LogOffset,
  type Replayed,
  type ReplayHint,
} from '../event-log.js';
import { MAX_ATTEMPTS, type ReplaySource, type Step } from './contracts.js';
import { SessionProgress } from './session-progress.js';
import { VisibleMarkers } from './visible-markers.js';

/** A session whose end hasn't been read yet. */
interface Unfinished {
  readonly start: Position;
  progress?: SessionProgress;
  /** The last gap marker, which the log repeats if it's asked from the same position. */
  marker?: SeqPosition;
}

/**
 * Reads the named sessions, each in position order. After a pause or an eviction, it resumes as a
 * consumer would, so the log marks whatever is gone by then.
 */
export class PositionReplay implements ReplaySource {
  readonly #log: EventLog;
  readonly #upTo: LogOffset;
  readonly #sessions = new Map<string, Unfinished>();
  readonly #markers: VisibleMarkers;
  /** How often it was overtaken since the last new Event, or the end of a session. */
  #attempts = 0;

  constructor(log: EventLog, positions: readonly Position[], upTo: LogOffset, caller: Principal) {
    this.#log = log;
    this.#upTo = upTo;
    this.#markers = new VisibleMarkers(caller);
    for (const [session, start] of lowestPositions(positions)) {
      this.#sessions.set(session, { start });
    }
  }

  async *read(hint: ReplayHint): AsyncGenerator<Iterable<Step>> {
    for (;;) {
      const positions = Array.from(this.#sessions.values(), ({ start, progress }) => {
        const { epoch, seq } = progress?.completed ?? start;
        return { session: start.session, epoch, seq };
      });
      try {
        const pages = this.#log.replay({ type: 'positions', positions }, this.#upTo, hint);
        for await (const page of pages) yield this.#pass(page);
        return;
      } catch (error) {
        this.#attempts += 1;
        if (!isEvicted(error) || this.#attempts >= MAX_ATTEMPTS) throw error;
      } finally {
        for (const { progress } of this.#sessions.values()) progress?.shrink();
      }
    }
  }

  *#pass(steps: readonly Replayed[]): Generator<Step> {
    for (const step of steps) {
      if (step.type === 'event') {
        const marker = this.#markers.takeBefore(step);
        if (marker !== undefined) yield marker;
        if (this.#isNewEvent(step)) yield step;
      } else if (this.#isNewMarker(step)) {
        const visible = this.#markers.filter(step);
        if (visible !== undefined) yield visible;
      }
    }
  }

  #isNewEvent({ wire }: Extract<Replayed, { type: 'event' }>): boolean {
    const session = this.#sessions.get(headOf(wire).session ?? '');
    if (session === undefined) return true;
    session.progress ??= new SessionProgress();
    if (!session.progress.add(wire)) return false;
    this.#attempts = 0;
    return true;
  }

  #isNewMarker(step: Exclude<Replayed, { type: 'event' }>): boolean {
    if (step.type === 'session-end') {
      this.#sessions.delete(step.session);
      this.#attempts = 0;
      return true;
    }
    const session = this.#sessions.get(step.session);
    if (session?.marker !== undefined && comparePositions(session.marker, step) === 0) return false;
    if (session !== undefined) session.marker = step;
    return true;
  }
}
