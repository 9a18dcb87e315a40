import {
  captureOf,
  comparePositions,
  dedupeKey,
  type Position,
  positionOf,
  type SeqPosition,
  sessionKey,
  type WireEvent,
} from '@aepkit/envelope';
import { captureRank, isNextPosition, lowestPositions } from '@aepkit/envelope/internal';
import { BoundedMap, resolveLimits } from '@aepkit/utils';

import type { ResumeMode } from './resume-plan.js';

/** The last position in one session of one source, as a store saves it. */
export interface SavedPosition extends Position {
  readonly source: string;
}

/** Default limits of {@link Memory}. */
export const MEMORY_LIMITS = {
  /**
   * Number of remembered `(source, id)` pairs. The limit applies separately to Events with and
   * without a position. Default: 50,000.
   */
  maxSeen: 50_000,
  /** Number of `(source, session)` pairs with a remembered position. Default: 10,000. */
  maxSessions: 10_000,
};

/** Options of {@link Memory}. `Infinity` turns a limit off. */
export type MemoryOptions = Partial<Readonly<typeof MEMORY_LIMITS>>;

/**
 * Result of {@link Memory.judge} for an Event.
 *
 * - `new`: was not received before.
 * - `replaces`: was received before, with less content.
 * - `redelivered`: was received before, and its emitter has sent it again.
 * - `duplicate`: was received before, and is probably part of the replay of this connection.
 */
export type Verdict = 'new' | 'replaces' | 'redelivered' | 'duplicate';

/** Events of one session that were missing from a full replay. */
export interface Missing {
  readonly source: string;
  readonly session: string;
  readonly after: SeqPosition;
  readonly earliest: SeqPosition;
}

/** Progress of one session of one source. */
interface SessionProgress {
  readonly source: string;
  readonly session: string;
  /** The highest position that was received. */
  high: SeqPosition;
  /**
   * The consumer wants only Events from here on, because it started live. Absent if it also asked
   * for earlier ones.
   */
  low: SeqPosition | undefined;
  /**
   * Up to here, ids have been forgotten or were never known. Only the position can show that an
   * Event is a duplicate.
   */
  forgotten: SeqPosition | undefined;
  /**
   * How far this connection has come, compared with `resumed`: it has sent `nothing`, only Events
   * `before` that position, or the Event `at` it. The replay is `over` when an Event after
   * `resumed` arrives, or an earlier one follows `at`. From then on, an Event before `resumed` is
   * live.
   */
  replay: 'nothing' | 'before' | 'at' | 'over';
  /** `high` at the start of this connection. Absent if the session was new. */
  resumed: SeqPosition | undefined;
}

/**
 * A received Event, with the rank of its highest capture level, the progress of its session, and
 * its position (`reached`).
 */
interface SeenEvent {
  readonly rank: number;
  /** The connection that sent it last. */
  connection: number;
  readonly progress: SessionProgress | undefined;
  readonly reached: SeqPosition | undefined;
}

/**
 * Remembers received Events: recent `(source, id)` pairs, and a position per `(source, session)`.
 * Both are bounded.
 *
 * A known id marks an Event as a duplicate. Once the id has been forgotten, the position decides,
 * but only during a full replay. On a live stream, an Event before the highest position is new and
 * merely late (AEP-0003 §7).
 *
 * Call {@link Memory.connected} for each connection, {@link Memory.judge} for each Event, and
 * {@link Memory.taken} after it was handled.
 *
 * @example
 * const { verdict, missing } = memory.judge(event);
 * if (missing !== undefined) report(missing);
 * if (verdict === 'new' || verdict === 'replaces') {
 *   await handle(event);
 *   memory.taken(event);
 * }
 */
export class Memory {
  /** The least recently used session is dropped first. */
  readonly #sessions: BoundedMap<SessionProgress>;
  // Events without a position have a map of their own, because only their id shows a duplicate.
  // Events with a position must not evict them.
  readonly #seen: BoundedMap<SeenEvent>;
  readonly #seenWithoutPosition: BoundedMap<SeenEvent>;
  /** Positions from {@link Memory.startAfter}, by session. Their sources are unknown. */
  #given = new Map<string, Position>();
  /**
   * The replay that this connection asked for: none (`live`), the Events after given `positions`,
   * or `all` stored Events.
   */
  #resume: ResumeMode = 'live';
  /** Start of this connection's replay, for each session that it named. */
  #asked: ReadonlyMap<string, SeqPosition> = new Map();
  /** Number of the current connection. */
  #connection = 0;
  #beganLive = false;
  /** Whether the connection is replaying from a cursor, which goes by arrival, not by position. */
  #isAtCursor = false;
  /** The key of the last new Event in a session, if it came after the last cursor. */
  #lastKey: string | undefined;
  /** A replay from that cursor repeats Events up to this one. What follows is new, even if late. */
  #repeatsUntil: string | undefined;
  /** Whether Events were dropped as repeats, and the replay has yet to reach that one. */
  #isInDoubt = false;

  /** Throws `RangeError` for an invalid limit. */
  constructor(options: MemoryOptions = {}) {
    const { maxSeen, maxSessions } = resolveLimits(options, MEMORY_LIMITS);
    this.#seen = new BoundedMap(maxSeen, { onEvict: markForgotten });
    this.#seenWithoutPosition = new BoundedMap(maxSeen);
    this.#sessions = new BoundedMap(maxSessions);
  }

  /**
   * Resumes from the positions that an earlier subscription saved. `lastKey` names the last Event
   * that it handled after its cursor.
   */
  restore(saved: readonly SavedPosition[], lastKey?: string): void {
    this.#lastKey = lastKey;
    for (const { source, session, epoch, seq } of saved) {
      const reached = { epoch, seq };
      const known = this.#sessions.get(sessionKey({ source, session }));
      if (known === undefined || comparePositions(known.high, reached) < 0) {
        this.#addSession(source, session, reached).forgotten = reached;
      }
    }
  }

  /**
   * Starts after these positions, and live for all other sessions. Events before these starting
   * points are not wanted, even if a later replay has them.
   */
  startAfter(positions: readonly Position[]): void {
    this.#beganLive = true;
    this.#given = lowestPositions([...this.#given.values(), ...positions]);
  }

  /** The key of the Event up to which a replay from the last cursor would bring nothing new. */
  get lastKey(): string | undefined {
    return this.#lastKey;
  }

  /** Starts a connection. `resume` and `positions` are those of its request. */
  connected(resume: ResumeMode, positions: readonly Position[]): void {
    this.#resume = resume;
    this.#isAtCursor = false;
    this.#repeatsUntil = undefined;
    this.#asked = new Map(positions.map((position) => [position.session, position]));
    this.#connection += 1;
    for (const progress of this.#sessions.values()) {
      progress.replay = 'nothing';
      progress.resumed = progress.high;
    }
  }

  /** The endpoint replays from a cursor instead of the request. */
  resumedAtCursor(): void {
    this.#resume = 'live';
    this.#isAtCursor = true;
    this.#repeatsUntil = this.#lastKey;
  }

  /** The endpoint has withdrawn the cursor. If it was replaying from that, `resume` applies now. */
  lostCursor(resume: ResumeMode, positions: readonly Position[]): void {
    if (this.#isAtCursor) this.connected(resume, positions);
  }

  /**
   * Records a new cursor. Unless it's from the middle of a replay, it ends that replay. Returns
   * false if the replay lacked the last handled Event, so what passed for repeats may be new.
   */
  reachedCursor({ isInReplay }: { readonly isInReplay: boolean }): boolean {
    if (!isInReplay) {
      this.#isAtCursor = false;
      this.#repeatsUntil = undefined;
    }
    this.#lastKey = this.#repeatsUntil;
    if (!this.#isInDoubt || this.#repeatsUntil !== undefined) return true;
    this.#isInDoubt = false;
    return false;
  }

  /**
   * Returns whether an Event is new, and whether Events before it are missing. Call it once per
   * Event, because it tracks the replay.
   */
  judge(wire: WireEvent): { readonly verdict: Verdict; readonly missing?: Missing } {
    const position = positionOf(wire.event);
    if (position === undefined) return { verdict: this.#verdict(wire, undefined, undefined) };

    const key = sessionKey({ source: wire.event.source, session: position.session });
    const progress = this.#sessions.get(key);
    const missing = progress === undefined ? undefined : this.#checkForGap(progress, position);
    const verdict = this.#verdict(wire, position, progress);
    return missing === undefined ? { verdict } : { verdict, missing };
  }

  /** Records that the Event was handled, and advances its position. */
  taken({ event }: WireEvent): void {
    const position = positionOf(event);
    const seen = this.#seenEvents(position);
    const key = dedupeKey(event);
    const rank = Math.max(captureRank(captureOf(event)), seen.get(key)?.rank ?? 0);
    const connection = this.#connection;
    if (event.session !== undefined && seen.get(key) === undefined) {
      this.#lastKey = key;
      this.#repeatsUntil = undefined;
    }
    if (position === undefined) {
      seen.set(key, { rank, connection, progress: undefined, reached: undefined });
      return;
    }

    const progress = this.#advance(event.source, position);
    // Copy only the numbers, so that the name of the session is not stored once per Event.
    const reached = { epoch: position.epoch, seq: position.seq };
    seen.set(key, { rank, connection, progress, reached });
  }

  /** Returns the position of each session of each source. */
  positions(): SavedPosition[] {
    return Array.from(this.#sessions.values(), ({ source, session, high }) => ({
      source,
      session,
      ...high,
    }));
  }

  /**
   * Returns where to resume, one position per session, latest session first. If a session has
   * several sources, it is the lowest of their positions, because the protocol has no positions per
   * source (AEP-0003 §5).
   */
  resumePositions(): Position[] {
    const lowest = lowestPositions(this.positions().reverse());
    for (const [session, given] of this.#given) {
      if (!lowest.has(session)) lowest.set(session, given);
    }
    return Array.from(lowest.values(), ({ session, epoch, seq }) => ({ session, epoch, seq }));
  }

  #seenEvents(position: Position | undefined): BoundedMap<SeenEvent> {
    return position === undefined ? this.#seenWithoutPosition : this.#seen;
  }

  #verdict(
    wire: WireEvent,
    position: Position | undefined,
    progress: SessionProgress | undefined,
  ): Verdict {
    const { event } = wire;
    const key = dedupeKey(event);
    const isRepeat = this.#passRepeat(key);
    const seen = this.#seenEvents(position).get(key);
    if (seen !== undefined) {
      if (captureRank(captureOf(event)) > seen.rank) return 'replaces';
      const isRedelivery = seen.connection === this.#connection || this.#isLive(position, progress);
      seen.connection = this.#connection;
      return isRedelivery ? 'redelivered' : 'duplicate';
    }
    if (isRepeat && (position === undefined || isForgotten(position, progress))) {
      this.#isInDoubt = this.#repeatsUntil !== undefined;
      return 'duplicate';
    }
    if (position === undefined || this.#resume !== 'all') return 'new';
    return this.#isBeforeStart(position, progress) ? 'duplicate' : 'new';
  }

  /** Returns whether the replay is still among the Events that were handled after its cursor. */
  #passRepeat(key: string): boolean {
    if (key !== this.#repeatsUntil) return this.#repeatsUntil !== undefined;
    this.#repeatsUntil = undefined;
    this.#isInDoubt = false;
    return true;
  }

  /**
   * Whether an Event with an unknown id, in a replay of everything, was received before or was
   * never wanted.
   */
  #isBeforeStart(position: Position, progress: SessionProgress | undefined): boolean {
    if (progress === undefined) {
      const given = this.#given.get(position.session);
      return given !== undefined && comparePositions(position, given) <= 0;
    }

    const { replay, low } = progress;
    if (replay === 'over') return false;
    if (isForgotten(position, progress)) return true;
    return low !== undefined && comparePositions(position, low) < 0;
  }

  /** Whether a known Event cannot come from the replay of this connection. */
  #isLive(position: Position | undefined, progress: SessionProgress | undefined): boolean {
    if (this.#isAtCursor) return false;
    if (this.#resume === 'live' || progress?.replay === 'over') return true;
    if (this.#resume === 'all' || position === undefined) return false;
    const asked = this.#asked.get(position.session);
    return asked === undefined || comparePositions(position, asked) <= 0;
  }

  /**
   * Finds missing Events. A replay of everything has no gap markers (AEP-0003 §5), so the client
   * has to check how far back it reached.
   */
  #checkForGap(progress: SessionProgress, position: Position): Missing | undefined {
    const { resumed, replay } = progress;
    if (resumed === undefined || replay === 'over') return undefined;
    const order = comparePositions(position, resumed);
    // A replay is sorted, so an Event that goes back is live.
    if (order > 0 || (order < 0 && replay === 'at')) progress.replay = 'over';
    else progress.replay = order === 0 ? 'at' : 'before';
    const startsLate = replay === 'nothing' && order > 0 && !isNextPosition(position, resumed);
    if (!startsLate || this.#resume !== 'all') return undefined;
    return {
      source: progress.source,
      session: progress.session,
      after: resumed,
      earliest: { epoch: position.epoch, seq: position.seq },
    };
  }

  #addSession(source: string, session: string, high: SeqPosition): SessionProgress {
    const progress: SessionProgress = {
      source,
      session,
      high,
      low: undefined,
      forgotten: this.#given.get(session),
      replay: 'nothing',
      resumed: undefined,
    };
    this.#sessions.set(sessionKey({ source, session }), progress);
    return progress;
  }

  /** Moves the position of a session, and makes it the most recently used one. */
  #advance(source: string, { session, epoch, seq }: Position): SessionProgress {
    const reached = { epoch, seq };
    const known = this.#sessions.touch(sessionKey({ source, session }));
    const progress = known ?? this.#addSession(source, session, reached);
    if (known === undefined && this.#beganLive && !this.#given.has(session)) progress.low = reached;
    if (progress.low !== undefined && comparePositions(reached, progress.low) < 0) {
      progress.low = reached;
    }
    if (comparePositions(reached, progress.high) > 0) progress.high = reached;
    return progress;
  }
}

function isForgotten(position: Position, progress: SessionProgress | undefined): boolean {
  return progress?.forgotten !== undefined && comparePositions(position, progress.forgotten) <= 0;
}

/**
 * Called when the id of an Event is evicted. From now on, only the position can show that this
 * Event is a duplicate.
 */
function markForgotten({ progress, reached }: SeenEvent): void {
  if (progress === undefined || reached === undefined) return;
  if (progress.forgotten === undefined || comparePositions(progress.forgotten, reached) < 0) {
    progress.forgotten = reached;
  }
}
