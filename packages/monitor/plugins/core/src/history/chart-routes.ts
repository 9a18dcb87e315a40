import { type Hour, ROUTES } from '@aepkit/api';
import type { AddRoute } from '@aepkit/api/server';
import type { HistoryReader } from '@aepkit/history';

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
const LAST_MINUTE = 59;
const MAX_CALLS = 20_000;
const MAX_WAITS = 1000;

/** Adds `GET /api/hour`, for the small charts beside the sessions. */
export function chartRoutes(api: AddRoute, history: HistoryReader): void {
  api(ROUTES['GET /api/hour'], async () => {
    const from = Date.now() - HOUR_MS;
    const minutes = await countCallsByMinute(history, from);
    const waits = await findEndedWaits(history, from);
    return { from, minutes, waits };
  });
}

async function countCallsByMinute(history: HistoryReader, from: number): Promise<Hour['minutes']> {
  // The latest first, so that `MAX_CALLS` drops the oldest ones.
  const calls = await history.rows('calls', {
    since: from,
    order: 'descending',
    limit: MAX_CALLS,
    columns: ['sessionId', 'startedAt', 'outcome'],
  });

  const bySession: Record<number, [minute: number, calls: number, failed: number][]> = {};
  for (const { sessionId, startedAt, outcome } of calls.toReversed()) {
    // A call whose time is in the future counts for the last minute.
    const minute = Math.min(LAST_MINUTE, Math.floor((startedAt - from) / MINUTE_MS));
    const failed = outcome === 'failed' ? 1 : 0;

    bySession[sessionId] ??= [];
    const latest = bySession[sessionId].at(-1);
    if (latest?.[0] === minute) {
      latest[1] += 1;
      latest[2] += failed;
    } else {
      bySession[sessionId].push([minute, 1, failed]);
    }
  }
  return bySession;
}

async function findEndedWaits(history: HistoryReader, from: number): Promise<Hour['waits']> {
  // Without `since`, because the longest waits began before the hour.
  const requests = await history.rows('requests', {
    order: 'descending',
    limit: MAX_WAITS,
    columns: ['sessionId', 'askedAt', 'settledAt'],
  });

  const bySession: Record<number, [askedAt: number, settledAt: number][]> = {};
  for (const { sessionId, askedAt, settledAt } of requests.toReversed()) {
    if (settledAt === null || settledAt <= from) continue;
    bySession[sessionId] ??= [];
    bySession[sessionId].push([askedAt, settledAt]);
  }
  return bySession;
}
