import type { Principal } from '@aepkit/access';
import { withTilde } from '@aepkit/config/folders';
import {
  type ObjectOf,
  TOOLS,
  USAGE_GROUPS,
  USAGE_REPORT,
  type UsageReport,
  type UsageSums,
  WAITS,
  type Waits,
} from '@aepkit/console/schemas';
import type { HistoryReader, TurnUsage, Wait } from '@aepkit/history';
import { type EstimateCost, loadPrices } from '@aepkit/prices';

import type { AddRoute } from './api.js';
import { Calendar, type Day } from './days.js';
import {
  choice,
  folders,
  invalidParameter,
  limit,
  text,
  whole,
  withDefault,
} from './parameters.js';
import { byCost, UsageAdder, type UsageGroup, usageTable } from './usage-table.js';
import { checkKey, viewSessions, visibleTo } from './views.js';

const MAX_ROWS = 1000;
/** Today and the days before it, if the request names no period. */
const DEFAULT_DAYS = 7;
/** Dates after the year 9999 do not sort as strings. */
const MAX_TIME = Date.UTC(9999, 0);

/** Parameters that choose a period and its sessions. */
export const PERIOD = {
  since: whole('begin of the period, by default six days before the day of its end', 0, MAX_TIME),
  until: whole('end of the period, by default now', 0, MAX_TIME),
  zone: text('time zone of the days, such as `Europe/Berlin`, by default that of the collector'),
  agent: text('name of an agent'),
  folder: folders('folder of the sessions; needs a key'),
  session: whole('`key` of a session, by default with all its time'),
};

/**
 * Adds the routes of the trends: what agents cost, how long they waited for people, and the time
 * and failures of their tools.
 */
export function trendRoutes(api: AddRoute, history: HistoryReader): void {
  let prices: Promise<EstimateCost> | undefined;
  const usage = {
    summary: 'tokens, turns, calls and cost of a period, the most expensive first',
    scope: 'observe',
    parameters: {
      by: withDefault(choice('group that has a row', USAGE_GROUPS), 'day'),
      ...PERIOD,
      limit: limit(MAX_ROWS, 100),
    },
    answer: USAGE_REPORT,
  } as const;
  api('GET /api/usage', usage, async ({ by, limit, ...query }, reader) => {
    // Folders are content, and `checkKey` throws unless the caller may read content.
    if (by === 'folder') checkKey(reader);
    const { period, calendar } = await periodOf(history, query, reader);
    const days = by === 'day' ? calendar.daysOf(period.since, period.until) : [];
    // The list of prices is large. Most collectors run for hours before a client asks for costs.
    const table = await usageTable(
      history.usage(period),
      (usage) => groupOf(usage, by, days),
      await (prices ??= loadPrices()),
      { withModels: by !== 'turn' },
    );
    // Usage without a turn gets no row in a report by turn, but it counts in the total.
    const rows = table.rows.filter(({ example }) => by !== 'turn' || example.turn !== null);
    const answer = {
      since: period.since,
      until: period.until,
      zone: calendar.zone,
      by,
      total: table.total,
      groups: rows.length,
    };
    if (by === 'day') {
      const found = new Map(rows.map((row) => [row.key, row]));
      return {
        ...answer,
        groups: days.length,
        rows: days.map((day) => ({ ...day, ...viewRow(found.get(day.key)) })),
      };
    }
    const shown = await Promise.all(
      rows.slice(0, limit).map(async (row) => ({
        key: row.key,
        ...viewRow(row),
        ...(await detailsOf(history, by, row, reader)),
      })),
    );
    return { ...answer, rows: shown };
  });

  api(
    'GET /api/waits',
    {
      summary: 'how long agents waited for people, by day',
      scope: 'observe',
      parameters: PERIOD,
      answer: WAITS,
    },
    async (query, reader) => {
      const { period, calendar } = await periodOf(history, query, reader);
      const days = calendar
        .daysOf(period.since, period.until)
        .map((day) => ({ day, waits: [] as Wait[] }));
      const now = Date.now();
      for await (const wait of history.waits(period)) {
        days.find(({ day }) => wait.askedAt < day.until)?.waits.push(wait);
      }
      const rows = days.map(({ day, waits }) => ({ ...day, ...sumWaits(waits, now) }));
      return {
        since: period.since,
        until: period.until,
        zone: calendar.zone,
        total: sumWaits(
          days.flatMap(({ waits }) => waits),
          now,
        ),
        rows,
      };
    },
  );

  const byTool = {
    summary: 'calls, failures and time by tool',
    scope: 'observe',
    parameters: { ...PERIOD, limit: limit(MAX_ROWS, 100) },
    answer: TOOLS,
  } as const;
  api('GET /api/tools', byTool, async ({ limit, ...query }, reader) => {
    const { period } = await periodOf(history, query, reader);
    const tools = (await history.tools(period)).map(({ tool, calls, failed, ms, medianMs }) => ({
      key: tool,
      calls,
      failed,
      toolMs: ms,
      medianMs,
    }));
    const sum = (name: 'calls' | 'failed' | 'toolMs'): number =>
      tools.reduce((total, tool) => total + tool[name], 0);
    return {
      since: period.since,
      until: period.until,
      total: { calls: sum('calls'), failed: sum('failed'), toolMs: sum('toolMs') },
      groups: tools.length,
      rows: tools.slice(0, limit),
    };
  });
}

/** Returns the period of a request, and the calendar of its time zone. Rejects with RouteError. */
export async function periodOf(
  history: HistoryReader,
  { zone, until = Date.now(), since: given, folder, ...query }: ObjectOf<typeof PERIOD>,
  reader: Principal,
) {
  const calendar = new Calendar(zone);
  const [session] =
    query.session === undefined ? [] : await history.sessions({ key: query.session });
  // The sender chooses the time of an Event, so a session can begin before 1970 or in the future.
  // Keep its start between 1970 and `until`.
  const firstTime = session && Math.max(0, Math.min(session.firstTime, until - 1));
  const since =
    given ??
    (firstTime === undefined
      ? calendar.startOfDay(until, DEFAULT_DAYS - 1)
      : calendar.startOfDay(firstTime));
  if (since >= until) throw invalidParameter('since must be before until');
  // The result would tell in which folders agents work.
  if (folder !== undefined) checkKey(reader);
  return { period: { ...query, since, until, folders: folder }, calendar };
}

/** Returns the key of the row in which a usage counts. */
function groupOf(usage: TurnUsage, by: UsageReport['by'], days: readonly Day[]): UsageGroup['key'] {
  if (by === 'day') return days.find(({ until }) => usage.time < until)?.key ?? null;
  if (by === 'turn') return `${usage.session} ${usage.turn}`;
  return by === 'folder' ? usage.folder && withTilde(usage.folder) : usage[by];
}

function viewRow(
  row: UsageGroup | undefined,
): UsageSums & { readonly models: readonly (UsageSums & { readonly key: string | null })[] } {
  const models = Array.from(row?.models ?? [], ([key, { sums }]) => ({ key, ...sums }));
  return { ...(row?.all ?? new UsageAdder()).sums, models: models.sort(byCost) };
}

/** Returns what tells a session or a turn from others. */
async function detailsOf(
  history: HistoryReader,
  by: UsageReport['by'],
  { example: { session: key, turn: number } }: UsageGroup,
  reader: Principal,
): Promise<object> {
  if (by !== 'session' && by !== 'turn') return {};
  const [session] = await viewSessions(history, [key], reader);
  const details = {
    key,
    session: session?.session,
    name: session?.name,
    agent: session?.agent,
    folder: session?.folder,
  };
  if (by === 'session' || number === null) return details;
  const [turn] = await history.rows('turns', { session: key, after: number - 1, limit: 1 });
  return {
    ...details,
    turn: number,
    startedAt: turn?.startedAt,
    ...visibleTo(reader, { prompt: turn?.prompt ?? null }),
  };
}

/**
 * Returns the length of a wait. An open one ends at its deadline, because an agent that was killed
 * never reports the end.
 */
export function lengthOfWait(
  { askedAt, settledAt, expiresAt }: Pick<Wait, 'askedAt' | 'settledAt' | 'expiresAt'>,
  now: number,
): number {
  return Math.max(0, (settledAt ?? Math.min(now, expiresAt ?? now)) - askedAt);
}

function sumWaits(waits: readonly Wait[], now: number): Waits['total'] {
  const lengthOf = (wait: Wait): number => lengthOfWait(wait, now);
  const answers = waits
    .filter(({ outcome }) => outcome === 'answered')
    .map(lengthOf)
    .sort((a, b) => a - b);
  return {
    requests: waits.length,
    waitedMs: waits.reduce((sum, wait) => sum + lengthOf(wait), 0),
    answered: answers.length,
    medianMs: answers[Math.floor((answers.length - 1) / 2)] ?? null,
  };
}
