// Measures how long agents have waited for people. All times are in milliseconds.
import type { Wait } from '@aepkit/history';

type Span = Pick<Wait, 'sessionId' | 'askedAt' | 'settledAt' | 'expiresAt'>;

/**
 * Returns the length of a wait. An open one ends at its deadline, because an agent that was killed
 * never reports the end.
 */
export function lengthOfWait({ askedAt, settledAt, expiresAt }: Span, now: number): number {
  const endedAt = settledAt ?? Math.min(now, expiresAt ?? now);
  return Math.max(0, endedAt - askedAt);
}

/** Returns the sum of some waits. If a session has several at the same time, that counts once. */
export function totalWaitMs(waits: readonly Span[], now: number): number {
  const countedUntil = new Map<number, number>();
  let total = 0;
  for (const wait of waits.toSorted((a, b) => a.askedAt - b.askedAt)) {
    const from = Math.max(wait.askedAt, countedUntil.get(wait.sessionId) ?? 0);
    const until = Math.max(from, wait.askedAt + lengthOfWait(wait, now));
    total += until - from;
    countedUntil.set(wait.sessionId, until);
  }
  return total;
}
