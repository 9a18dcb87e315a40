import type { SessionOverview } from './status.js';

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
