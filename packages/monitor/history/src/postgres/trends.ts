// Reports over a period. `facts` has a row per turn, call, request and usage, with JSON `data`.
import { type Query, sqlInteger, unescaped } from '@aepkit/log-postgres/extend';

import type { NotableCall, PeriodQuery, SessionOfPeriod, TurnUsage } from '../index.js';
import { QUARTER_MS, sizeClass, TOKENS } from '../rules.js';
import { conditions } from './sql.js';

/** Number of sessions that one statement reads. */
const STEP_SESSIONS = 100;
const IN_STEP = 'session = ANY ($1) AND time >= $2 AND time < $3';

/** Returns SQL that reads a number from a row of `facts`. */
const numberField = (member: string): string => `(data ->> '${member}')::float8`;

/**
 * Groups usages that can be priced together, as `@aepkit/history` does. A group spans 15 minutes,
 * so it falls on one day in every time zone, and one request size, since long requests cost more.
 * Usages without a cost or request count are grouped separately, or those sums would cover only
 * part of the tokens. The `UNION ALL` adds turns without tokens.
 */
const USAGE = `
  SELECT used.*, coalesce((SELECT ${numberField('calls')} FROM aepkit.facts WHERE session = used."sessionId" AND kind = 'turns' AND number = turn), 0) AS calls FROM (
    SELECT session AS "sessionId", (data ->> 'turn')::bigint AS turn, data ->> 'model' AS model, data ->> 'tier' AS tier, data ->> 'currency' AS currency, data ->> 'branch' AS branch, min(time) AS time,
      ${['requests', 'cost', ...TOKENS].map((name) => `sum(${numberField(name)}) AS "${name}"`).join(', ')}
    FROM aepkit.facts WHERE kind = 'usages' AND ${IN_STEP}
    GROUP BY session, turn, model, tier, currency, branch, floor(time / ${QUARTER_MS}), data ->> 'cost' IS NULL, data ->> 'requests' IS NULL,
      ${sizeClass(`${numberField('inputTokens')} / greatest(${numberField('requests')}, 1)`)}
    UNION ALL
    SELECT session, number, NULL, NULL, NULL, NULL, time, NULL, NULL, ${TOKENS.map(() => 0).join(', ')}
    FROM aepkit.facts WHERE kind = 'turns' AND ${IN_STEP} AND ${numberField('inputTokens')} = 0 AND ${numberField('outputTokens')} = 0
  ) AS used ORDER BY "sessionId", turn`;

const NOTABLE_CALLS = `SELECT session AS "sessionId", number, ${numberField('turn')} AS turn, data ->> 'tool' AS tool, data ->> 'command' AS command, time AS "startedAt",
    CASE WHEN data ->> 'outcome' = 'failed' THEN data ->> 'text' END AS text, (data ->> 'text' IS NOT NULL)::int AS "hasInput",
    data ->> 'outcome' AS outcome, data ->> 'errorLine' AS "errorLine", ${numberField('exitCode')} AS "exitCode"
  FROM aepkit.facts WHERE kind = 'calls' AND ${IN_STEP}
    AND (data ->> 'command' IS NOT NULL OR data ->> 'outcome' = 'failed' OR data ->> 'text' IS NULL) ORDER BY session, number`;

export function scanUsage(query: Query, period: PeriodQuery): AsyncIterable<TurnUsage> {
  return scanBySession(query, USAGE, period);
}

export function scanNotableCalls(query: Query, period: PeriodQuery): AsyncIterable<NotableCall> {
  return scanBySession(query, NOTABLE_CALLS, period);
}

/** Runs a query over a period's sessions in batches, adding the session's details to each row. */
async function* scanBySession<Row extends SessionOfPeriod>(
  query: Query,
  sql: string,
  period: PeriodQuery,
): AsyncGenerator<Row> {
  const since = sqlInteger(period.since);
  const until = sqlInteger(period.until);
  let after: number | undefined = 0;
  while (after !== undefined) {
    const where = conditions({
      'last_time >= ?': since,
      'first_time < ?': until,
      'session = ANY (?)': period.sessionIds,
      'sender = ANY (?)': period.senders,
      'session = ?': period.sessionId,
      'session > ?': after,
    });
    const pageSql = `SELECT session AS "sessionId", agent, folder, project, branch FROM aepkit.sessions JOIN aepkit.activities USING (session) WHERE ${where.sql} ORDER BY session LIMIT ${STEP_SESSIONS}`;
    const page: SessionOfPeriod[] = await query(pageSql, ...where.values);
    const sessions = new Map(
      page.map((row) => [row.sessionId, { ...row, agent: unescaped(row.agent) }]),
    );

    const rows = await query<Row>(sql, [...sessions.keys()], since, until);
    for (const row of rows) {
      const session = sessions.get(row.sessionId);
      yield { ...row, ...session, branch: row.branch ?? session?.branch ?? null };
    }
    after = page[STEP_SESSIONS - 1]?.sessionId;
  }
}
