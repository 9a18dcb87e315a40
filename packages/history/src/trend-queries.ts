// Reports over a period. A `yield` without a value lets the `Reader` pause a long query, so that
// other requests are served.
import type { Request, Usage } from '@aepkit/activity';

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
  /** Only sessions of this agent. */
  readonly agent?: string;
  /** Only sessions that work in exactly one of these folders. */
  readonly folders?: readonly string[] | undefined;
  /** Only this session: {@link SessionSummary.key}. */
  readonly session?: number;
}

/** The session that a row of a report belongs to. */
export interface SessionOfPeriod {
  /** {@link SessionSummary.key} */
  readonly session: number;
  readonly agent: string;
  readonly folder: string | null;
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

/** A question of an agent, and how long it waited. Times are in milliseconds since 1970. */
export type Wait = SessionOfPeriod &
  Readonly<Pick<Request, 'askedAt' | 'settledAt' | 'expiresAt' | 'outcome'>>;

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
/**
 * Some models cost more if a request has more than 200,000 tokens. So longer requests are grouped
 * by size, in classes that are this many tokens wide.
 */
export const LONG_REQUEST_STEP = 100_000;
/**
 * For the median, durations are counted in a histogram with this many buckets per power of ten.
 * Each is 6 % wider than the one before.
 */
const BUCKETS = 40;

/** Counts of tokens that a usage has. */
export const TOKENS: readonly string[] = [
  'inputTokens',
  'outputTokens',
  'cacheReadTokens',
  'cacheWriteTokens',
  'cacheWrite1hTokens',
];

/**
 * Adds up only usages that can be priced together. Those with a reported cost stay apart from those
 * that need an estimate. The last term of `GROUP BY` is the size class of the average request: 1
 * below 200,000 tokens, and NULL if the number of requests is unknown.
 */
const USAGE = `SELECT turn, min(time) AS time, model, currency, ${['requests', 'cost', ...TOKENS].map((name) => `sum(${name}) AS ${name}`).join(', ')},
    ifnull((SELECT calls FROM turns WHERE session = :session AND number = turn), 0) AS calls
  FROM usages WHERE session = :session AND number > :after AND number <= :after + ${STEP_ROWS} AND time >= :since AND time < :until
  GROUP BY turn, time / ${QUARTER_MS}, model, currency, cost IS NULL, max(1, inputTokens / max(requests, 1) / ${LONG_REQUEST_STEP}) ORDER BY turn`;

const TURNS_WITHOUT_TOKENS = `SELECT number AS turn, startedAt AS time, NULL AS model, NULL AS currency, NULL AS requests, NULL AS cost,
    ${TOKENS.map((name) => `0 AS ${name}`).join(', ')}, calls
  FROM turns WHERE session = :session AND startedAt >= :since AND startedAt < :until AND inputTokens + outputTokens = 0`;

/** See {@link History.usage}. */
export function* usage(db: Database, query: PeriodQuery): Read<TurnUsage> {
  for (const owner of sessionsOf(db, query)) {
    const period = { session: owner.session, since: query.since, until: query.until };
    yield* withSession(owner, db.all<TurnUsage>(TURNS_WITHOUT_TOKENS, period));
    const last = db.value('SELECT max(number) FROM usages WHERE session = ?', owner.session) ?? 0;
    for (let after = 0; after < last; after += STEP_ROWS) {
      yield* withSession(owner, db.all<TurnUsage>(USAGE, { ...period, after }));
    }
  }
}

/** See {@link History.waits}. */
export function* waits(db: Database, query: PeriodQuery): Read<Wait> {
  const sql =
    'SELECT askedAt, settledAt, expiresAt, outcome FROM requests WHERE session = ? AND askedAt >= ? AND askedAt < ?';
  for (const owner of sessionsOf(db, query)) {
    yield* withSession(owner, db.all<Wait>(sql, owner.session, query.since, query.until));
  }
}

/** See {@link History.tools}. Adding up here takes a third of the time that `GROUP BY` needs. */
export function* tools(db: Database, query: PeriodQuery): Read<never, readonly ToolTotals[]> {
  const keys = new Set<number>();
  for (const { session } of sessionsOf(db, query)) {
    keys.add(session);
    yield;
  }
  const totals = new Map<
    string,
    { calls: number; failed: number; ms: number; histogram: number[] }
  >();
  const between = 'FROM calls WHERE startedAt >= ? AND startedAt < ?';
  for (let { since } = query; since < query.until;) {
    const next =
      db.value(
        `SELECT startedAt ${between} ORDER BY startedAt LIMIT 1 OFFSET ${STEP_ROWS}`,
        since,
        query.until,
      ) ?? query.until;
    // If more than `STEP_ROWS` calls start in one millisecond, `next` can equal `since`. The loop
    // must still advance.
    const until = Math.max(next, since + 1);
    const calls = db.arrays<[number, string, number | null, 0 | 1]>(
      `SELECT session, tool, ms, outcome = 'failed' ${between}`,
      since,
      until,
    );
    for (const [session, name, ms, failed] of calls) {
      if (!keys.has(session)) continue;
      let tool = totals.get(name);
      if (tool === undefined) {
        totals.set(name, (tool = { calls: 0, failed: 0, ms: 0, histogram: [] }));
      }
      tool.calls += 1;
      tool.failed += failed;
      if (ms === null) continue;
      tool.ms += ms;
      const bucket = Math.floor(Math.log10(Math.max(1, ms)) * BUCKETS);
      tool.histogram[bucket] = (tool.histogram[bucket] ?? 0) + 1;
    }
    since = until;
    yield;
  }
  return Array.from(totals, ([tool, { histogram, ...sums }]) => ({
    tool,
    ...sums,
    medianMs: medianOf(histogram),
  })).sort((a, b) => b.ms - a.ms || b.calls - a.calls);
}

function* sessionsOf(
  db: Database,
  { since, until, agent, folders, session }: PeriodQuery,
): Generator<SessionOfPeriod> {
  const where = conditions({
    'last_time >= ?': since,
    'first_time < ?': until,
    'agent = ?': agent,
    [`folder ${IN_LIST}`]: folders,
    'session = ?': session,
  });
  const sql = `SELECT session, agent, json ->> '$.folder' AS folder FROM sessions LEFT JOIN activities USING (session)
    WHERE session > ? AND ${where.sql} ORDER BY session LIMIT ${STEP_SESSIONS}`;
  for (let after: number | undefined = 0; after !== undefined;) {
    const page: SessionOfPeriod[] = db.all(sql, after, ...where.values);
    yield* page;
    after = page[STEP_SESSIONS - 1]?.session;
  }
}

function* withSession<Row extends SessionOfPeriod>(
  owner: SessionOfPeriod,
  rows: readonly Row[],
): Read<Row> {
  for (const row of rows) yield Object.assign(row, owner);
  yield;
}

/**
 * Returns the middle of the bucket that has the median, in milliseconds. Empty buckets are holes in
 * the array.
 */
function medianOf(histogram: readonly number[]): number | null {
  const half = histogram.reduce((sum, count) => sum + count, 0) / 2;
  let seen = 0;
  const found = histogram.findIndex((count) => (seen += count || 0) >= half && half > 0);
  return found < 0 ? null : Math.round(10 ** ((found + 0.5) / BUCKETS));
}
