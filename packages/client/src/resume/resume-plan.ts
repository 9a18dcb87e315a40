import type { Position } from '@aepkit/envelope';
import { ignoreErrors, own } from '@aepkit/utils';

/** If a list of this many positions is rejected, its length isn't the reason. */
const SHORT_LIST = 32;

/** How a request asks for missed Events. `live` doesn't ask for any. */
export type ResumeMode = 'live' | 'positions' | 'all';

/** One way to resume a subscription. */
export interface ResumeRequest {
  readonly resume: ResumeMode;
  /** Positions in the request. Empty unless `resume` is `positions`. */
  readonly positions: readonly Position[];
  /** Whether some sessions are left out, in which case you should report a `not-listed` gap. */
  readonly unlisted: boolean;
}

export interface ResumeOptions {
  /** Whether Events were received or saved before. */
  readonly resuming: boolean;
  /** Where to resume, latest session first. Pass `memory.resumePositions()`. */
  readonly positions: readonly Position[];
  /** Where to start if there's nothing to resume. If omitted, starts live. */
  readonly from?: 'all' | readonly Position[] | undefined;
  /** If set, only these sessions are wanted. */
  readonly sessions?: ReadonlySet<string> | undefined;
  /**
   * How to resume if positions aren't exact. With `positions`, the plan never falls back to `all`.
   * @defaultValue 'all'
   */
  readonly prefer?: 'all' | 'positions';
  /**
   * Set to `false` if the endpoint rejects `all`, or if that would send unwanted sessions.
   * @defaultValue true
   */
  readonly all?: boolean;
  /**
   * Set to `false` if only the replay is wanted, which rules out a live-only fallback.
   * @defaultValue true
   */
  readonly live?: boolean | undefined;
  /** Returns how many of the leading positions fit into one request, if there's a limit. */
  readonly fit?: (positions: readonly Position[]) => number;
}

/**
 * Returns the possible requests, best first. If the endpoint rejects one as malformed or too long,
 * try the next.
 *
 * A list of positions does not contain sessions that started in the meantime, so it's exact only if
 * the wanted sessions are known and each has a position. Otherwise the plan asks for everything,
 * and the client drops duplicates (AEP-0003 §7).
 * @example
 * ```ts
 * const plan = resumePlan({ resuming: true, positions: [{ session: 'a', epoch: 0, seq: 7 }] });
 * plan.map(({ resume }) => resume); // ['all', 'positions', 'live']
 * ```
 */
export function resumePlan(options: ResumeOptions): ResumeRequest[] {
  const { positions, isComplete } = positionsToRequest(options);
  if (isComplete && positions.length === 0) {
    return [{ resume: 'live', positions: [], unlisted: false }];
  }

  const includedPositions = positions.slice(0, options.fit?.(positions));
  const prefersPositions = options.resuming && options.prefer === 'positions';

  const positionRequests = halvings(includedPositions).map((list): ResumeRequest => ({
    resume: 'positions',
    positions: list,
    unlisted: !isComplete || list.length < positions.length,
  }));
  const allRequests: ResumeRequest[] =
    options.all === false || prefersPositions
      ? []
      : [{ resume: 'all', positions: [], unlisted: false }];
  const liveRequests: ResumeRequest[] =
    options.live === false ? [] : [{ resume: 'live', positions: [], unlisted: true }];
  return [
    ...positionRequests.filter(({ unlisted }) => !unlisted),
    ...allRequests,
    ...positionRequests.filter(({ unlisted }) => unlisted),
    ...liveRequests,
  ];
}

/** Returns the list, its first half, and so on, since endpoints don't announce their limit. */
function halvings<T>(list: readonly T[]): (readonly T[])[] {
  if (list.length <= SHORT_LIST) return list.length === 0 ? [] : [list];
  return [list, ...halvings(list.slice(0, Math.floor(list.length / 2)))];
}

/**
 * Returns the positions to ask for, and whether they name every session whose earlier Events are
 * wanted.
 */
function positionsToRequest({ resuming, positions, from = [], sessions }: ResumeOptions): {
  positions: Position[];
  isComplete: boolean;
} {
  // A saved position also has a source, which must not be sent.
  const withoutSource = ({ session, epoch, seq }: Position): Position => ({ session, epoch, seq });
  if (!resuming) {
    // A fallback for endpoints without `all`. No position precedes 0:0, so that Event is missed.
    const starts = Array.from(sessions ?? [], (session) => ({ session, epoch: 0, seq: 0 }));
    return from === 'all'
      ? { positions: starts, isComplete: false }
      : { positions: from.map(withoutSource), isComplete: true };
  }
  if (sessions === undefined) return { positions: positions.map(withoutSource), isComplete: false };
  const bySession = new Map(
    positions.map((position) => [position.session, withoutSource(position)]),
  );
  const sessionPositions = [...sessions].flatMap((session) => bySession.get(session) ?? []);
  return { positions: sessionPositions, isComplete: sessionPositions.length === sessions.size };
}

/** Returns the sessions that an attr-match filter is limited to, if any (AEP-0003 §6). */
export function namedSessions(
  filter: object | string | undefined,
): ReadonlySet<string> | undefined {
  const value =
    typeof filter === 'string' ? ignoreErrors((): unknown => JSON.parse(filter)) : filter;
  const values: unknown[] = [own(value, 'session')].flat();
  const sessions = values.filter((session) => typeof session === 'string');
  // Non-string values may mean something in a future version of the filter language.
  return sessions.length === values.length && sessions.length > 0 ? new Set(sessions) : undefined;
}
