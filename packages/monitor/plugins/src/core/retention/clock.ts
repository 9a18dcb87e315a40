// The clock that sessions age by. It follows the system clock in small steps, but stands still
// across a jump, which could be either a vacation or a wrong date. Sessions may therefore be
// deleted late, but never much too early. It's stored in the history.
import type { History } from '@aepkit/history';

import { DAY_MS } from '../history/days.js';

/** A longer gap between readings counts as a jump. */
const MAX_STEP_MS = 7 * DAY_MS;

/** The system time at the last reading. */
const SEEN_AT = 'clock seen at';
/** The trusted time at the last reading. */
const TRUSTED_AT = 'clock trusted at';
/** The trusted time at the last jump. */
const JUMPED_AT = 'clock jumped at';

/** Times in Unix milliseconds. */
export interface Reading {
  readonly now: number;
  /** At most `now`. */
  readonly trusted: number;
  readonly hasJumped: boolean;
}

/** Returns the last clock reading, falling back to the latest arrival. */
export async function readLastUse(history: History): Promise<number> {
  const seenAt = await history.checkpoint(SEEN_AT);
  if (seenAt !== undefined) return seenAt;
  const arrivals = (await history.senders()).map(({ arrivedAt }) => arrivedAt);
  return arrivals.length === 0 ? Date.now() : Math.max(...arrivals);
}

interface ReadOptions {
  /** How long sessions are kept, or Infinity. */
  readonly keepMs: number;
  /** Result of {@link readLastUse}, from before this monitor stored anything. */
  readonly lastUse: number;
  /** Whether a person has confirmed the date. */
  readonly isConfirmed: boolean;
}

/** Advances the trusted time. Call it regularly, but never concurrently. */
export async function readClock(
  history: History,
  { keepMs, lastUse, isConfirmed }: ReadOptions,
): Promise<Reading> {
  const now = Date.now();
  // `SEEN_AT` is written last, so a crash in between can't hide a jump.
  const seenAt = (await history.checkpoint(SEEN_AT)) ?? lastUse;
  const previousTrusted = (await history.checkpoint(TRUSTED_AT)) ?? seenAt;
  const hasJumped = Math.abs(now - seenAt) > Math.min(keepMs, MAX_STEP_MS);
  const nextTrusted = Math.min(now, hasJumped ? previousTrusted : previousTrusted + now - seenAt);
  if (hasJumped) await history.setCheckpoint(JUMPED_AT, nextTrusted);

  // By then, all sessions from before the jump have expired whichever date was right.
  const isSettled = nextTrusted - ((await history.checkpoint(JUMPED_AT)) ?? 0) > keepMs;
  const trusted = isConfirmed || isSettled ? now : nextTrusted;
  await history.setCheckpoint(TRUSTED_AT, trusted);
  await history.setCheckpoint(SEEN_AT, now);
  return { now, trusted, hasJumped };
}
