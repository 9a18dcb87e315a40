import type { SessionActivity } from './activity.js';
import type { Request } from './rows.js';

/** State of a session, for the person who runs the agent. */
export interface SessionStatus {
  /**
   * - `ended`: the session has ended.
   * - `asks-you`: the agent needs your decision to continue.
   * - `working`: a turn is open, and there was a sign of it within 30 minutes.
   * - `failed`: the latest turn failed.
   * - `quiet`: nothing for 30 minutes. Nobody reported that the turn ended, or you have seen its result.
   * - `your-turn`: the agent has finished and waits for a prompt.
   */
  readonly state: 'ended' | 'asks-you' | 'working' | 'failed' | 'quiet' | 'your-turn';
  /** Begin of this state, in milliseconds since 1970. */
  readonly since: number;
  /** The agent did not report this state. It follows from silence. */
  readonly inferred: boolean;
}

/** Silence after which a session is quiet, in milliseconds: 30 minutes. */
export const QUIET_AFTER_MS = 1_800_000;

/**
 * Returns the state of a session at a time.
 *
 * @param now milliseconds since 1970
 * @param seenAt when a person last looked at the session, in milliseconds since 1970
 */
export function statusOf(activity: SessionActivity, now: number, seenAt = 0): SessionStatus {
  const { endedAt, lastAt, recentTurns, openCalls } = activity;
  if (endedAt !== null) return { state: 'ended', since: endedAt, inferred: false };
  const open = waitingRequest(activity, now);
  if (open !== undefined) return { state: 'asks-you', since: open.askedAt, inferred: false };
  const isSilent = now - lastAt >= QUIET_AFTER_MS;
  const work = recentTurns.findLast(({ outcome }) => outcome === 'working') ?? openCalls.findLast((call) => call.turn === null && call.outcome === 'running');
  if (work !== undefined) return isSilent ? { state: 'quiet', since: lastAt, inferred: true } : { state: 'working', since: work.startedAt, inferred: false };
  const turn = recentTurns.at(-1);
  const since = turn?.endedAt ?? lastAt;
  if (turn?.outcome === 'failed') return { state: 'failed', since, inferred: false };
  if (isSilent && seenAt >= since) return { state: 'quiet', since: lastAt, inferred: false };
  return { state: 'your-turn', since, inferred: turn?.outcome === 'unfinished' };
}

/** Returns the oldest request that has not expired. An agent that no longer waits for an answer may have been unable to say so. */
export function waitingRequest({ openRequests }: SessionActivity, now: number): Request | undefined {
  return openRequests.find(({ expiresAt }) => expiresAt === null || expiresAt > now);
}
