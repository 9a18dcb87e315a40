// Reports over a period. A `yield` without a value lets the `Reader` pause a long query, so that
// other requests are served.
import type { Call, Request, Usage } from '@aepkit/activity';

import { conditions, type Database, IN_LIST } from './database.js';
import type { Read } from './reader.js';

/**
 * Period and sessions for {@link History.usage}, {@link History.waits} and {@link History.tools}.
 */
export interface PeriodQuery {
  /** Start of the period, in milliseconds since 1970. */
  readonly since: number;
  /** End of the period, in milliseconds since 1970. The period does not include it. */
  readonly until: number;
  /** Only these sessions, by their {@link SessionSummary.sessionId}. */
  readonly sessionIds?: readonly number[] | undefined;
  /** Only sessions that belong to one of these senders. */
  readonly senders?: readonly string[] | undefined;
  /** Only this session: {@link SessionSummary.sessionId}. */
  readonly sessionId?: number;
}

/** The session that a row of a report belongs to. */
export interface SessionOfPeriod {
  /** {@link SessionSummary.sessionId} */
  readonly sessionId: number;
  readonly agent: string;
  readonly folder: string | null;
  readonly project: string | null;
  /** For tokens, the branch at their time. Otherwise the first branch of the session. */
  readonly branch: string | null;
}

/**
 * Tokens that a turn used with one model, within 15 minutes. Turns without tokens are there as
 * well.
 */
export interface TurnUsage extends SessionOfPeriod, Omit<Usage, 'number' | 'run'> {
  /** Calls in the whole turn. */
  readonly calls: number;
  /** Time of the first use, in milliseconds since 1970. */
  readonly time: number;
}

/** A request of an agent, and how long it waited. Times are in milliseconds since 1970. */
export type Wait = SessionOfPeriod &
  Readonly<Pick<Request, 'askedAt' | 'settledAt' | 'expiresAt' | 'outcome'>>;

/**
 * A call that ran a command or failed, or whose input wasn't stored. `text` is only read for a
 * failure, but `hasInput` always says whether there is one.
 */
export interface NotableCall extends SessionOfPeriod, Readonly<Pick<Call, NotableColumn>> {
  readonly hasInput: 0 | 1;
}

type NotableColumn =
  | 'number'
  | 'turn'
  | 'tool'
  | 'command'
  | 'text'
  | 'startedAt'
  | 'ms'
  | 'outcome'
  | 'errorLine'
  | 'exitCode';

/** All calls of one tool. */
export interface ToolTotals {
  readonly tool: string;
  readonly calls: number;
  readonly failed: number;
  /** Time in the tool, in milliseconds. Calls that run at the same time count separately. */
  readonly ms: number;
  /** Half of the calls took less, in milliseconds and within 3 %. Null if no call has ended. */
  readonly medianMs: number | null;
}

/** Rows that one step adds up. */
const STEP_ROWS = 10_000;
/** Sessions that one query reads. */
const STEP_SESSIONS = 100;
/**
 * A quarter of an hour. All time zones differ by a multiple of this, so a quarter of an hour never
 * spans two days.
 */
export const QUARTER_MS = 900_000;
/** Sizes of a request, in tokens, above which some model costs more. The largest comes first. */
const LONG_REQUESTS = [512_000, 272_000, 256_000, 200_000, 128_000, 100_000];
/**
 * For the median, durations are counted in a histogram with this many buckets per power of ten.
 * Each is 6 % wider than the one before.
 */
const BUCKETS = 40;

/** The columns of a usage that add up, and are 0 for a turn without tokens. */
export const TOKENS: readonly string[] = [
  'inputTokens',
  'outputTokens',
  'cacheReadTokens',
  'cacheWriteTokens',
  'cacheWrite1hTokens',
  'expiredTokens',
  'idleMs',
];

/** Returns SQL for the size class of a request: the highest of the limits that it exceeds, or 0. */
export function sizeClass(requestTokens: string): string {
  const cases = LONG_REQUESTS.map((limit) => `WHEN ${requestTokens} > ${limit} THEN ${limit}`);
  return `CASE ${cases.join(' ')} ELSE 0 END`;
}

/**
 * Adds up only usages that can be priced together. Those with a reported cost stay apart from those
 * that need an estimate. So do those with an unknown number of requests.
 */
const USAGE = `SELECT turn, min(time) AS time, model, tier, currency, branch, ${['requests', 'cost', ...TOKENS].map((name) => `sum(${name}) AS ${name}`).join(', ')},
    ifnull((SELECT calls FROM turns WHERE sessionId = :sessionId AND number = turn), 0) AS calls
  FROM usages WHERE sessionId = :sessionId AND number > :after AND number <= :after + ${STEP_ROWS} AND time >= :since AND time < :until
  GROUP BY turn, time / ${QUARTER_MS}, model, tier, currency, branch, cost IS NULL, requests IS NULL, ${sizeClass('inputTokens / max(requests, 1)')} ORDER BY turn`;

const TURNS_WITHOUT_TOKENS = `SELECT number AS turn, startedAt AS time, NULL AS model, NULL AS tier, NULL AS currency, NULL AS requests, NULL AS cost,
    ${TOKENS.map((name) => `0 AS ${name}`).join(', ')}, calls
  FROM turns WHERE sessionId = :sessionId AND startedAt >= :since AND startedAt < :until AND inputTokens + outputTokens = 0`;

const NOTABLE_CALLS = `SELECT number, turn, tool, command, iif(outcome = 'failed', text, NULL) AS text, text IS NOT NULL AS hasInput, startedAt, ms, outcome, errorLine, exitCode
  FROM calls WHERE sessionId = :sessionId AND number > :after AND number <= :after + ${STEP_ROWS} AND +startedAt >= :since AND +startedAt < :until
    AND (command IS NOT NULL OR outcome = 'failed' OR text IS NULL)`;

const CALLS_BETWEEN = 'FROM calls WHERE startedAt >= ? AND startedAt < ?';
const CALLS = `SELECT sessionId, tool, ms, outcome = 'failed' ${CALLS_BETWEEN}`;

/** A row of `CALLS`. */
type CallRow = readonly [sessionId: number, tool: string, ms: number | null, failed: 0 | 1];

/** The calls of one tool that were read so far. */
interface Tally {
  calls: number;
  failed: number;
  ms: number;
  /** Number of calls by their duration. Empty buckets are holes in the array. */
  readonly histogram: (number | undefined)[];
}

/** See {@link History.usage}. */
export function* usage(db: Database, query: PeriodQuery): Read<TurnUsage> {
  for (const owner of readSessions(db, query)) {
    const period = { sessionId: owner.sessionId, since: query.since, until: query.until };
    yield* withSession(owner, db.all<TurnUsage>(TURNS_WITHOUT_TOKENS, period));
    for (const after of listSteps(db, 'usages', owner.sessionId)) {
      yield* withSession(owner, db.all<TurnUsage>(USAGE, { ...period, after }));
    }
  }
}

/** See {@link History.notableCalls}. */
export function* notableCalls(db: Database, query: PeriodQuery): Read<NotableCall> {
  for (const owner of readSessions(db, query)) {
    const period = { sessionId: owner.sessionId, since: query.since, until: query.until };
    for (const after of listSteps(db, 'calls', owner.sessionId)) {
      yield* withSession(owner, db.all<NotableCall>(NOTABLE_CALLS, { ...period, after }));
    }
  }
}

/** Returns the numbers after which the steps through a session's rows begin. */
function listSteps(db: Database, table: 'usages' | 'calls', sessionId: number): number[] {
  const last = db.value(`SELECT max(number) FROM ${table} WHERE sessionId = ?`, sessionId) ?? 0;
  return Array.from({ length: Math.ceil(last / STEP_ROWS) }, (_, step) => step * STEP_ROWS);
}

/** See {@link History.waits}. */
export function* waits(db: Database, query: PeriodQuery): Read<Wait> {
  const sql =
    'SELECT askedAt, settledAt, expiresAt, outcome FROM requests WHERE sessionId = ? AND askedAt >= ? AND askedAt < ?';
  for (const owner of readSessions(db, query)) {
    yield* withSession(owner, db.all<Wait>(sql, owner.sessionId, query.since, query.until));
  }
}

/** See {@link History.tools}. Adding up here takes a third of the time that `GROUP BY` needs. */
export function* tools(db: Database, query: PeriodQuery): Read<never, readonly ToolTotals[]> {
  const sessionIds = new Set<number>();
  for (const { sessionId } of readSessions(db, query)) {
    sessionIds.add(sessionId);
    yield;
  }

  const tallies = new Map<string, Tally>();
  let { since } = query;
  while (since < query.until) {
    const until = findEndOfStep(db, since, query.until);
    for (const [sessionId, tool, ms, failed] of db.arrays<CallRow>(CALLS, since, until)) {
      if (sessionIds.has(sessionId)) addCall(tallyFor(tallies, tool), ms, failed);
    }
    since = until;
    yield;
  }

  const totals = Array.from(tallies, ([tool, { histogram, ...sums }]) => ({
    tool,
    ...sums,
    medianMs: estimateMedian(histogram),
  }));
  return totals.sort((a, b) => b.ms - a.ms || b.calls - a.calls);
}

/** Returns the end of a period that has about `STEP_ROWS` calls. */
function findEndOfStep(db: Database, since: number, until: number): number {
  const sql = `SELECT startedAt ${CALLS_BETWEEN} ORDER BY startedAt LIMIT 1 OFFSET ${STEP_ROWS}`;
  const next = db.value(sql, since, until) ?? until;
  // If more than `STEP_ROWS` calls start in one millisecond, `next` can equal `since`. The report
  // must still advance.
  return Math.max(next, since + 1);
}

function tallyFor(tallies: Map<string, Tally>, tool: string): Tally {
  let tally = tallies.get(tool);
  if (tally === undefined) {
    tally = { calls: 0, failed: 0, ms: 0, histogram: [] };
    tallies.set(tool, tally);
  }
  return tally;
}

function addCall(tally: Tally, ms: number | null, failed: 0 | 1): void {
  tally.calls += 1;
  tally.failed += failed;
  if (ms === null) return;

  tally.ms += ms;
  const bucket = Math.floor(Math.log10(Math.max(1, ms)) * BUCKETS);
  tally.histogram[bucket] = (tally.histogram[bucket] ?? 0) + 1;
}

function* readSessions(
  db: Database,
  { since, until, sessionIds, senders, sessionId }: PeriodQuery,
): Generator<SessionOfPeriod> {
  const where = conditions({
    'last_time >= ?': since,
    'first_time < ?': until,
    [`session ${IN_LIST}`]: sessionIds,
    [`sender ${IN_LIST}`]: senders,
    'session = ?': sessionId,
  });
  const sql = `SELECT session AS sessionId, agent, json ->> '$.folder' AS folder, json ->> '$.project' AS project,
    json ->> '$.branches[0].name' AS branch FROM sessions LEFT JOIN activities USING (session)
    WHERE session > ? AND ${where.sql} ORDER BY session LIMIT ${STEP_SESSIONS}`;
  let after: number | undefined = 0;
  while (after !== undefined) {
    const page: SessionOfPeriod[] = db.all(sql, after, ...where.values);
    yield* page;
    after = page[STEP_SESSIONS - 1]?.sessionId;
  }
}

function* withSession<Row extends SessionOfPeriod>(
  owner: SessionOfPeriod,
  rows: readonly Row[],
): Read<Row> {
  for (const row of rows) yield Object.assign(row, owner, { branch: row.branch ?? owner.branch });
  yield;
}

/** Returns the middle of the bucket that has the median, in milliseconds. */
function estimateMedian(histogram: Tally['histogram']): number | null {
  const total = histogram.reduce<number>((sum, count = 0) => sum + count, 0);
  let seen = 0;
  for (const [bucket, count = 0] of histogram.entries()) {
    seen += count;
    if (seen >= total / 2) return Math.round(10 ** ((bucket + 0.5) / BUCKETS));
  }
  return null;
}
