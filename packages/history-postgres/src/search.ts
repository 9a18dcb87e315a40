// Searches Events from the newest to the oldest. `recency` orders them by hour, and then by offset
// (`pos`). So an imported Event sorts by its age, and one number marks the end of a page. LIKE
// finds candidates with the index, and `matchOf` decides.
import type { SearchHit, SearchPage, SearchQuery } from '@aepkit/history';
import { LogEvent, matchOf, planSearch } from '@aepkit/history/internal';

import { conditions, jsonb, limitBytes, type Query } from './database.js';
import { IN_FOLDER } from './queries.js';

/** Maximum number of steps for one page. A step is one query for candidates. */
const PAGE_STEPS = 10;
/** Maximum number of rows of the table `search` that one page covers. */
const PAGE_ENTRIES = 200_000;
/** Maximum number of candidates that one step reads. */
const STEP_EVENTS = 500;

const OF_FOLDER = `session IN (SELECT session FROM activities WHERE ${IN_FOLDER})`;

/**
 * Finds the call and the turn of each hit, and adds `session` to both. Calls are indexed by the
 * `md5` of ids, which can be long. `+ 0` keeps PostgreSQL from using the wrong index: by session
 * for calls, by time for turns. If the Event or a turn has no `run`, the time alone decides.
 */
const CONTEXT = `SELECT
  (SELECT data FROM facts WHERE kind = 'calls' AND session + 0 = hit.session
     AND (md5(data ->> 'startEvent') = md5(hit.id) OR md5(data ->> 'endEvent') = md5(hit.id)) LIMIT 1) || owner AS call,
  (SELECT data FROM facts WHERE kind = 'turns' AND session = hit.session AND time + 0 <= hit.time
     AND coalesce(data ->> 'run' = hit.run, true) ORDER BY time + 0 DESC, number DESC LIMIT 1) || owner AS turn
  FROM ROWS FROM (jsonb_to_recordset($1) AS (session bigint, time float8, id text, run text)) WITH ORDINALITY AS hit,
    jsonb_build_object('session', hit.session) AS owner ORDER BY hit.ordinality`;

/**
 * Returns a string in upper case, as the index stores it. SQL does not do this, because the locale
 * of the database may know the case of ASCII letters only.
 */
export function folded(text: string): string {
  return text.toUpperCase();
}

/** See `History.search` in `@aepkit/history`. */
export async function search(query: Query, wanted: SearchQuery): Promise<SearchPage> {
  // The query covers the values of `recency` from below `top` down to `floor`.
  const { words, limit, floor, top } = planSearch(wanted);
  const filter = {
    'session = ?': wanted.session,
    'time >= ?': wanted.since,
    'time < ?': wanted.until,
    [OF_FOLDER]: wanted.folders,
  };
  let before = top;
  const hits: SearchHit[] = [];
  let looked = 0;
  const endSql = `SELECT recency FROM search WHERE recency < $1 AND recency >= $2 ORDER BY recency DESC OFFSET ${PAGE_ENTRIES} LIMIT 1`;
  const end = (await query<{ recency: number }>(endSql, before, floor))[0]?.recency ?? floor;
  for (let step = 0; step < PAGE_STEPS; step += 1) {
    const where = conditions({ ...filter, 'recency < ?': before, 'recency >= ?': end });
    for (const word of words?.words ?? []) {
      where.values.push(`%${folded(word).replace(/[\\%_]/g, '\\$&')}%`);
      where.sql += ` AND text LIKE $${where.values.length}`;
    }
    const sql = `SELECT recency, pos, session, time, json FROM search JOIN events USING (pos) WHERE ${where.sql} ORDER BY recency DESC LIMIT ${STEP_EVENTS}`;
    const rows = await query<{
      recency: number;
      pos: number;
      session: number | null;
      time: number;
      json: string;
    }>(limitBytes(sql), ...where.values);
    looked += rows.length;
    // `limitBytes` can cut a step short, so only an empty step shows that the range has ended.
    const last = rows.at(-1);
    if (last === undefined) return { hits, looked, next: end === floor ? undefined : end };
    const matching = rows.flatMap((row) => {
      const event = new LogEvent(row.json, row.pos);
      const match = matchOf(event.event, wanted, words);
      return match === undefined ? [] : [{ ...row, event, ...match }];
    });
    const hitKeys = matching.map(({ session, time, event: { event } }) => ({
      session,
      time,
      id: event.id,
      run: event.run,
    }));
    const contexts = await query<Pick<SearchHit, 'call' | 'turn'>>(CONTEXT, jsonb(hitKeys));
    for (const [index, { event, session, found, recency }] of matching.entries()) {
      const [call, turn] = [contexts[index]?.call ?? undefined, contexts[index]?.turn ?? undefined];
      if (wanted.outcomes?.includes(call?.outcome ?? turn?.outcome ?? '') === false) continue;
      if (hits.push({ event, session: session ?? undefined, call, turn, found }) === limit) {
        return { hits, looked, next: recency };
      }
    }
    before = last.recency;
  }
  return { hits, looked, next: before };
}
