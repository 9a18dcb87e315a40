// What the logs in a database have in common.
import type { StoredPosition } from '@aepkit/envelope/internal';

/** The default for the `buffer` option. */
export const REPLAY_LIMITS = { buffer: 10_000 };

/**
 * A replay from an offset looks up its Events in an index if there are at most this many
 * candidates. Otherwise it scans the log.
 */
export const MAX_LOOKUPS = 100_000;

/** The `events.kind` of an Event with its own position. */
export const SEQUENCED = 0;
/**
 * The kind of a foreign-emitter Event, such as a command. It has no position, so it's stored at
 * that of its anchor: the session's highest Event when it arrived (AEP-0003 §5).
 */
export const ANCHORED = 1;
/** The kind of a foreign-emitter Event in an empty session. Only a cursor replays it. */
export const UNANCHORED = 2;

/** An upper bound for any offset, time or position. */
export const UPPER_BOUND: number = Number.MAX_SAFE_INTEGER;

/** Sorts after every Event. */
export const MAX_POSITION: StoredPosition = {
  epoch: UPPER_BOUND,
  seq: UPPER_BOUND,
  offset: UPPER_BOUND,
};

export interface ReplayBounds {
  /** Replay depth: positions per session. It only limits a replay from positions. */
  readonly buffer: number;
  /**
   * Highest offset to replay. The replay depth is counted back from here, so later commits cannot
   * evict Events during the replay.
   */
  readonly upTo: number;
  /** If set, only these sessions are replayed. */
  readonly wanted: ReadonlySet<string> | undefined;
  /** If set, the log may skip Events whose type has none of these prefixes. */
  readonly typePrefixes?: readonly string[] | undefined;
}
