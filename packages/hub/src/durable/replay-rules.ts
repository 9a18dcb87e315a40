// Which Events a replay of a session returns (AEP-0003 §5). Every log in a database follows the
// same rules. A foreign-emitter Event, such as a command, has no position. It is stored at that of
// its anchor: the highest Event of the session at its arrival. An evicted Event is still stored,
// but too far back to be replayed.
import { comparePositions, type SeqPosition, type StoredPosition } from '@aepkit/envelope';
import { compareStored } from '@aepkit/envelope/internal';

import type { Replayed } from '../event-log.js';

/** Defaults of the options `buffer` and `sessions`. */
export const REPLAY_LIMITS = { buffer: 10_000, sessions: 1000 };

/** Values of `events.kind`. A sequenced Event has a position of its own. */
export const SEQUENCED = 0;
/**
 * A foreign-emitter Event, such as a command, is about the session of another source and has no
 * position. It gets `epoch` and `seq` of its anchor: the highest Event of the session at its
 * arrival (AEP-0003 §5).
 */
export const ANCHORED = 1;
/**
 * A foreign-emitter Event of a session that had no Events yet. Queries find it, but replays do not.
 */
export const UNANCHORED = 2;

/** No offset, time or position is higher. */
export const NEWEST: number = Number.MAX_SAFE_INTEGER;

/** A place before all rows. */
export const START: StoredPosition = { epoch: -1, seq: -1, offset: -1 };

/** Limits of a replay. */
export interface ReplayBounds {
  /** Replay depth: Events per session. */
  readonly buffer: number;
  /** Number of sessions in a replay of everything. */
  readonly sessions: number;
  /**
   * Highest offset to replay. The replay depth is counted back from here, so later commits cannot
   * evict Events during the replay.
   */
  readonly upTo: number;
  /** Names of the only sessions that the consumer wants. */
  readonly wanted: ReadonlySet<string> | undefined;
  /** As in `ReplayHint`. */
  readonly typePrefixes?: readonly string[] | undefined;
}

/** Position and offset of an Event. Null or undefined if the session has no such Event. */
type Landmark = StoredPosition | null | undefined;

/** The part of one `(source, session)` that can be replayed. */
export interface ReplayWindow {
  /** Id of the session in the database. */
  readonly session: number;
  /** The earliest Event, unless it is known to be the start of the session. */
  readonly unknownBefore: Landmark;
  /** The first Event within the replay depth, and the last evicted one. */
  readonly first: Landmark;
  readonly evicted: Landmark;
  /**
   * The last evicted foreign-emitter Event. These Events are counted separately, with the same
   * replay depth.
   */
  readonly evictedForeign: Landmark;
}

/** The Events of one kind in a session, after a row. */
export interface ReplayRun extends StoredPosition {
  readonly session: number;
  /** `SEQUENCED` for Events with their own position, `ANCHORED` for foreign-emitter Events. */
  readonly kind: number;
}

/**
 * Returns where a replay begins. A foreign-emitter Event is evicted together with its anchor. If
 * its anchor is exactly at `after`, it is replayed.
 */
export function planRuns(
  { session, first, evicted, evictedForeign }: ReplayWindow,
  after: SeqPosition = START,
): readonly [sequenced: ReplayRun, anchored: ReplayRun] {
  // A run begins after a row. The offset NEWEST skips all rows at that position, and -1 includes
  // them.
  const firstAnchor = first ? { ...first, offset: -1 } : undefined;
  const sequencedStart = highest({ ...after, offset: NEWEST }, evicted);
  const anchoredStart = highest({ ...after, offset: -1 }, evictedForeign, firstAnchor);
  return [
    { session, kind: SEQUENCED, ...sequencedStart },
    { session, kind: ANCHORED, ...anchoredStart },
  ];
}

/**
 * Returns whether Events after a position are missing. If the start of a session is not known, the
 * position has to directly precede its earliest Event.
 */
export function isExhausted(
  { evicted, unknownBefore }: ReplayWindow,
  { epoch, seq }: SeqPosition,
): boolean {
  return (
    comparePositions({ epoch, seq }, evicted ?? START) < 0 ||
    comparePositions({ epoch, seq: seq + 1 }, unknownBefore ?? START) < 0
  );
}

/** Returns the highest of the landmarks. A missing one counts as `START`. */
export function highest(...rows: readonly Landmark[]): StoredPosition {
  const sorted = rows.map((row) => row ?? START).sort(compareStored);
  const { epoch, seq, offset } = sorted.at(-1) ?? START;
  return { epoch, seq, offset };
}

/**
 * Ends the replay of a session of which nothing is stored. A gap marker needs a position, so the
 * hub waits for the next Event of the session.
 */
export function endOfUnknown(
  session: string,
  { epoch, seq }: SeqPosition,
  deleted: SeqPosition | undefined,
): Replayed {
  const after = { epoch, seq };
  // If later Events were deleted, there is a gap. Otherwise a gap is only possible: the hub decides
  // by comparing the next Event with `after`.
  const isCertain = comparePositions(after, deleted ?? after) < 0;
  return isCertain
    ? { type: 'session-end', session, gap: true }
    : { type: 'session-end', session, gap: true, after };
}
