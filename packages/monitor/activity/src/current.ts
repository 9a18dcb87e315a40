import { OUTCOME_NAMES } from './outcome.js';
import type { Outcome } from './rows.js';
import { QUIET_AFTER_MS, type SessionOverview } from './status.js';

/** A session that waits for a prompt stays current this long, in milliseconds. */
const IDLE_MS = 3_600_000;
/** A result that nobody has seen stays current this long, so that it lasts through a night. */
const UNSEEN_MS = 12 * 3_600_000;

/** A session with the marks of a person. Times are in milliseconds since 1970. */
export interface MarkedSession extends Pick<SessionOverview, 'state' | 'since' | 'lastAt'> {
  readonly pinned: boolean;
  /** When the person last looked at the session. */
  readonly seenAt: number;
}

/**
 * Returns whether a session belongs in the list of what happens now. Clients that use this rule
 * count the same sessions in each state.
 *
 * @param now milliseconds since 1970
 */
export function isCurrent(session: MarkedSession, now: number): boolean {
  const { state, since, lastAt, pinned, seenAt } = session;
  if (pinned || state === 'asks-you' || state === 'working') return true;
  if (state === 'ended') return false;

  const isUnseenResult = state !== 'quiet' && seenAt < since;
  return now - lastAt < (isUnseenResult ? UNSEEN_MS : IDLE_MS);
}

/** What a list says about a session: what is going on, or else how its latest turn ended. */
export type ListState = 'needs-you' | 'working' | Outcome;

/** Names of these states for people, in the order of a menu. */
export const LIST_STATE_NAMES: Readonly<Record<ListState, string>> = {
  'needs-you': 'Needs you',
  working: 'Working',
  ...OUTCOME_NAMES,
};

/** Returns the {@link ListState} of a session. Null if it's idle and has had no turn. */
export function findListState({
  state,
  outcome,
}: Pick<SessionOverview, 'state' | 'outcome'>): ListState | null {
  if (state === 'asks-you') return 'needs-you';
  return state === 'working' ? 'working' : outcome;
}

/** A result that nobody opens still leaves Now after a week. In milliseconds. */
export const UNSEEN_RESULT_MS: number = 7 * 24 * 3_600_000;

/** The groups of Now and of `aep status`. */
export type Group = 'needs-you' | 'your-turn' | 'working';

type Grouped = Pick<SessionOverview, 'state' | 'outcome' | 'lastAt'> & {
  readonly seenAt: number;
  readonly turn: { readonly endedAt: number | null } | null;
};

/**
 * Returns the group in which a session is listed now, if any. A result stays until a person has
 * seen it, even if the agent is gone. Other sessions leave when they end, or after 30 idle minutes.
 *
 * @param now milliseconds since 1970
 */
export function findGroup(session: Grouped, now: number): Group | undefined {
  const { state, outcome, lastAt, seenAt, turn } = session;
  if (state === 'asks-you') return 'needs-you';
  if (state === 'working') return 'working';

  // Whoever stops a turn knows how it ended.
  const isUnseen = outcome !== null && outcome !== 'stopped' && seenAt < (turn?.endedAt ?? 0);
  if (isUnseen) return now - lastAt < UNSEEN_RESULT_MS ? 'your-turn' : undefined;
  return state !== 'ended' && now - lastAt < QUIET_AFTER_MS ? 'your-turn' : undefined;
}
