import type { Principal } from '@aepkit/access';
import { textOfEvent } from '@aepkit/activity';
import { RouteError } from '@aepkit/endpoint';
import type { AepEvent } from '@aepkit/envelope';
import type { HistoryReader, SearchHit, SearchPage, SearchQuery } from '@aepkit/history';

import { CALL, SESSIONS, TURN } from './answers.js';
import type { AddRoute } from './api.js';
import { checkKey, visibleTo } from './content.js';
import { countHits, largest } from './find-counts.js';
import { filter, limit, text, texts, whole, withDefault } from './parameters.js';
import { list, map, number, object, type ObjectOf, optional, string, tuple } from './schema.js';
import { viewSessions } from './sessions.js';

const CONDITIONS = {
  text: text('words in the Event; needs a key'),
  session: whole('`key` of a session'),
  agent: text('name of an agent'),
  tool: text('name of a tool'),
  folder: text('folder of the session, or one above it; needs a key'),
  outcome: texts('outcomes of the call, or of the turn'),
  place: text('where the words are, such as `prompt`, `command` or `error`; needs a key'),
  since: whole('earliest time'),
  until: whole('Events before this time'),
  filter,
  before: whole('`next` of the answer before'),
};

const HIT = object({
  time: number, type: string, event: string, session: optional(number), turn: optional(TURN), call: optional(CALL),
  place: optional(string), text: optional(string), matches: optional(list(tuple(number, number))),
});
const HITS = object({ now: number, hits: list(HIT), looked: number, sessions: SESSIONS, next: optional(number) });
const COUNTS = object({ hits: number, from: optional(number), next: optional(number), sessions: map(object({ name: string, startedAt: number })), by: map(map(number)) });

/** Adds `GET /api/find`, and the numbers of what it finds. */
export function findRoute(api: AddRoute, history: HistoryReader): void {
  const summary = 'Events that contain words or meet other conditions, the newest first. While there is a `next`, continue with it as `before`';
  api('GET /api/find', { summary, scope: 'observe', parameters: { ...CONDITIONS, limit: limit(200, 50) }, answer: HITS }, async ({ limit, ...conditions }, reader) => {
    const { hits, looked, next } = await search(history, { ...queryOf(conditions, reader), limit });
    const sessions = await viewSessions(history, new Set(hits.flatMap(({ session }) => session ?? [])), reader);
    return { now: Date.now(), looked, hits: visibleTo(reader, hits.map(viewHit)), sessions, next };
  });

  const counting = 'how many Events that finds, by session, folder, agent, tool, outcome, place, type, subject, severity, error and time. It stops after 2,000: continue with `next` as `before`, and add up';
  const step = withDefault(whole('width of a bar in `by.time`, in milliseconds', 1), 600_000);
  const top = whole('most keys in each group but `time`: those with the largest numbers', 1);
  api('GET /api/find/counts', { summary: counting, scope: 'observe', parameters: { ...CONDITIONS, step, top }, answer: COUNTS }, async ({ step, top, ...conditions }, reader) => {
    const counts = await countHits((query) => search(history, query), queryOf(conditions, reader), step, reader);
    const sessions = await viewSessions(history, Object.keys(counts.by.session).map(Number), reader);
    const folders = new Map<string, number>();
    for (const { key, folder } of sessions) if (folder !== null) folders.set(folder, (folders.get(folder) ?? 0) + (counts.by.session[key] ?? 0));
    const names = sessions.map(({ key, name, startedAt }) => [key, { name, startedAt }] as const);
    const groups = Object.entries({ ...counts.by, folder: Object.fromEntries(folders) });
    const by = groups.map(([name, tally]) => [name, top === undefined || name === 'time' ? tally : largest(tally, top)] as const);
    return { ...counts, by: Object.fromEntries(by), sessions: Object.fromEntries(names) };
  });
}

function queryOf({ outcome, place, filter, ...query }: ObjectOf<typeof CONDITIONS>, reader: Principal): SearchQuery {
  if ((query.text ?? query.folder ?? place) !== undefined) checkKey(reader);
  const matches = (event: AepEvent): boolean => filter?.matches(event) !== false && (place === undefined || place === textOfEvent(event)?.place);
  return { ...query, outcomes: outcome, matches };
}

/** Returns a page of a search. Rejects with RouteError `invalid-parameter`. */
export async function search(history: Pick<HistoryReader, 'search'>, query: SearchQuery): Promise<SearchPage> {
  try {
    return await history.search(query);
  } catch (error) {
    if (error instanceof RangeError) throw new RouteError(400, 'invalid-parameter', error.message);
    throw error;
  }
}

function viewHit({ event: { event }, session, turn, call, found }: SearchHit) {
  return { time: Date.parse(event.time), type: event.type, event: event.id, session, turn, call, place: found?.place, text: found?.text, matches: found?.matches };
}
