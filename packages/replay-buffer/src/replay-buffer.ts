import type { Position, WireEvent } from '@aepkit/envelope';
import { lowestPositions } from '@aepkit/envelope/internal';

import { type Admission, type ReplayBufferOptions, type Replayed, type ReplayFrom, type ReplayHint, resolveOptions } from './contracts.js';
import { Replay, type SessionStart } from './replay.js';
import { Store } from './store.js';

/** Current size of a {@link ReplayBuffer}. */
export interface ReplayBufferStats {
  /** Stored sessions, counted per `(source, session)`. */
  readonly sessions: number;
  /** Stored Events, commands included. */
  readonly events: number;
  /** Memory in bytes, including the positions of evicted sessions. */
  readonly bytes: number;
  /** Events evicted since the start. */
  readonly evicted: number;
}

/**
 * Stores the latest Events of each session in memory, within limits (AEP-0003 §5).
 *
 * If a session has too many Events, the one with the lowest position is evicted. If there are too many sessions or bytes, the session without
 * new Events for longest is evicted completely. If only the session being written is left, it loses its lowest Events.
 *
 * @throws RangeError at construction, for an invalid limit.
 * @example
 * const buffer = new ReplayBuffer({ perSession: 1000 });
 * buffer.admit(wire);
 * for (const chunk of buffer.replay({ positions: [{ session: 's1', epoch: 0, seq: 7 }] }, buffer.order)) send(chunk);
 */
export class ReplayBuffer {
  readonly #store: Store;

  constructor(options: ReplayBufferOptions = {}) {
    this.#store = new Store(resolveOptions(options));
  }

  /** Number of Events that each session can replay. Announce it as `replay.buffer`. */
  get perSession(): number {
    return this.#store.options.perSession;
  }

  /** The highest order number so far, 0 at the start. Each admitted Event gets the next one. */
  get order(): number {
    return this.#store.order;
  }

  /** Stores an Event, or returns why it did not. The Event has to come from `parseEvent` or `wireEvent`. */
  admit(wire: WireEvent): Admission {
    return this.#store.admit(wire);
  }

  /**
   * Reads stored Events in chunks, up to an order number. New Events may be admitted between two chunks. Each requested session ends with a
   * `session-end`, and so does each stored one for `'all'`. A replay in the order of arrival has only Events.
   *
   * @param hint sessions to read. Others return neither Events nor markers.
   * @throws ReplayEvictedError from the iterator, if its next Event was evicted between two chunks
   */
  replay(from: ReplayFrom, upTo: number, hint: ReplayHint = {}): Generator<readonly Replayed[], void, void> {
    const replay = new Replay(this.#store, upTo, hint);
    if (from === 'all') return replay.bySession(this.#storedSessions(hint.sessions));
    return 'after' in from ? replay.byArrival(from.after) : replay.bySession(lowestPositions(from.positions));
  }

  /**
   * Reports that the endpoint that fills this buffer no longer has the Events of a session before a position (AEP-0003 §5). They count as
   * evicted, stored or not, so a resume from before the position gets a gap marker.
   */
  missed({ session, epoch, seq }: Position): void {
    this.#store.missed(session, { epoch, seq });
  }

  stats(): ReplayBufferStats {
    const { recency, log, bytes, evictedEvents } = this.#store;
    return { sessions: recency.size, events: log.size, bytes, evicted: evictedEvents };
  }

  /** Sessions that will be evicted first come first, so that fewer are lost during the replay. */
  #storedSessions(wanted: ReadonlySet<string> | undefined): Iterable<SessionStart> {
    const names = new Set<string>();
    for (const { group } of this.#store.recency.values()) if (wanted === undefined || wanted.has(group.name)) names.add(group.name);
    return [...names].map((name) => [name, undefined] as const);
  }
}
