import { comparePositions, type SeqPosition } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/utils';

import { detached, EVICTED_OVERHEAD_BYTES } from './memory.js';

interface EvictedSession {
  readonly bySource: Map<string, SeqPosition>;
  /** Highest offset of its Events. */
  offset: number;
}

/**
 * The highest positions of sessions that were evicted completely. A resume into such a session gets
 * a gap marker, and its late Events are not admitted (AEP-0003 §5). Bounded: the session that was
 * evicted first is forgotten first.
 */
export class EvictedSessions {
  readonly #maxSessions: number;
  readonly #maxBytes: number;
  /**
   * A BoundedMap only because it finds its oldest key quickly. `remember` applies the limits, since
   * they count positions and not session names.
   */
  readonly #sessions = new BoundedMap<EvictedSession>(Infinity);
  /** Number of positions, one for each `(source, session)`. */
  #size = 0;
  bytes = 0;
  /** Highest offset among the sessions that were dropped from this list. */
  #forgottenOffset = 0;

  constructor(maxSessions: number, maxBytes: number) {
    this.#maxSessions = maxSessions;
    this.#maxBytes = maxBytes;
  }

  /** Returns the highest evicted position of one `(source, session)`. */
  get(session: string, source: string): SeqPosition | undefined {
    return this.#sessions.get(session)?.bySource.get(source);
  }

  /** Returns the highest evicted positions of one session name. */
  positions(session: string): readonly SeqPosition[] {
    return [...(this.#sessions.get(session)?.bySource.values() ?? [])];
  }

  /**
   * Returns an offset that no evicted Event of the session exceeds. The session may have been
   * dropped from this list, so `#forgottenOffset` counts too.
   */
  offset(session: string): number {
    return Math.max(this.#sessions.get(session)?.offset ?? 0, this.#forgottenOffset);
  }

  /** Remembers a position, unless a higher one is known. */
  remember(session: string, source: string, position: SeqPosition, offset = 0): void {
    const before = this.get(session, source);
    if (before !== undefined && comparePositions(before, position) >= 0) return;
    const known = this.#sessions.get(session) ?? {
      bySource: new Map<string, SeqPosition>(),
      offset: 0,
    };
    if (before === undefined) {
      this.#size += 1;
      this.bytes += positionBytes(session, source);
    }
    known.bySource.set(detached(source), { epoch: position.epoch, seq: position.seq });
    known.offset = Math.max(known.offset, offset);
    this.#sessions.set(detached(session), known);
    // The last position is kept even if it alone exceeds the byte limit.
    while (this.#size > this.#maxSessions || (this.bytes > this.#maxBytes && this.#size > 1)) {
      this.#forgetFirst();
    }
  }

  /**
   * Removes and returns the position, because the session is stored again and its buffer has the
   * position now.
   */
  take(session: string, source: string): SeqPosition | undefined {
    const known = this.#sessions.get(session);
    const position = known?.bySource.get(source);
    if (known === undefined || position === undefined) return undefined;
    known.bySource.delete(source);
    this.#size -= 1;
    this.bytes -= positionBytes(session, source);
    if (known.bySource.size === 0) this.#sessions.delete(session);
    return position;
  }

  #forgetFirst(): void {
    const [session = ''] = this.#sessions.keys();
    const [source = ''] = this.#sessions.get(session)?.bySource.keys() ?? [];
    this.#forgottenOffset = this.offset(session);
    this.take(session, source);
  }
}

function positionBytes(session: string, source: string): number {
  return EVICTED_OVERHEAD_BYTES + 2 * (session.length + source.length);
}
