import { FairBudget } from '@aepkit/binding';

import type { ReplayFrom } from './event-log.js';

/** What a small subscription counts as. It's more than it takes, since it also adds to matching. */
const MIN_BYTES = 8192;
/** A compiled filter takes about this much per character of its text. */
const FILTER_CHAR_BYTES = 8;
const POSITION_BYTES = 128;
const MIN_SUBSCRIPTIONS = 11_000;

/** Creates a budget, in bytes, that's large enough for a small subscription on every connection. */
export function subscriptionBudget(subscriptions: number): FairBudget {
  return new FairBudget(Math.max(subscriptions, MIN_SUBSCRIPTIONS) * MIN_BYTES);
}

/** What a subscription takes from its sender's share, given the length of its filter's JSON. */
export function subscriptionBytes(filterLength: number): number {
  return Math.max(MIN_BYTES, FILTER_CHAR_BYTES * filterLength);
}

/** What a subscription takes on top of that, until its replay has ended. */
export function positionBytes(from: ReplayFrom | undefined): number {
  if (from?.type !== 'positions') return 0;
  return from.positions.reduce((sum, { session }) => sum + POSITION_BYTES + 2 * session.length, 0);
}
