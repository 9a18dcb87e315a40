import { checkLimit } from '@aepkit/envelope/internal';
import type { SearchHit, SearchPage, SearchQuery } from '@aepkit/history';
import { LogEvent, matchOf, recencyOf, SearchWords } from '@aepkit/history/internal';

import { jsonb, page, type Query } from './database.js';
import { Conditions, IN_FOLDER } from './queries.js';

/** A page ends after this many steps. A step looks at this many Events, and reads up to this many of them. */
const PAGE_STEPS = 10;
const STEP_ENTRIES = 200_000;
const STEP_EVENTS = 500;
const HOUR = 2 ** 32;

const CONTEXT = `SELECT
  (SELECT data FROM facts WHERE kind = 'calls' AND session + 0 = hit.session
     AND (md5(data ->> 'startEvent') = md5(hit.id) OR md5(data ->> 'endEvent') = md5(hit.id)) LIMIT 1) || owner AS call,
  (SELECT data FROM facts WHERE kind = 'turns' AND session = hit.session AND time + 0 <= hit.time
     AND coalesce(data ->> 'run' = hit.run, true) ORDER BY time + 0 DESC, number DESC LIMIT 1) || owner AS turn
  FROM jsonb_to_recordset($1) AS hit (session bigint, time float8, id text, run text), jsonb_build_object('session', hit.session) AS owner`;

/** Returns a string as the index has it. The locale of the database may not know capitals outside of ASCII. */
export function folded(text: string): string {
  return text.toUpperCase();
}

/** See `History.search` in `@aepkit/history`. */
export async function search(query: Query, wanted: SearchQuery): Promise<SearchPage> {
  const { limit = 50, since, until } = wanted;
  checkLimit('limit', limit);
  const words = wanted.text === undefined ? undefined : new SearchWords(wanted.text);
  const floor = recencyOf(since ?? 0);
  let before = Math.min(wanted.before ?? Infinity, recencyOf(until ?? Infinity) + HOUR);
  const hits: SearchHit[] = [];
  let looked = 0;
  const skip = `SELECT recency FROM search WHERE recency < $1 AND recency >= $2 ORDER BY recency DESC OFFSET ${STEP_ENTRIES} LIMIT 1`;
  const end = (await query<{ recency: number }>(skip, before, floor))[0]?.recency ?? floor;
  for (let step = 0; step < PAGE_STEPS; step += 1) {
    const where = new Conditions({ 'recency < ?': before, 'recency >= ?': end, 'session = ?': wanted.session, 'time >= ?': since, 'time < ?': until });
    where.add(`session IN (SELECT session FROM activities WHERE ${IN_FOLDER})`, wanted.folder);
    for (const word of words?.words ?? []) where.add('text LIKE ?', `%${folded(word).replace(/[\\%_]/g, '\\$&')}%`);
    const sql = `SELECT recency, pos, session, time, json FROM search JOIN events USING (pos) WHERE ${where.sql} ORDER BY recency DESC LIMIT ${STEP_EVENTS}`;
    const rows = await query<{ recency: number; pos: number; session: number | null; time: number; json: string }>(page(sql), ...where.values);
    looked += rows.length;
    const last = rows.at(-1);
    if (last === undefined) return { hits, looked, next: end === floor ? undefined : end };
    const matching = rows.flatMap((row) => {
      const event = new LogEvent(row.json, row.pos);
      const match = matchOf(event.event, wanted, words);
      return match === undefined ? [] : [{ ...row, event, ...match }];
    });
    const places = matching.map(({ session, time, event: { event } }) => ({ session, time, id: event.id, run: event.run }));
    const contexts = await query<Pick<SearchHit, 'call' | 'turn'>>(CONTEXT, jsonb(places));
    for (const [index, { event, session, found, recency }] of matching.entries()) {
      const [call, turn] = [contexts[index]?.call ?? undefined, contexts[index]?.turn ?? undefined];
      if (wanted.outcomes?.includes(call?.outcome ?? turn?.outcome ?? '') === false) continue;
      if (hits.push({ event, session: session ?? undefined, call, turn, found }) === limit) return { hits, looked, next: recency };
    }
    before = last.recency;
  }
  return { hits, looked, next: before };
}
