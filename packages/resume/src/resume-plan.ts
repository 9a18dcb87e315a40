import type { JsonObject, Position } from '@aepkit/envelope';
import { ignoreErrors, own } from '@aepkit/envelope/internal';

/** How a request asks for missed Events. `live`: not at all. */
export type ResumeMode = 'live' | 'positions' | 'all';

/** One possible request. */
export interface ResumeRequest {
  readonly resume: ResumeMode;
  /** Positions in the request. Empty unless `resume` is `positions`. */
  readonly positions: readonly Position[];
  /** The request does not name all sessions, so Events may be missing. Report a `gap` with the reason `not-listed`. */
  readonly unlisted: boolean;
}

/** Options of {@link resumePlan}. */
export interface ResumeOptions {
  /** Whether Events were received or saved before. */
  readonly resuming: boolean;
  /** Where to resume, latest session first. Pass `memory.resumePositions()`. */
  readonly positions: readonly Position[];
  /** Where to start if there is nothing to resume: everything, or after these positions. Default: live. */
  readonly from?: 'all' | readonly Position[] | undefined;
  /** The only sessions that are wanted. Default: all. */
  readonly sessions?: ReadonlySet<string> | undefined;
  /** First choice if all sessions are wanted. Default `all`. */
  readonly prefer?: 'all' | 'positions';
  /** `false` if the endpoint rejects `all`, or if it would send unwanted sessions. Default `true`. */
  readonly all?: boolean;
  /** `false` if only the replay is wanted. Then the client cannot fall back to a request without a replay. Default `true`. */
  readonly live?: boolean;
  /** Returns how many of these positions fit into one request, from the first. Default: all. */
  readonly fit?: (positions: readonly Position[]) => number;
}

/**
 * Returns the possible requests, best first. If the endpoint rejects one as malformed or too long, try the next.
 *
 * A list of positions does not contain sessions that started meanwhile. So it is exact only if the wanted sessions are known and each has a position.
 * Otherwise the plan asks for everything, and the client drops duplicates (AEP-0003 §7).
 *
 * @example
 * resumePlan({ resuming: true, positions: [{ session: 'a', epoch: 0, seq: 7 }] }).map(({ resume }) => resume) // ['all', 'positions', 'live']
 */
export function resumePlan(options: ResumeOptions): ResumeRequest[] {
  const { from, sessions } = options;
  const all: ResumeRequest[] = (options.all ?? true) ? [{ resume: 'all', positions: [], unlisted: false }] : [];
  if (!options.resuming) {
    if (from === undefined) return [live(false)];
    if (from === 'all') return [...all, ...liveFallback(options)];
    return positionRequests(options, from, all, false);
  }
  if (sessions !== undefined) {
    const listed = new Map(options.positions.map((position) => [position.session, position]));
    const positions = Array.from(sessions, (session) => listed.get(session)).filter((position) => position !== undefined);
    const complete = positions.length === sessions.size;
    return complete ? positionRequests(options, positions, all, false) : [...all, ...positionRequests(options, positions, [], true)];
  }
  return [...((options.prefer ?? 'all') === 'all' ? all : []), ...positionRequests(options, options.positions, [], true)];
}

/** Returns a request with all positions if they fit, then `all`, then one with as many as fit, then a live one. */
function positionRequests(options: ResumeOptions, given: readonly Position[], all: readonly ResumeRequest[], unlisted: boolean): ResumeRequest[] {
  if (given.length === 0) return unlisted ? [...all, ...liveFallback(options)] : [live(false)];
  const positions = given.map(({ session, epoch, seq }) => ({ session, epoch, seq }));
  const fitting = positions.slice(0, options.fit?.(positions));
  const whole = fitting.length === positions.length;
  const list: ResumeRequest[] = fitting.length === 0 ? [] : [{ resume: 'positions', positions: fitting, unlisted: unlisted || !whole }];
  return whole ? [...list, ...all, ...liveFallback(options)] : [...all, ...list, ...liveFallback(options)];
}

function live(unlisted: boolean): ResumeRequest {
  return { resume: 'live', positions: [], unlisted };
}

/** Returns the last resort, a request without a replay. There is none if only the replay is wanted. */
function liveFallback(options: ResumeOptions): ResumeRequest[] {
  return (options.live ?? true) ? [live(true)] : [];
}

/** A filter as it is sent, with its sessions. */
interface SessionFilter {
  /** JSON text. Absent: every Event. */
  readonly filter: string | undefined;
  /** The sessions that the filter names, if it names all that can match. */
  readonly sessions: ReadonlySet<string> | undefined;
}

/**
 * Combines an attr-match filter with a list of sessions, which becomes its `session` member (AEP-0003 §6). A filter that is a string is sent
 * unchanged and unchecked. Throws `RangeError` or `TypeError` for invalid options.
 *
 * @example
 * sessionFilter({ filter: { type: 'run.*' }, sessions: ['a'] }) // { filter: '{"type":"run.*","session":["a"]}', sessions: Set { 'a' } }
 */
export function sessionFilter({ filter, sessions }: { readonly filter?: JsonObject | string | undefined; readonly sessions?: readonly string[] | undefined }): SessionFilter {
  if (sessions === undefined) return { filter: typeof filter === 'object' ? JSON.stringify(filter) : filter, sessions: namedSessions(filter) };
  if (sessions.length === 0) throw new RangeError('sessions must contain at least one session');
  if (typeof filter === 'string') throw new TypeError('sessions cannot be combined with a filter that is a string');
  if (filter !== undefined && Object.hasOwn(filter, 'session')) throw new TypeError('set either sessions or a session in filter, not both');
  return sessionFilter({ filter: { ...filter, session: [...sessions] } });
}

function namedSessions(filter: JsonObject | string | undefined): ReadonlySet<string> | undefined {
  const value = typeof filter === 'string' ? ignoreErrors((): unknown => JSON.parse(filter)) : filter;
  const named: unknown[] = [own(value, 'session')].flat();
  const sessions = named.filter((session) => typeof session === 'string');
  // Another value than a string may have a meaning in a later version of the filter language.
  return sessions.length === named.length && sessions.length > 0 ? new Set(sessions) : undefined;
}
