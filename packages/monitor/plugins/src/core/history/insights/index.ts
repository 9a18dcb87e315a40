// Insights identify causes without calling a model.
import { hash } from 'node:crypto';

import type { Principal } from '@aepkit/access';
import type { NotableCall, PeriodQuery } from '@aepkit/history';
import { findToolAction } from '@aepkit/model/activity';
import {
  type Insights,
  type PeriodParameters,
  ROUTES,
  type SessionFilter,
} from '@aepkit/model/api';
import { type AddRoute, mayReadContent } from '@aepkit/model/api/server';

import { DAY_MS, MAX_LISTED_MS } from '../days.js';
import { filterByBranch, findFirstTime, resolvePeriod } from '../period.js';
import type { Prices } from '../prices.js';
import { buildProjectNames, type CatalogReader, type Entry } from '../sessions/catalog.js';
import { Costs } from './costs.js';
import { RecurringFailures } from './failures.js';
import { type Report, SECTION_LETTERS, type SessionInfo } from './report.js';

const DEFAULT_DAYS = 30;
const ID_DIGITS = 7;
const UNKNOWN_SESSION: SessionInfo = { project: null, worktree: null, title: '' };

interface Scan {
  readonly history: CatalogReader;
  readonly prices: Prices;
  readonly period: PeriodQuery;
  readonly branches: readonly string[] | undefined;
  readonly report: Report;
}

export function insightsRoute(api: AddRoute, history: CatalogReader, prices: Prices): void {
  api(ROUTES['GET /api/insights'], async ({ limit, ...parameters }, caller) => {
    const { period, zone, report } = await prepareReport(history, parameters, caller, limit);
    const scan = { history, prices, period, report, branches: parameters.branch };
    const { since, until } = period;
    return {
      since,
      until,
      zone,
      previous: report.previous,
      ...(await scanCalls(scan)),
      cost: await scanTokens(scan),
    };
  });
}

/**
 * Returns a predicate for the sessions behind a `finding`. It matches every session if no finding
 * is given, and none if the period doesn't have that finding.
 */
export async function findingPredicate(
  history: CatalogReader,
  prices: Prices,
  { finding, ...filter }: SessionFilter & { readonly finding?: string | undefined },
  caller: Principal,
): Promise<(entry: Entry) => boolean> {
  if (finding === undefined) return () => true;
  // `sessionId` filters the resulting list, so it must not affect how the finding is computed.
  const parameters = { ...filter, since: filter.since ?? 0, sessionId: undefined };
  const { period, report: baseReport } = await prepareReport(history, parameters, caller, Infinity);
  let matchedIds: ReadonlySet<number> = new Set();
  const isTarget: Report['isTarget'] = (section, key) => toId(section, key) === finding;
  const report: Report = {
    ...baseReport,
    isTarget,
    days: [],
    previous: null,
    link(section, keys, sessionIds) {
      const isMatch = keys.some((key) => isTarget(section, key));
      if (isMatch && sessionIds.size > matchedIds.size) matchedIds = sessionIds;
      return { finding, sessions: sessionIds.size };
    },
  };
  const scan = finding.startsWith(SECTION_LETTERS.failure) ? scanCalls : scanTokens;
  await scan({ history, prices, period, report, branches: filter.branch });
  return ({ sessionId }) => matchedIds.has(sessionId);
}

function toId(section: keyof typeof SECTION_LETTERS, key: string): string {
  return SECTION_LETTERS[section] + hash('sha256', key).slice(0, ID_DIGITS);
}

async function prepareReport(
  history: CatalogReader,
  parameters: PeriodParameters,
  caller: Principal,
  limit: number,
) {
  const resolved = await resolvePeriod(history, parameters, caller, DEFAULT_DAYS);
  const { calendar } = resolved;
  const { until } = resolved.period;
  const entries = await history.catalog.entries();
  const firstAt = findFirstTime(entries, until);
  const isAllTime = resolved.period.since === 0;
  const since = isAllTime ? calendar.startOfDay(firstAt) : resolved.period.since;

  const entriesById = new Map<number, Entry>(entries.map((entry) => [entry.sessionId, entry]));
  const names = buildProjectNames(entries);
  const report: Report = {
    limit,
    mayRead: mayReadContent(caller),
    days: calendar.listDays(Math.max(since, until - MAX_LISTED_MS), until),
    previous: previousPeriod(since, until, firstAt),
    link: (section, [key = ''], { size }) => ({ finding: toId(section, key), sessions: size }),
    isTarget: () => false,
    session: (sessionId) => entriesById.get(sessionId) ?? UNKNOWN_SESSION,
    nameProject: (project) => ({ project, projectName: names.get(project ?? '') ?? null }),
  };
  return { period: { ...resolved.period, since }, zone: calendar.zone, report };
}

/** Returns the preceding period if the history covers it, allowing for a slightly late start. */
function previousPeriod(since: number, until: number, firstAt: number): Report['previous'] {
  const length = until - since;
  const start = since - length;
  return firstAt <= start + Math.min(DAY_MS, length / 10) ? { since: start, until: since } : null;
}

async function scanCalls({
  history,
  period,
  report,
}: Scan): Promise<Pick<Insights, 'failures' | 'incomplete'>> {
  const failures = new RecurringFailures(report);
  const withoutText = new Set<number>();
  for await (const stored of history.notableCalls(period)) {
    const call = report.mayRead ? stored : { ...stored, ...NO_TEXT };
    failures.add(call);
    if (lacksText(call)) withoutText.add(call.sessionId);
  }
  return {
    failures: await failures.view(),
    incomplete: describeIncomplete(withoutText, report),
  };
}

const NO_TEXT = { command: null, text: null, errorLine: null, hasInput: 0 } as const;

/** Only commands and failures count, since other calls may legitimately have no input. */
function lacksText({ hasInput, errorLine, outcome, tool }: NotableCall): boolean {
  if (hasInput === 1 || errorLine !== null) return false;
  return outcome === 'failed' || findToolAction(tool) === 'command';
}

function describeIncomplete(
  sessionIds: ReadonlySet<number>,
  report: Report,
): Insights['incomplete'] {
  if (report.mayRead && sessionIds.size === 0) return null;
  const hasProjects =
    report.mayRead && [...sessionIds].every((id) => report.session(id).project !== null);
  return {
    reason: report.mayRead ? 'capture' : 'key',
    sessions: sessionIds.size,
    findings: hasProjects ? ['failures'] : ['failures', 'projects'],
  };
}

async function scanTokens(scan: Scan): Promise<Insights['cost']> {
  const { history, period, report, branches } = scan;
  const read = (query: PeriodQuery) => filterByBranch(history.usage(query), branches);
  const costs = new Costs(report, await scan.prices());
  for await (const usage of read(period)) costs.add(usage);
  if (report.previous !== null) {
    for await (const usage of read({ ...period, ...report.previous })) {
      costs.addPrevious(usage);
    }
  }
  return costs.view();
}
