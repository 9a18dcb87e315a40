import type { Position, SeqPosition, WireEvent } from '@aepkit/envelope';
import { checkLimit, CodedError, resolveLimits } from '@aepkit/utils';

const DEFAULT_LIMITS = {
  perSession: 10_000,
  sessions: 1_000,
  bytes: 256 * 1024 * 1024,
  chunk: 256,
};

/** Options of {@link ReplayBuffer}. `Infinity` turns a limit off. */
export interface ReplayBufferOptions {
  /**
   * Maximum number of Events per `(source, session)`, and of commands about it. Announce it as
   * `replay.buffer`. Default 10,000.
   */
  readonly perSession?: number;
  /** Maximum number of sessions, counted per `(source, session)`. Default 1,000. */
  readonly sessions?: number;
  /** Maximum memory for the Events and everything stored with them, in bytes. Default 256 MiB. */
  readonly bytes?: number;
  /** Maximum number of steps ({@link Replayed}) in a chunk of a replay. Default 256. */
  readonly chunk?: number;
  /**
   * Maximum number of completely evicted sessions whose last position is remembered. Default
   * 10,000. With 0, a consumer that asks for an evicted session is treated as if the session were
   * unknown: see `after` of {@link Replayed}.
   */
  readonly evictedSessions?: number;
  /**
   * Whether `admit` copies the text of an Event. Default true. Without a copy, a substring keeps
   * the whole original string in memory. `false` is faster, and safe if each text was decoded
   * separately.
   */
  readonly copy?: boolean;
}

/** {@link ReplayBufferOptions} with all defaults. */
export type ResolvedOptions = Required<ReplayBufferOptions>;

/** Fills in the defaults. Throws RangeError for an invalid limit. */
export function resolveOptions(options: ReplayBufferOptions): ResolvedOptions {
  return {
    ...resolveLimits(options, DEFAULT_LIMITS),
    evictedSessions: checkLimit('evictedSessions', options.evictedSessions ?? 10_000, 0),
    copy: options.copy ?? true,
  };
}

/**
 * Result of storing an Event. Live consumers get the Event in any case (AEP-0003 §5).
 *
 * - `admitted`: stored, and part of replays.
 * - `duplicate`: an Event with the same `(source, id)` is stored already.
 * - `late`: not after the highest evicted position of its session, or evicted immediately.
 * - `unbuffered`: belongs to no session, is a command about a session without stored Events, or is
 *   larger than the buffer.
 */
export type Admission = 'admitted' | 'duplicate' | 'late' | 'unbuffered';

/**
 * Where a replay starts: after the named positions, at the start of every stored session, or after
 * an offset in the order of arrival. With `skipEvicted`, it returns whatever is left after that
 * offset instead of throwing `replay-evicted`.
 */
export type ReplayFrom =
  | { readonly type: 'positions'; readonly positions: readonly Position[] }
  | { readonly type: 'all' }
  | { readonly type: 'offset'; readonly offset: number; readonly skipEvicted?: boolean };

/** Names the Events that are wanted, so that a replay can read less. */
export interface ReplayHint {
  /** Only Events of these sessions are wanted. */
  readonly sessions?: ReadonlySet<string>;
  /**
   * Only Events whose type starts with one of these strings are wanted. A log may leave out other
   * Events, and in a replay of `all`, sessions without a wanted one. Gap markers and the replay
   * depth still count every Event. The strings are untrusted input.
   */
  readonly typePrefixes?: readonly string[];
}

/**
 * One step of a replay.
 *
 * - `event`: has the Event's `offset` in a replay from an offset.
 * - `exhausted`: Events after the requested position are missing. `epoch` and `seq` are those of
 *   the next stored Event. This step comes before the Events of its session.
 * - `session-end`: comes after the last Event of a session, also if it has none. `gap`: Events are
 *   missing, and there is no later one to name. Send a gap marker before the next live Event of the
 *   session, with that Event's position. `after`: the requested position, if the buffer knows
 *   nothing about the session. The next live Event then shows whether Events are missing. None are
 *   missing if that Event starts the session, directly follows `after`, or is not later than
 *   `after`.
 */
export type Replayed =
  | { readonly type: 'event'; readonly wire: WireEvent; readonly offset?: number }
  | {
      readonly type: 'exhausted';
      readonly session: string;
      readonly epoch: number;
      readonly seq: number;
    }
  | {
      readonly type: 'session-end';
      readonly session: string;
      readonly gap?: true;
      readonly after?: SeqPosition;
    };

/**
 * The next Event of a running replay has been evicted (AEP-0003 §5). Disconnect the consumer as a
 * slow one. Its next resume gets the gap marker.
 */
export class ReplayEvictedError extends CodedError<'replay-evicted'> {
  override readonly name: string = 'ReplayEvictedError';

  constructor() {
    super(
      'replay-evicted',
      'the next Event of this replay has been evicted. Resume from the last position that you received',
    );
  }
}
