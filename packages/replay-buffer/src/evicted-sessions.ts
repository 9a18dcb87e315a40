import { comparePositions, type SeqPosition } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/utils';

import { EVICTED_OVERHEAD_BYTES, nameBytes } from './memory.js';
import { detachString } from './stored-text.js';

/** A session and its source, which is unknown for a loss that an upstream reported. */
interface SessionId {
  readonly session: string;
  readonly source?: string | undefined;
}

interface EvictedSession {
  readonly bySource: Map<SessionId['source'], SeqPosition>;
  /** Highest offset of its Events. */
  offset: number;
}

/**
 * Remembers the last positions of fully evicted sessions, so that resuming one yields a gap marker
 * and its late Events aren't admitted (AEP-0003 §5). When full, it forgets the oldest eviction.
 */
export class EvictedSessions {
  readonly #maxSessions: number;
  readonly #maxBytes: number;
  /**
   * BoundedMap is only used for its fast access to the oldest key. `remember` enforces the limits,
   * which count positions rather than session names.
   */
  readonly #sessions = new BoundedMap<EvictedSession>(Infinity);
  /** Number of positions, one for each `(source, session)`. */
  #positionCount = 0;
  /** Estimated memory use. */
  bytes = 0;
  /** Highest offset among the sessions that were dropped from this list. */
  #forgottenOffset = 0;

  constructor({ maxSessions, maxBytes }: { maxSessions: number; maxBytes: number }) {
    this.#maxSessions = maxSessions;
    this.#maxBytes = maxBytes;
  }

  /** Returns the highest evicted position of one `(source, session)`. */
  get({ session, source }: SessionId): SeqPosition | undefined {
    return this.#sessions.get(session)?.bySource.get(source);
  }

  /** Returns the highest evicted positions of one session name. */
  positions(session: string): readonly SeqPosition[] {
    return [...(this.#sessions.get(session)?.bySource.values() ?? [])];
  }

  /**
   * Returns an upper bound on the offsets of a session's evicted Events, even if the session itself
   * has been forgotten.
   */
  offset(session: string): number {
    return Math.max(this.#sessions.get(session)?.offset ?? 0, this.#forgottenOffset);
  }

  /** Whether a wanted session may have lost an Event after an offset. A forgotten one counts. */
  mayHaveLost(isWanted: (session: string) => boolean, after: number): boolean {
    if (this.#forgottenOffset > after) return true;
    return [...this.#sessions.keys()].some((name) => this.offset(name) > after && isWanted(name));
  }

  /** Records the eviction of an Event whose session has no buffer. */
  raiseOffset(session: string, offset: number): void {
    const entry = this.#sessions.get(session);
    if (entry === undefined) this.#forgottenOffset = Math.max(this.#forgottenOffset, offset);
    else entry.offset = Math.max(entry.offset, offset);
  }

  /** Remembers a position, unless a higher one is known. `offset` is that of its last Event. */
  remember(id: SessionId, position: SeqPosition, offset = 0): void {
    const { session, source } = id;
    const previous = this.get(id);
    if (previous !== undefined && comparePositions(previous, position) >= 0) return;
    const entry: EvictedSession = this.#sessions.get(session) ?? { bySource: new Map(), offset: 0 };
    if (previous === undefined) {
      this.#positionCount += 1;
      this.bytes += positionBytes(id);
    }
    const key = source === undefined ? undefined : detachString(source);
    entry.bySource.set(key, { epoch: position.epoch, seq: position.seq });
    entry.offset = Math.max(entry.offset, offset);
    this.#sessions.set(detachString(session), entry);
    while (this.#isOverLimit()) this.#forgetOldest();
  }

  /** Removes and returns a position, to hand it over to a session's new buffer. */
  take(id: SessionId): SeqPosition | undefined {
    const { session, source } = id;
    const entry = this.#sessions.get(session);
    const position = entry?.bySource.get(source);
    if (entry === undefined || position === undefined) return undefined;
    entry.bySource.delete(source);
    this.#positionCount -= 1;
    this.bytes -= positionBytes(id);
    if (entry.bySource.size === 0) this.#sessions.delete(session);
    return position;
  }

  /** The last position is kept even if it alone exceeds the byte limit. */
  #isOverLimit(): boolean {
    if (this.#positionCount > this.#maxSessions) return true;
    return this.bytes > this.#maxBytes && this.#positionCount > 1;
  }

  #forgetOldest(): void {
    const [session] = this.#sessions.keys();
    if (session === undefined) return;
    const [source] = this.#sessions.get(session)?.bySource.keys() ?? [];
    this.#forgottenOffset = this.offset(session);
    this.take({ session, source });
  }
}

function positionBytes({ session, source }: SessionId): number {
  const sourceBytes = source === undefined ? 0 : nameBytes(source);
  return EVICTED_OVERHEAD_BYTES + nameBytes(session) + sourceBytes;
}
