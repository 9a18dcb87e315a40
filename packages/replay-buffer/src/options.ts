import {
  checkLimit,
  checkOptionNames,
  checkOptionsObject,
  defaultBufferBytes,
  type OptionNames,
  type Resolved,
  resolveLimits,
} from '@aepkit/utils';

const DEFAULT_LIMITS = {
  perSession: 10_000,
  maxSessions: Infinity,
  maxBytes: /* @__PURE__ */ defaultBufferBytes(),
  chunk: 256,
};
const DEFAULT_EVICTED_SESSIONS = 10_000;

/** Limits for a {@link ReplayBuffer}. `Infinity` disables a limit. */
export interface ReplayBufferOptions {
  /**
   * Maximum number of Events per `(source, session)`. The same limit applies separately to each
   * sender's commands for the session. Advertise it as `replay.buffer`.
   *
   * @defaultValue 10_000
   */
  readonly perSession?: number | undefined;
  /**
   * Maximum number of sessions, counted per `(source, session)`.
   *
   * @defaultValue Infinity
   */
  readonly maxSessions?: number | undefined;
  /**
   * Maximum memory for the Events and everything stored with them, in bytes.
   *
   * @defaultValue 256 MiB, or a quarter of a smaller heap
   */
  readonly maxBytes?: number | undefined;
  /**
   * Maximum number of {@link Replayed} steps per chunk. A gap marker can make it one more, since
   * it's never separated from the Event that follows it.
   *
   * @defaultValue 256
   */
  readonly chunk?: number | undefined;
  /**
   * How many fully evicted sessions to remember the last position of. With 0, an evicted session is
   * treated as unknown: see `after` in {@link Replayed}. They take at most an eighth of `maxBytes`.
   *
   * @defaultValue 10_000
   */
  readonly maxEvictedSessions?: number | undefined;
  /**
   * Whether `admit` copies each Event's text. Without a copy, a substring keeps the whole original
   * string in memory. `false` is faster, and is safe if each text was decoded separately.
   *
   * @defaultValue true
   */
  readonly copy?: boolean | undefined;
}

const OPTIONS: OptionNames<ReplayBufferOptions> = {
  copy: true,
  maxEvictedSessions: true,
  ...DEFAULT_LIMITS,
};

export type ResolvedOptions = Resolved<ReplayBufferOptions>;

/** Applies the defaults. Throws a `RangeError` if a limit is invalid. */
export function resolveOptions(options: ReplayBufferOptions): ResolvedOptions {
  checkOptionsObject(options, '{ perSession: 1000 }');
  checkOptionNames('ReplayBuffer', options, OPTIONS);
  const maxEvictedSessions = options.maxEvictedSessions ?? DEFAULT_EVICTED_SESSIONS;
  return {
    ...resolveLimits(options, DEFAULT_LIMITS),
    maxEvictedSessions: checkLimit('maxEvictedSessions', maxEvictedSessions, 0),
    copy: options.copy ?? true,
  };
}
