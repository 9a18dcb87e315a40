import type { Principal } from '@aepkit/access';
import type { HistoryReader, PeriodQuery, TurnUsage } from '@aepkit/history';
import { ROUTES, type UsageReport, type UsageRow } from '@aepkit/model/api';
import type { AddRoute } from '@aepkit/model/api/server';

import { type Calendar, type Day, findDayIndex, MAX_LISTED_MS } from './days.js';
import { abbreviateHome } from './parameters.js';
import { filterByBranch, findFirstTime, resolvePeriod } from './period.js';
import type { Prices } from './prices.js';
import { buildProjectNames, type CatalogReader } from './sessions/catalog.js';
import { buildUsageTable, byCost, UsageAccumulator, type UsageGroup } from './usage-table.js';
import { findSession, requireContentAccess } from './views.js';

/** A `since` of 0 means all time, whose days begin with the first session. */
async function listDays(history: CatalogReader, calendar: Calendar, { since, until }: PeriodQuery) {
  if (since !== 0) return calendar.listDays(since, until);
  const first = calendar.startOfDay(findFirstTime(await history.catalog.entries(), until));
  return calendar.listDays(Math.max(first, until - MAX_LISTED_MS), until);
}

export function usageRoute(api: AddRoute, history: CatalogReader, prices: Prices): void {
  api(ROUTES['GET /api/usage'], async ({ by, limit, ...parameters }, caller) => {
    const isByProject = by === 'project' || by === 'branch';
    if (isByProject || by === 'folder') requireContentAccess(caller);
    const { period, calendar } = await resolvePeriod(history, parameters, caller);
    const days = by === 'day' ? await listDays(history, calendar, period) : [];

    const table = await buildUsageTable(filterByBranch(history.usage(period), parameters.branch), {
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
    const topGroups = groups.slice(0, limit);
    if (isByProject) {
      const names = buildProjectNames(await history.catalog.entries());
      const rows = topGroups.map((group) => viewProjectGroup(group, by, names));
      return { ...report, groups: groups.length, rows };
    }
    const rows = topGroups.map((group) => viewGroup(history, group, { by, caller }));
    return { ...report, groups: groups.length, rows: await Promise.all(rows) };
  });
}

function toGroupKey(
  usage: TurnUsage,
  by: UsageReport['by'],
  days: readonly Day[],
): UsageGroup['key'] {
  if (by === 'day') return days[findDayIndex(days, usage.time)]?.key ?? null;
  if (by === 'turn') return `${usage.sessionId} ${usage.turn}`;
  if (by === 'folder' || by === 'project') return abbreviateHome(usage[by]);
  // Most projects have a branch called main.
  if (by === 'branch') return JSON.stringify([abbreviateHome(usage.project), usage.branch]);
  return by === 'session' ? usage.sessionId : usage[by];
}

/** Returns a group's totals, or zeros if there is no group. */
function viewSums(group: UsageGroup | undefined): Omit<UsageRow, 'key'> {
  const { sums } = group?.all ?? new UsageAccumulator();
  const models = Array.from(group?.models ?? [], ([key, model]) => ({ key, ...model.sums }));
  return { ...sums, models: models.sort(byCost) };
}

function viewProjectGroup(
  group: UsageGroup,
  by: 'project' | 'branch',
  names: ReadonlyMap<string, string>,
): UsageRow {
  const project = abbreviateHome(group.example.project);
  const key = by === 'project' ? project : group.example.branch;
  return { key, ...viewSums(group), project, name: names.get(project ?? '') };
}

/** Builds a group's row, adding identifying details for a session or turn. */
async function viewGroup(
  history: HistoryReader,
  group: UsageGroup,
  { by, caller }: { readonly by: UsageReport['by']; readonly caller: Principal },
): Promise<UsageRow> {
  if (by !== 'session' && by !== 'turn') return { key: group.key, ...viewSums(group) };

  const { sessionId, turn: number } = group.example;
  const session = await findSession(history, sessionId, caller);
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
