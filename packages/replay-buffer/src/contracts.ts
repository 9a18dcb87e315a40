import type { ExhaustedItem, Position, SeqPosition, Severity, WireEvent } from '@aepkit/envelope';

/**
 * The outcome of storing an Event. Live consumers receive the Event regardless (AEP-0003 §5).
 *
 * - `admitted`: it's stored, and will be included in replays.
 * - `duplicate`: an Event with the same `(source, id)` is already stored.
 * - `late`: it's at or below its session's highest evicted position, or was evicted immediately.
 * - `unbuffered`: it has no session, or there's no room for it.
 *
 * A buffer drops `late` and `unbuffered` Events. A log keeps `late` ones for replays from an
 * offset, and a durable log stores `unbuffered` ones too, but never replays them.
 */
export type Admission = 'admitted' | 'duplicate' | 'late' | 'unbuffered';

/**
 * Where a replay starts: after the named positions, at the start of every stored session, or after
 * an offset in the order of arrival. With `skipEvicted`, it skips the Events that are already
 * gone, and throws `replay-evicted` only if eviction overtakes it.
 */
export type ReplayFrom<Start = Position> =
  | { readonly type: 'positions'; readonly positions: readonly Start[] }
  | { readonly type: 'all' }
  | { readonly type: 'offset'; readonly offset: number; readonly skipEvicted?: boolean };

/** Describes which Events the consumer wants, so that a replay can skip others. */
export interface ReplayHint {
  /** The only sessions of interest. */
  readonly sessions?: ReadonlySet<string>;
  /**
   * Only sessions under one of these prefixes are wanted, so a log may skip the others. `kim` and
   * `kim/` both cover `kim` and `kim/…`, but not `kimberly`.
   */
  readonly sessionPrefixes?: readonly string[];
  /**
   * Only Events whose type starts with one of these strings are wanted. A log may leave out other
   * Events, and in a replay of `all`, sessions without a wanted one. Gap markers and the replay
   * depth still count every Event. The strings are untrusted input.
   */
  readonly typePrefixes?: readonly string[];
  /**
   * Only Events with one of these severities are wanted, where `info` includes those without one.
   * A log may leave out others, as it may for `typePrefixes`.
   */
  readonly severities?: ReadonlySet<Severity>;
}

/**
 * One step of a replay.
 *
 * - `event`: a stored Event. In a replay from an offset, it includes its own `offset`.
 * - `exhausted`: a gap marker, which stands where Events are missing. A session can have several.
 *   `epoch` and `seq` identify the next stored Event.
 * - `session-end`: ends each session, even one with no Events.
 *
 * On `session-end`, `gap` means that Events are missing but there's no later Event to point to.
 * Send a gap marker before the session's next live Event, using that Event's position.
 *
 * If Events only may be missing, `after` also holds the position that the consumer has reached.
 * That's so after a loss of unknown Events, or if the buffer has nothing of the session but starts
 * of runs and questions, which may be resends. In that case, send no marker if the next live Event
 * starts the session, directly follows `after`, or is no later than it. If that Event may be a
 * resend too, check the next one as well.
 */
export type Replayed =
  | { readonly type: 'event'; readonly wire: WireEvent; readonly offset?: number }
  | ExhaustedItem
  | {
      readonly type: 'session-end';
      readonly session: string;
      readonly gap?: true;
      readonly after?: SeqPosition;
    };
