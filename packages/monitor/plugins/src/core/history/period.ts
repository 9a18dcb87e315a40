import type { Principal } from '@aepkit/access';
import type { HistoryReader, PeriodQuery, TurnUsage } from '@aepkit/history';
import type { PeriodParameters } from '@aepkit/model/api';
import { invalidParameter } from '@aepkit/model/api/server';
import { defined } from '@aepkit/utils';

import { Calendar } from './days.js';
import type { CatalogReader, Entry } from './sessions/catalog.js';
import { selectSessionIds } from './sessions/filter.js';
import { findSummary } from './views.js';

/** The default period, including today. */
const DEFAULT_DAYS = 7;

/** Resolves a request's period and time zone, and rejects with a RouteError if they're invalid. */
export async function resolvePeriod(
  history: CatalogReader,
  parameters: PeriodParameters,
  caller: Principal,
  days = DEFAULT_DAYS,
): Promise<{ readonly period: PeriodQuery; readonly calendar: Calendar }> {
  const { sessionId } = parameters;
  const calendar = new Calendar(parameters.zone);
  const until = parameters.until ?? Date.now();
  const since =
    parameters.since ?? (await defaultStart(history, calendar, { sessionId, until, days }));
  if (since >= until) throw invalidParameter('since must be before until');

  const sessionIds = await selectSessionIds(history, parameters, caller);
  const selection = defined({ sessionId, sessionIds });
  return { period: { ...selection, since, until }, calendar };
}

/** A period starts on its session's first day or, without a session, `days` before its end. */
async function defaultStart(
  history: HistoryReader,
  calendar: Calendar,
  { sessionId, until, days }: { sessionId: number | undefined; until: number; days: number },
): Promise<number> {
  const summary = sessionId === undefined ? undefined : await findSummary(history, sessionId);
  if (summary === undefined) return calendar.startOfDay(until, days - 1);

  // Senders choose their own timestamps, so a session can start before 1970 or in the future.
  const firstTime = Math.max(0, Math.min(summary.firstTime, until - 1));
  return calendar.startOfDay(firstTime);
}

/** Returns when the first session began, clamped to between 1970 and just before `until`. */
export function findFirstTime(entries: readonly Pick<Entry, 'firstTime'>[], until: number): number {
  const first = entries.reduce((min, { firstTime }) => Math.min(min, firstTime), until - 1);
  return Math.max(0, first);
}

/** A session can switch branches, so filtering by session isn't enough. */
export async function* filterByBranch(
  usages: AsyncIterable<TurnUsage>,
  branches: readonly string[] | undefined,
): AsyncGenerator<TurnUsage> {
  for await (const usage of usages) {
    if (branches?.includes(usage.branch ?? '') !== false) yield usage;
  }
}
