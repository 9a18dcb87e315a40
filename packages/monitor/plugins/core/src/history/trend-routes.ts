import type { Principal } from '@aepkit/access';
import {
  type PeriodParameters,
  ROUTES,
  type UsageReport,
  type UsageRow,
  type Waits,
} from '@aepkit/api';
import { type AddRoute, invalidParameter } from '@aepkit/api/server';
import type { HistoryReader, PeriodQuery, TurnUsage, Wait } from '@aepkit/history';
import { defined } from '@aepkit/utils';

import { Calendar, type Day } from './days.js';
import { shorten } from './parameters.js';
import type { Prices } from './prices.js';
import type { CatalogReader } from './sessions/catalog.js';
import { selectSessionIds } from './sessions/filter.js';
import { findProjectNames } from './sessions/rows.js';
import { byCost, UsageAdder, type UsageGroup, usageTable } from './usage-table.js';
import { findSummary, requireContentRight, viewSessions } from './views.js';
import { lengthOfWait, totalWaitMs } from './waits.js';

/** Today and the days before it, if the request names no period. */
const DEFAULT_DAYS = 7;

/**
 * Adds the routes of the trends: what agents cost, how long they waited for people, and the time
 * and failures of their tools.
 */
export function trendRoutes(api: AddRoute, history: CatalogReader, prices: Prices): void {
  usageRoute(api, history, prices);
  waitsRoute(api, history);
  toolsRoute(api, history);
}

function usageRoute(api: AddRoute, history: CatalogReader, prices: Prices): void {
  api(ROUTES['GET /api/usage'], async ({ by, limit, ...parameters }, caller) => {
    const isByProject = by === 'project' || by === 'branch';
    if (isByProject || by === 'folder') requireContentRight(caller);
    const { period, calendar } = await resolvePeriod(history, parameters, caller);
    const days = by === 'day' ? calendar.listDays(period.since, period.until) : [];

    const table = await usageTable(onBranches(history.usage(period), parameters.branch), {
      groupKey: (usage) => toGroupKey(usage, by, days),
      estimateCost: await prices(),
      withModels: by !== 'turn',
    });
    const { since, until } = period;
    const report = {
      since,
      until,
      zone: calendar.zone,
      by,
      total: table.total,
      unpriced: table.unpriced,
      guessed: table.guessed,
    };

    if (by === 'day') {
      const groups = new Map(table.rows.map((group) => [group.key, group]));
      const rows = days.map((day) => ({ ...day, ...viewSums(groups.get(day.key)) }));
      return { ...report, groups: days.length, rows };
    }

    // Usage without a turn gets no row in a report by turn, but it counts in the total.
    const groups = table.rows.filter(({ example }) => by !== 'turn' || example.turn !== null);
    const shown = groups.slice(0, limit);
    if (isByProject) {
      const names = findProjectNames(await history.catalog.entries());
      const rows = shown.map((group) => viewProjectGroup(group, by, names));
      return { ...report, groups: groups.length, rows };
    }
    const rows = shown.map((group) => viewGroup(history, group, { by, caller }));
    return { ...report, groups: groups.length, rows: await Promise.all(rows) };
  });
}

function waitsRoute(api: AddRoute, history: CatalogReader): void {
  api(ROUTES['GET /api/waits'], async (parameters, caller) => {
    const { period, calendar } = await resolvePeriod(history, parameters, caller);
    const { since, until } = period;
    const days = calendar.listDays(since, until).map((day) => ({ day, waits: [] as Wait[] }));

    const now = Date.now();
    for await (const wait of history.waits(period)) {
      days.find(({ day }) => wait.askedAt < day.until)?.waits.push(wait);
    }

    const allWaits = days.flatMap(({ waits }) => waits);
    const rows = days.map(({ day, waits }) => ({ ...day, ...sumWaits(waits, now) }));
    return { since, until, zone: calendar.zone, total: sumWaits(allWaits, now), rows };
  });
}

function toolsRoute(api: AddRoute, history: CatalogReader): void {
  api(ROUTES['GET /api/tools'], async ({ limit, ...parameters }, caller) => {
    const { period } = await resolvePeriod(history, parameters, caller);
    const tools = await history.tools(period);

    const total = { calls: 0, failed: 0, toolMs: 0 };
    for (const { calls, failed, ms } of tools) {
      total.calls += calls;
      total.failed += failed;
      total.toolMs += ms;
    }

    const rows = tools.slice(0, limit).map(({ tool, calls, failed, ms, medianMs }) => {
      return { key: tool, calls, failed, toolMs: ms, medianMs };
    });
    return { since: period.since, until: period.until, total, groups: tools.length, rows };
  });
}

/** Returns the period of a request, and the calendar of its time zone. Rejects with RouteError. */
async function resolvePeriod(
  history: CatalogReader,
  parameters: PeriodParameters,
  caller: Principal,
): Promise<{ readonly period: PeriodQuery; readonly calendar: Calendar }> {
  const { sessionId } = parameters;
  const calendar = new Calendar(parameters.zone);
  const until = parameters.until ?? Date.now();
  const since = parameters.since ?? (await findStart(history, calendar, { sessionId, until }));
  if (since >= until) throw invalidParameter('since must be before until');

  const sessionIds = await selectSessionIds(history, parameters, caller);
  const selection = defined({ sessionId, sessionIds });
  return { period: { ...selection, since, until }, calendar };
}

/** Returns the default start of a period: the first day of its session, or some days before. */
async function findStart(
  history: HistoryReader,
  calendar: Calendar,
  { sessionId, until }: { readonly sessionId: number | undefined; readonly until: number },
): Promise<number> {
  const summary = sessionId === undefined ? undefined : await findSummary(history, sessionId);
  if (summary === undefined) return calendar.startOfDay(until, DEFAULT_DAYS - 1);

  // The sender chooses the time of an Event, so a session can begin before 1970 or in the future.
  const firstTime = Math.max(0, Math.min(summary.firstTime, until - 1));
  return calendar.startOfDay(firstTime);
}

/** A session can switch branches, so the filter of sessions isn't enough. */
async function* onBranches(
  usages: AsyncIterable<TurnUsage>,
  branches: readonly string[] | undefined,
): AsyncGenerator<TurnUsage> {
  for await (const usage of usages) {
    if (branches?.includes(usage.branch ?? '') !== false) yield usage;
  }
}

/** Returns the key of the group in which a usage counts. */
function toGroupKey(
  usage: TurnUsage,
  by: UsageReport['by'],
  days: readonly Day[],
): UsageGroup['key'] {
  if (by === 'day') return days.find(({ until }) => usage.time < until)?.key ?? null;
  if (by === 'turn') return `${usage.sessionId} ${usage.turn}`;
  if (by === 'folder' || by === 'project') return shorten(usage[by]);
  // Most projects have a branch called main.
  if (by === 'branch') return JSON.stringify([shorten(usage.project), usage.branch]);
  return by === 'session' ? usage.sessionId : usage[by];
}

/** Returns the sums of a group. Without one, they are zero. */
function viewSums(group: UsageGroup | undefined): Omit<UsageRow, 'key'> {
  const { sums } = group?.all ?? new UsageAdder();
  const models = Array.from(group?.models ?? [], ([key, model]) => ({ key, ...model.sums }));
  return { ...sums, models: models.sort(byCost) };
}

function viewProjectGroup(
  group: UsageGroup,
  by: 'project' | 'branch',
  names: ReadonlyMap<string, string>,
): UsageRow {
  const project = shorten(group.example.project);
  const key = by === 'project' ? project : group.example.branch;
  return { key, ...viewSums(group), project, name: names.get(project ?? '') };
}

/** Returns the row of a group. That of a session or a turn also has what tells it from others. */
async function viewGroup(
  history: HistoryReader,
  group: UsageGroup,
  { by, caller }: { readonly by: UsageReport['by']; readonly caller: Principal },
): Promise<UsageRow> {
  if (by !== 'session' && by !== 'turn') return { key: group.key, ...viewSums(group) };

  const { sessionId, turn: number } = group.example;
  const [session] = await viewSessions(history, [sessionId], caller);
  const row = {
    key: sessionId,
    ...viewSums(group),
    session: session?.session,
    name: session?.name,
    agent: session?.agent,
    folder: session?.folder,
  };
  if (by === 'session' || number === null) return row;

  const [turn] = await history.rows('turns', { sessionId, after: number - 1, limit: 1 });
  return { ...row, turn: number, startedAt: turn?.startedAt, prompt: turn?.prompt ?? null };
}

function sumWaits(waits: readonly Wait[], now: number): Waits['total'] {
  const answeredMs = waits
    .filter(({ outcome }) => outcome === 'answered')
    .map((wait) => lengthOfWait(wait, now))
    .sort((a, b) => a - b);
  return {
    requests: waits.length,
    waitedMs: totalWaitMs(waits, now),
    answered: answeredMs.length,
    medianMs: answeredMs[Math.floor((answeredMs.length - 1) / 2)] ?? null,
  };
}
