// Measures how long agents have waited for people. All times are in milliseconds.
import type { Insights } from '@aepkit/api';
import type { HistoryReader, PeriodQuery, Wait } from '@aepkit/history';

import { median } from './aggregate.js';
import { type Day, findDayIndex } from './days.js';

type WaitSums = Pick<Insights['waiting'], 'requests' | 'waitedMs' | 'answered' | 'medianMs'>;

/** An open wait is capped at its deadline, since a killed agent never reports the end. */
function waitDurationMs({ askedAt, settledAt, expiresAt }: Wait, now: number): number {
  const endedAt = settledAt ?? Math.min(now, expiresAt ?? now);
  return Math.max(0, endedAt - askedAt);
}

/** Sums waits, counting overlaps within a session only once. */
function totalWaitMs(waits: readonly Wait[], now: number): number {
  const countedUntil = new Map<number, number>();
  let total = 0;
  for (const wait of waits.toSorted((a, b) => a.askedAt - b.askedAt)) {
    const from = Math.max(wait.askedAt, countedUntil.get(wait.sessionId) ?? 0);
    const until = Math.max(from, wait.askedAt + waitDurationMs(wait, now));
    total += until - from;
    countedUntil.set(wait.sessionId, until);
  }
  return total;
}

/** Returns the waits of a period: their total, a row for each of `days`, and their sessions. */
export async function readWaits(
  history: HistoryReader,
  period: PeriodQuery,
  days: readonly Day[],
): Promise<{ total: WaitSums; rows: (Day & WaitSums)[]; sessionIds: ReadonlySet<number> }> {
  const waits = await Array.fromAsync(history.waits(period));
  const byDay = Map.groupBy(waits, ({ askedAt }) => findDayIndex(days, askedAt));
  const now = Date.now();
  return {
    total: sumWaits(waits, now),
    rows: days.map((day, index) => ({ ...day, ...sumWaits(byDay.get(index) ?? [], now) })),
    sessionIds: new Set(waits.map(({ sessionId }) => sessionId)),
  };
}

function sumWaits(waits: readonly Wait[], now: number): WaitSums {
  const answeredMs = waits
    .filter(({ outcome }) => outcome === 'answered')
    .map((wait) => waitDurationMs(wait, now));
  return {
    requests: waits.length,
    waitedMs: totalWaitMs(waits, now),
    answered: answeredMs.length,
    medianMs: median(answeredMs),
  };
}
