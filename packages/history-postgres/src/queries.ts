// `pos` is the offset of an Event. Columns that end in `_key` are digests of names. `schema.ts`
// describes the tables. `conditions` leaves out each condition without a value. In the others,
// every `?` stands for that one value.
import type {
  Changes,
  EventGap,
  EventQuery,
  RowQuery,
  Rows,
  SessionQuery,
  SessionSummary,
  StoredEvent,
} from '@aepkit/history';
import {
  LogEvent,
  SEQUENCED,
  summaryOf,
  type SummaryRow,
  UNANCHORED,
} from '@aepkit/history/internal';
import { checkLimit } from '@aepkit/utils';

import {
  conditions,
  digestOf,
  escaped,
  limitBytes,
  type Query,
  sqlInteger,
  unescaped,
} from './database.js';

const PAGE_EVENTS = 256;

/** Condition for a row of `activities`: its agent works in one of some folders, or below it. */
export const IN_FOLDER =
  "EXISTS (SELECT FROM unnest(?::text[]) AS wanted WHERE starts_with(folder || '/', wanted || '/') OR starts_with(folder, wanted || '\\'))";

const SUMMARIES = `SELECT session AS key, source, name AS session, agent, first_time AS "firstTime", last_time AS "lastTime", events AS count,
    last_type AS "lastType", ended, last_pos AS offset, json, coalesce(revision, 0) AS revision, label, pinned,
    greatest(seen_at, (SELECT value FROM checkpoints WHERE name = 'seenAt')) AS "seenAt"
  FROM sessions LEFT JOIN activities USING (session)`;

/**
 * Returns sessions. `HistoryReader` in `@aepkit/history` describes this function and those below.
 */
export async function sessions(
  query: Query,
  { before, limit = 100, ...wanted }: SessionQuery = {},
): Promise<SessionSummary[]> {
  const where = conditions({
    'source = ?': escaped(wanted.source),
    'name_key = ?': digestOf(wanted.session),
    'starts_with(name, ?)': escaped(wanted.prefix),
    'session = ?': wanted.key,
    'first_time >= ?': wanted.since,
    // Always set, to leave out rows without a `last_time`. Such a row has only commands for an
    // unknown session.
    'last_time < ?': wanted.until ?? Infinity,
    // A condition has one value, so the pair is an array.
    '(last_time, session) < ((?::bigint[])[1], (?)[2])': before && [before.lastTime, before.key],
    [IN_FOLDER]: wanted.folders,
  });
  const sql = `${SUMMARIES} WHERE ${where.sql} ORDER BY last_time DESC, key DESC LIMIT ${sqlInteger(checkLimit('limit', limit, 0))}`;
  return (await query<SummaryRow>(sql, ...where.values)).map((row) => summaryOf(row, unescaped));
}

/** Returns the sessions that changed between two revisions. */
export async function changes(
  query: Query,
  after: number,
  upTo: number,
  limit = 100,
): Promise<Changes> {
  const range = 'WHERE revision > $1 AND revision <= $2';
  // An activity that is `behind` is being rebuilt, and has a past state. The end of the rebuild
  // gives it a new revision.
  const found = await query<SummaryRow>(
    `${SUMMARIES} ${range} AND NOT behind ORDER BY activities.revision LIMIT $3`,
    after,
    upTo,
    sqlInteger(checkLimit('limit', limit)),
  );
  const deleted = await query<{ session: number }>(
    `SELECT session FROM deleted ${range}`,
    after,
    upTo,
  );
  return {
    sessions: found.map((row) => summaryOf(row, unescaped)),
    deleted: deleted.map(({ session }) => session),
    revision: found[limit - 1]?.revision ?? upTo,
  };
}

/** Returns turns, calls, requests or usages. */
export async function rows<Row>(
  query: Query,
  table: keyof Rows,
  { columns, order, limit = 100, ...wanted }: RowQuery<PropertyKey> = {},
): Promise<Row[]> {
  const where = conditions({
    'kind = ?': table,
    'session = ?': wanted.session,
    "(data ->> 'turn')::bigint = ?": wanted.turn,
    "data ->> 'inputDigest' = ?": wanted.inputDigest,
    "data ->> 'outcome' = ANY (?)": wanted.outcomes,
    'time >= ?': wanted.since,
    'time < ?': wanted.until,
    [order === 'descending' ? 'number < ?' : 'number > ?']: wanted.after,
  });
  const by = `${wanted.session === undefined ? 'time' : 'number'} ${order === 'descending' ? 'DESC' : 'ASC'}`;
  const sql = `SELECT session, data FROM facts WHERE ${where.sql} ORDER BY ${by} LIMIT ${sqlInteger(checkLimit('limit', limit, 0))}`;
  const found = await query<{ session: number; data: object }>(sql, ...where.values);
  return found.map(
    ({ session, data }) =>
      Object.fromEntries(
        Object.entries({ session, ...data }).filter(([name]) => columns?.includes(name) !== false),
      ) as Row,
  );
}

/** Returns Events. Each statement looks at a bounded number of them, whether they match or not. */
export async function* events(
  query: Query,
  { session, after, order, limit = Infinity, ...wanted }: EventQuery = {},
): AsyncGenerator<StoredEvent> {
  let left = checkLimit('limit', limit, 0);
  const filter = conditions({
    'source_key = ?': digestOf(wanted.source),
    'time >= ?': wanted.since,
    'time < ?': wanted.until,
    'type = ANY (?)': wanted.types,
  });
  const [sign, direction, start] =
    order === 'descending' ? ['<', 'DESC', Number.MAX_SAFE_INTEGER] : ['>', 'ASC', -1];
  const select = `SELECT epoch, seq, pos, CASE WHEN ${filter.sql} THEN json END AS json FROM events`;
  const byPosition = `ORDER BY epoch ${direction}, seq ${direction}, pos ${direction} LIMIT ${PAGE_EVENTS}`;
  let last: { epoch: number; seq: number; pos: number } | undefined = {
    epoch: start,
    seq: start,
    pos: sqlInteger(after ?? start),
  };
  if (session !== undefined && after !== undefined) {
    [last] = await query<typeof last>('SELECT epoch, seq, pos FROM events WHERE pos = $1', after);
  }
  if (last === undefined) throw new RangeError('after must be the offset of a stored Event');
  while (last !== undefined && left > 0) {
    // Only numbers and a hexadecimal digest are put into the SQL. The index is sorted within each
    // source and `kind` (sequenced, anchored or unanchored). So `inSession` reads a page for each
    // source and kind, and merges the pages.
    const inLog = `${select} WHERE pos ${sign} ${last.pos} ORDER BY pos ${direction} LIMIT ${PAGE_EVENTS}`;
    const inSession = `SELECT e.* FROM sessions AS s, generate_series(${SEQUENCED}, ${UNANCHORED}) AS each, LATERAL (
      ${select} WHERE session = s.session AND kind = each AND (epoch, seq, pos) ${sign} (${last.epoch}, ${last.seq}, ${last.pos}) ${byPosition}
    ) AS e WHERE name_key = '${digestOf(session)}' ${byPosition}`;
    const found: { epoch: number; seq: number; pos: number; json: string | null }[] = await query(
      limitBytes(session === undefined ? inLog : inSession),
      ...filter.values,
    );
    for (const { json, pos } of found) {
      if (json !== null && left-- > 0) yield new LogEvent(json, pos);
    }
    // `limitBytes` can shorten a page, so only an empty page means the end.
    last = found.at(-1);
  }
}

/** Returns the Event with an id. Without a source: from any source. */
export async function event(
  query: Query,
  source: string | undefined,
  id: string,
): Promise<StoredEvent | undefined> {
  const where = conditions({ 'id_key = ?': digestOf(id), 'source_key = ?': digestOf(source) });
  const [row] = await query<{ pos: number; json: string }>(
    `SELECT pos, json FROM events WHERE ${where.sql} LIMIT 1`,
    ...where.values,
  );
  return row && new LogEvent(row.json, row.pos);
}

/** Returns the first 100 places where Events of a session are missing, within each epoch. */
export function gaps(query: Query, session: number): Promise<EventGap[]> {
  const steps = `SELECT lag(time) OVER positions AS since, time AS until, seq - lag(seq) OVER positions - 1 AS events
    FROM events WHERE session = $1 AND kind = ${SEQUENCED} WINDOW positions AS (PARTITION BY epoch ORDER BY seq, pos)`;
  return query(
    `SELECT * FROM (${steps}) AS steps WHERE events > 0 ORDER BY since LIMIT 100`,
    session,
  );
}
