import type { Principal } from '@aepkit/access';
import {
  comparePositions,
  type ExhaustedItem,
  type Position,
  type SeqPosition,
} from '@aepkit/envelope';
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

type SessionEnd = Extract<Replayed, { type: 'session-end' }>;

/** A session whose end hasn't been read yet. */
interface Unfinished {
  readonly start: Position;
  progress?: SessionProgress;
  /** Whether a read stopped within it, and the log has yet to show that it still has it. */
  isInterrupted?: boolean;
  /** The last gap marker. The log repeats markers if it's asked from before them. */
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
        for (const session of this.#sessions.values()) {
          session.progress?.releaseEvent();
          session.isInterrupted = session.progress !== undefined;
        }
      }
    }
  }

  *#pass(steps: readonly Replayed[]): Generator<Step> {
    for (const step of steps) {
      if (step.type === 'event') {
        const marker = this.#markers.takeBefore(step);
        if (marker !== undefined) yield marker;
        if (this.#isNewEvent(step)) yield step;
      } else {
        const marker = step.type === 'exhausted' ? this.#ifNew(step) : this.#finish(step);
        const visible = marker && this.#markers.filter(marker);
        if (visible !== undefined) yield visible;
      }
    }
  }

  #isNewEvent({ wire }: Extract<Replayed, { type: 'event' }>): boolean {
    const session = this.#sessions.get(headOf(wire).session ?? '');
    if (session === undefined) return true;
    session.isInterrupted = false;
    session.progress ??= new SessionProgress();
    if (!session.progress.add(wire)) return false;
    this.#attempts = 0;
    return true;
  }

  #ifNew(marker: ExhaustedItem): ExhaustedItem | undefined {
    const session = this.#sessions.get(marker.session);
    if (session === undefined) return marker;
    const isRepeat = session.marker !== undefined && comparePositions(marker, session.marker) <= 0;
    if (isRepeat) return undefined;
    session.marker = marker;
    return marker;
  }

  #finish(end: SessionEnd): SessionEnd {
    const isGone = end.gap === true && this.#sessions.get(end.session)?.isInterrupted === true;
    this.#sessions.delete(end.session);
    this.#attempts = 0;
    // A log that has forgotten a session can't be sure of a gap, but we saw that it had more.
    return isGone ? lostEnd(end.session) : end;
  }
}

/** Ends a session whose last Events are missing. */
export function lostEnd(session: string): SessionEnd {
  return { type: 'session-end', session, gap: true };
}
