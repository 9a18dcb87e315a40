// Searches Events, newest first. `recency` orders them by hour and then by offset, so imported
// Events sort by their real age and a single number serves as the cursor. An indexed LIKE finds
// candidates, which `matchEvent` then verifies.
import { limitBytes, type Query } from '@aepkit/log-postgres/extend';

import type { SearchHit, SearchPage, SearchQuery } from '../index.js';
import {
  matchesOutcome,
  matchEvent,
  planSearch,
  type SearchPlan,
  SentEvent,
  toPathParts,
} from '../rules.js';
import { OF_SENDERS } from './senders.js';
import { conditions, jsonb } from './sql.js';

/** Maximum number of candidate queries per page. */
const PAGE_STEPS = 10;
/** Maximum number of `search` rows that one page covers. */
const PAGE_ENTRIES = 200_000;
/** Maximum number of candidates that one step reads. */
const STEP_EVENTS = 500;

/** Recomputes `digestName` in SQL, to match edits to their Events. */
const EDITING = `(id_key, session) IN (
  SELECT left(encode(sha256(convert_to((data -> 'event')::text, 'UTF8')), 'hex'), 32)::uuid, session FROM aepkit.facts, unnest(?::text[]) AS part
  WHERE kind = 'edits' AND strpos('/' || replace(data ->> 'path', chr(92), '/') || '/', part) > 0)`;

/**
 * Finds each hit's call and turn, and adds `sessionId` to both. Calls are indexed by `md5`, since
 * ids can be long. `+ 0` steers PostgreSQL away from the wrong index (by session for calls, by time
 * for turns). If the Event or turn has no `run`, they're matched by time alone.
 */
const CONTEXT = `SELECT
  (SELECT data FROM aepkit.facts WHERE kind = 'calls' AND session + 0 = hit.session
     AND (md5(data ->> 'startEvent') = md5(hit.id) OR md5(data ->> 'endEvent') = md5(hit.id)) LIMIT 1) || owner AS call,
  (SELECT data FROM aepkit.facts WHERE kind = 'turns' AND session = hit.session AND time + 0 <= hit.time
     AND coalesce(data ->> 'run' = hit.run, true) ORDER BY time + 0 DESC, number DESC LIMIT 1) || owner AS turn
  FROM ROWS FROM (jsonb_to_recordset($1) AS (session bigint, time float8, id text, run text)) WITH ORDINALITY AS hit,
    jsonb_build_object('sessionId', hit.session) AS owner ORDER BY hit.ordinality`;

/** An Event that the index does not rule out. */
interface Candidate {
  readonly recency: number;
  readonly pos: number;
  readonly session: number | null;
  readonly time: number;
  readonly json: string;
  readonly sender: string;
}

export async function search(query: Query, criteria: SearchQuery): Promise<SearchPage> {
  const { words, limit, floor, top } = planSearch(criteria);
  const endSql = `SELECT recency FROM aepkit.search WHERE recency < $1 AND recency >= $2 ORDER BY recency DESC OFFSET ${PAGE_ENTRIES} LIMIT 1`;
  const [endRow] = await query<{ recency: number }>(endSql, top, floor);
  const end = endRow?.recency ?? floor;

  const hits: SearchHit[] = [];
  let before = top;
  for (let step = 0; step < PAGE_STEPS; step += 1) {
    const candidates = await readCandidates(query, criteria, words, { before, end });
    // `limitBytes` can cut a step short, so only an empty step shows that the range has ended.
    const last = candidates.at(-1);
    if (last === undefined) return { hits, next: end === floor ? undefined : end };

    for (const { hit, recency } of await findHits(query, criteria, words, candidates)) {
      hits.push(hit);
      if (hits.length === limit) return { hits, next: recency };
    }
    before = last.recency;
  }
  return { hits, next: before };
}

/** Returns the newest candidates with `end <= recency < before`. */
function readCandidates(
  query: Query,
  criteria: SearchQuery,
  words: SearchPlan['words'],
  { before, end }: { readonly before: number; readonly end: number },
): Promise<Candidate[]> {
  const parts = toPathParts(criteria)?.map((part) => part.replaceAll('\0', '\ufffd'));
  const where = conditions({
    'session = ANY (?)': criteria.sessionIds,
    [OF_SENDERS]: criteria.senders,
    'time >= ?': criteria.since,
    'time < ?': criteria.until,
    [EDITING]: parts,
    'recency < ?': before,
    'recency >= ?': end,
  });
  for (const word of words?.words ?? []) {
    const literal = word.replace(/[\\%_]/g, '\\$&');
    where.values.push(`%${literal}%`);
    where.sql += ` AND text LIKE $${where.values.length}`;
  }
  const sql = `SELECT recency, pos, session, time, json, sender FROM aepkit.search JOIN aepkit.events USING (pos) WHERE ${where.sql} ORDER BY recency DESC LIMIT ${STEP_EVENTS}`;
  return query(limitBytes(sql), ...where.values);
}

/** Returns the candidates that match, each with its turn and call. */
async function findHits(
  query: Query,
  criteria: SearchQuery,
  words: SearchPlan['words'],
  candidates: readonly Candidate[],
): Promise<{ hit: SearchHit; recency: number }[]> {
  const matches = candidates.flatMap((candidate) => {
    const stored = new SentEvent(candidate.json, candidate.pos, candidate.sender);
    const match = matchEvent(stored.event, criteria, words);
    return match === undefined ? [] : [{ ...candidate, stored, found: match.found }];
  });

  const lookups = matches.map(({ session, time, stored: { event } }) => ({
    session,
    time,
    id: event.id,
    run: event.run,
  }));
  const contexts = await query<Pick<SearchHit, 'call' | 'turn'>>(CONTEXT, jsonb(lookups));

  const results = matches.map(({ stored, session, found, recency }, index) => {
    const call = contexts[index]?.call ?? undefined;
    const turn = contexts[index]?.turn ?? undefined;
    return { hit: { stored, sessionId: session ?? undefined, call, turn, found }, recency };
  });
  return results.filter(({ hit }) => matchesOutcome(hit, criteria));
}
