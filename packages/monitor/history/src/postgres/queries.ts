// Implements the queries documented on `HistoryReader` in `@aepkit/history`. `pos` is an Event's
// offset, and columns ending in `_key` are name digests.
import { SEQUENCED, UNANCHORED } from '@aepkit/hub/durable';
import {
  digestName,
  escaped,
  limitBytes,
  type Query,
  spanCondition,
  sqlInteger,
  unescaped,
} from '@aepkit/log-postgres/extend';

import type {
  Changes,
  EventQuery,
  HistoryStats,
  RowQuery,
  Rows,
  SessionQuery,
  SessionSummary,
  StoredEvent,
} from '../index.js';
import { DEFAULT_LIMIT, SentEvent, type SummaryRow, toSummary } from '../rules.js';
import { OF_SENDERS } from './senders.js';
import { conditions, sqlLimit } from './sql.js';

const PAGE_EVENTS = 256;
const ORDERS = {
  ascending: { sign: '>', sort: 'ASC', start: -1 },
  descending: { sign: '<', sort: 'DESC', start: Number.MAX_SAFE_INTEGER },
} as const;

const SUMMARIES = `SELECT session AS "sessionId", source, name AS session, agent, sender, first_time AS "firstTime", last_time AS "lastTime", events AS count,
    last_type AS "lastType", last_pos AS offset, json, coalesce(revision, 0) AS revision, label, pinned,
    reviewed_edit AS "reviewedEdit", reviewed_at AS "reviewedAt",
    greatest(seen_at, (SELECT value FROM aepkit.checkpoints WHERE name = 'seenAt')) AS "seenAt",
    greatest(seen_pos, (SELECT value FROM aepkit.checkpoints WHERE name = 'seenOffset')) AS "seenOffset"
  FROM aepkit.sessions LEFT JOIN aepkit.activities USING (session)`;

export async function listSessions(
  query: Query,
  { before, limit = DEFAULT_LIMIT, ...criteria }: SessionQuery = {},
): Promise<SessionSummary[]> {
  const start = before === undefined ? undefined : [before.lastTime, before.sessionId];
  const where = conditions({
    'name_key = ?': digestName(criteria.session),
    'sender = ANY (?)': criteria.senders,
    'session = ?': criteria.sessionId,
    'session = ANY (?)': criteria.sessionIds,
    // A condition has one value, so the pair is an array.
    '(last_time, session) < ((?::bigint[])[1], (?)[2])': start,
  });
  // A row without `last_time` only holds commands for a session that has no Events.
  const sql = `${SUMMARIES} WHERE last_time IS NOT NULL AND ${where.sql} ORDER BY last_time DESC, "sessionId" DESC LIMIT ${sqlLimit(limit)}`;
  const results = await query<SummaryRow>(sql, ...where.values);
  return results.map((row) => toSummary(row, unescaped));
}

/** Returns the sessions that changed between two revisions. */
export async function listChanges(
  query: Query,
  { after, upTo }: { readonly after: number; readonly upTo: number },
  limit: number = DEFAULT_LIMIT,
): Promise<Changes> {
  const range = 'WHERE revision > $1 AND revision <= $2';
  // Skip activities that are being rebuilt. They get a new revision when the rebuild ends.
  const results = await query<SummaryRow>(
    `${SUMMARIES} ${range} AND NOT behind ORDER BY activities.revision LIMIT $3`,
    after,
    upTo,
    sqlLimit(limit, 1),
  );
  const deleted = await query<{ session: number }>(
    `SELECT session FROM aepkit.deleted ${range}`,
    after,
    upTo,
  );
  return {
    sessions: results.map((row) => toSummary(row, unescaped)),
    deleted: deleted.map(({ session }) => session),
    revision: results[limit - 1]?.revision ?? upTo,
  };
}

export async function listRows<Row>(
  query: Query,
  table: keyof Rows,
  { columns, order = 'ascending', limit = DEFAULT_LIMIT, ...criteria }: RowQuery<PropertyKey> = {},
): Promise<Row[]> {
  const { sign, sort } = ORDERS[order];
  const where = conditions({
    'kind = ?': table,
    'session = ?': criteria.sessionId,
    [OF_SENDERS]: criteria.senders,
    "(data ->> 'turn')::bigint = ?": criteria.turn,
    "data ->> 'outcome' = ANY (?)": criteria.outcomes,
    'time >= ?': criteria.since,
    'time < ?': criteria.until,
    [`number ${sign} ?`]: criteria.after,
  });
  const keys = criteria.sessionId === undefined ? ['time', 'session', 'number'] : ['number'];
  const orderBy = keys.map((key) => `${key} ${sort}`).join(', ');
  const sql = `SELECT session, data FROM aepkit.facts WHERE ${where.sql} ORDER BY ${orderBy} LIMIT ${sqlLimit(limit)}`;
  const results = await query<{ session: number; data: object }>(sql, ...where.values);
  return results.map(({ session, data }) => {
    const entries = Object.entries({ sessionId: session, ...data });
    const selected = entries.filter(([name]) => columns?.includes(name) !== false);
    return Object.fromEntries(selected) as Row;
  });
}

/** Position and offset of the Event after which a page begins. */
interface Cursor {
  readonly epoch: number;
  readonly seq: number;
  readonly pos: number;
}

/** Each statement scans a bounded number of Events, whether or not they match. */
export async function* scanEvents(
  query: Query,
  { session, after, order = 'ascending', ...criteria }: EventQuery = {},
): AsyncGenerator<StoredEvent> {
  const filter = conditions({
    'source_key = ?': digestName(criteria.source),
    [OF_SENDERS]: criteria.senders,
    'time >= ?': criteria.since,
    'time < ?': criteria.until,
    'type = ANY (?)': criteria.types,
  });

  const span =
    session === undefined ? 'true' : await spanCondition(query, 'name_key', digestName(session));
  const { start } = ORDERS[order];
  let last: Cursor | undefined =
    session !== undefined && after !== undefined
      ? await findCursor(query, after)
      : { epoch: start, seq: start, pos: sqlInteger(after ?? start) };
  while (last !== undefined) {
    const sql = limitBytes(selectPage(last, { session, span, order, filter: filter.sql }));
    const results: (Cursor & { json: string | null; sender: string })[] = await query(
      sql,
      ...filter.values,
    );
    for (const { json, pos, sender } of results) {
      if (json !== null) yield new SentEvent(json, pos, sender);
    }
    // `limitBytes` can shorten a page, so only an empty page means the end.
    last = results.at(-1);
  }
}

async function findCursor(query: Query, offset: number): Promise<Cursor> {
  const [cursor] = await query<Cursor>(
    'SELECT epoch, seq, pos FROM aepkit.events WHERE pos = $1',
    offset,
  );
  if (cursor === undefined) throw new RangeError('after must be the offset of a stored Event');
  return cursor;
}

/**
 * Builds the query for the page after a cursor. Events that fail `filter` are returned without
 * `json`. Only numbers and a hex digest are interpolated into the SQL.
 */
function selectPage(
  { epoch, seq, pos }: Cursor,
  {
    session,
    span,
    order,
    filter,
  }: { session: string | undefined; span: string; order: keyof typeof ORDERS; filter: string },
): string {
  const { sign, sort } = ORDERS[order];
  const select = `SELECT epoch, seq, pos, sender, CASE WHEN ${filter} THEN json END AS json FROM aepkit.events`;
  if (session === undefined) {
    return `${select} WHERE pos ${sign} ${pos} ORDER BY pos ${sort} LIMIT ${PAGE_EVENTS}`;
  }

  // The index is only sorted within each source and kind, so read a page of each and merge them.
  const byPosition = `ORDER BY epoch ${sort}, seq ${sort}, pos ${sort} LIMIT ${PAGE_EVENTS}`;
  return `SELECT e.* FROM aepkit.sessions AS s, generate_series(${SEQUENCED}, ${UNANCHORED}) AS each, LATERAL (
    ${select} WHERE session = s.session AND kind = each AND ${span} AND (epoch, seq, pos) ${sign} (${epoch}, ${seq}, ${pos}) ${byPosition}
  ) AS e WHERE name_key = '${digestName(session)}' ${byPosition}`;
}

/** Looks up an Event by id, across all sources if `source` is undefined. */
export async function findEvent(
  query: Query,
  source: string | undefined,
  id: string,
): Promise<StoredEvent | undefined> {
  const where = conditions({ 'id_key = ?': digestName(id), 'source_key = ?': digestName(source) });
  const [row] = await query<{ pos: number; json: string; sender: string }>(
    `SELECT pos, json, sender FROM aepkit.events WHERE ${where.sql} LIMIT 1`,
    ...where.values,
  );
  return row === undefined ? undefined : new SentEvent(row.json, row.pos, row.sender);
}

export async function findStoredIds(query: Query, ids: readonly string[]): Promise<string[]> {
  const sql = `SELECT n::int FROM unnest($1::uuid[]) WITH ORDINALITY AS given (key, n)
    WHERE EXISTS (SELECT FROM aepkit.events WHERE id_key = key)`;
  const results = await query<{ n: number }>(sql, ids.map(digestName));
  return results.flatMap(({ n }) => ids[n - 1] ?? []);
}

export async function getCheckpoint(query: Query, name: string): Promise<number | undefined> {
  const sql = 'SELECT value FROM aepkit.checkpoints WHERE name = $1';
  const [row] = await query<{ value: number }>(sql, escaped(name));
  return row?.value;
}

type Sizes = Pick<HistoryStats, 'events' | 'sessions' | 'databaseBytes'>;

export async function readSizes(query: Query): Promise<Sizes> {
  // `head` and `state` have one row each. `count(last_time)` leaves out rows that have only
  // commands for an unknown session.
  const sql = `SELECT events - erased AS events, (SELECT count(last_time) FROM aepkit.sessions) AS sessions, pg_database_size(current_database()) AS "databaseBytes"
    FROM (SELECT events FROM aepkit.head LIMIT 1) AS head, (SELECT erased FROM aepkit.state LIMIT 1) AS state`;
  const [row] = await query<Sizes>(sql);
  return row ?? { events: 0, sessions: 0, databaseBytes: 0 };
}
