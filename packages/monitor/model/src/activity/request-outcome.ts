// Decides which requests are open. Agents don't report the passing of time, so a request's outcome
// also depends on the clock.
import type { SessionActivity } from './activity.js';
import type { Request } from './rows.js';

/** How long an agent has to confirm an answer. */
export const CONFIRM_WITHIN_MS = 30_000;

/**
 * Returns a request's outcome at `now`, in Unix milliseconds. An open request is `expired` after
 * `expiresAt`, and a sent answer is `unconfirmed` after {@link CONFIRM_WITHIN_MS}, although the
 * agent can still confirm it.
 */
export function computeOutcome(
  { outcome, expiresAt, settledAt }: Pick<Request, 'outcome' | 'expiresAt' | 'settledAt'>,
  now: number,
): Request['outcome'] {
  if (outcome === 'open' && now >= (expiresAt ?? Infinity)) return 'expired';
  if (outcome === 'sent' && now - (settledAt ?? now) >= CONFIRM_WITHIN_MS) return 'unconfirmed';
  return outcome;
}

/** Returns the requests that are waiting for a decision, oldest first. */
export function findWaitingRequests({ openRequests }: SessionActivity, now: number): Request[] {
  return openRequests.filter((request) => computeOutcome(request, now) === 'open');
}
