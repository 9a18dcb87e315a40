// The one rule for what is open. An agent does not report that time has passed, so the outcome of
// a request also depends on the clock.
import type { SessionActivity } from './activity.js';
import type { Request } from './rows.js';

/** Time that an agent has to confirm an answer, in milliseconds: 30 seconds. */
export const CONFIRM_WITHIN_MS = 30_000;

/**
 * Returns the outcome of a request at a time, in milliseconds since 1970. An open request is
 * `expired` after its `expiresAt`. A sent answer is `unconfirmed` after {@link CONFIRM_WITHIN_MS},
 * although the agent can still confirm it.
 */
export function computeOutcome(
  { outcome, expiresAt, settledAt }: Pick<Request, 'outcome' | 'expiresAt' | 'settledAt'>,
  now: number,
): Request['outcome'] {
  if (outcome === 'open' && now >= (expiresAt ?? Infinity)) return 'expired';
  if (outcome === 'sent' && now - (settledAt ?? now) >= CONFIRM_WITHIN_MS) return 'unconfirmed';
  return outcome;
}

/** Returns the requests that wait for a person at a time, oldest first. */
export function findWaitingRequests({ openRequests }: SessionActivity, now: number): Request[] {
  return openRequests.filter((request) => computeOutcome(request, now) === 'open');
}
