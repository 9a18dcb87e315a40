import type { Principal } from '@aepkit/access';
import { textOfEvent } from '@aepkit/activity';
import { withTilde } from '@aepkit/config/folders';
import { HIT_COUNTS, type HitCounts, HITS, type ObjectOf } from '@aepkit/console/schemas';
import type { AepEvent } from '@aepkit/envelope';
import type {
  HistoryReader,
  SearchHit,
  SearchPage,
  SearchQuery,
  SessionSummary,
} from '@aepkit/history';

import type { AddRoute } from './api.js';
import {
  filter,
  folders,
  invalidParameter,
  limit,
  type SessionCursor,
  text,
  texts,
  whole,
  withDefault,
} from './parameters.js';
import { checkKey, eventFor, mayReadTexts, viewSessions, visibleTo } from './views.js';

/**
 * "Needs a key" means that the caller must have the right to read content. The `key` of a session
 * is unrelated: its number in the history.
 */
const CONDITIONS = {
  text: text('words in the Event; needs a key'),
  session: whole('`key` of a session'),
  agent: text('name of an agent'),
  tool: text('name of a tool'),
  folder: folders('folder of the session, or one above it; needs a key'),
  outcome: texts('outcomes of the call, or of the turn'),
  place: text('where the words are, such as `prompt`, `command` or `error`; needs a key'),
  since: whole('earliest time'),
  until: whole('Events before this time'),
  filter,
  before: whole('`next` of the answer before'),
};

/** Adds `GET /api/find`, and the numbers of what it finds. */
export function findRoutes(api: AddRoute, history: HistoryReader): void {
  const summary =
    'Events that contain words or meet other conditions, the newest first. While there is a `next`, continue with it as `before`';
  api(
    'GET /api/find',
    {
      summary,
      scope: 'observe',
      parameters: { ...CONDITIONS, limit: limit(200, 50) },
      answer: HITS,
    },
    async ({ limit, ...conditions }, reader) => {
      const { hits, looked, next } = await search(history, {
        ...queryOf(conditions, reader),
        limit,
      });
      const sessions = await viewSessions(
        history,
        new Set(hits.flatMap(({ session }) => session ?? [])),
        reader,
      );
      // The history orders hits by the hour of their time, and within an hour by arrival. `next`
      // follows that order, so hits are sorted by time only within a page.
      const newestFirst = hits.map(viewHit).sort((a, b) => b.time - a.time);
      return { now: Date.now(), looked, hits: visibleTo(reader, newestFirst), sessions, next };
    },
  );

  const counting =
    'the number of Events that a search finds, by session, folder, agent, tool, outcome, place, type, subject, severity, error and time. ' +
    'It stops after 2,000: continue with `next` as `before`, and add up';
  const step = withDefault(whole('width of a bar in `by.time`, in milliseconds', 1), 600_000);
  const top = whole('most keys in each group but `time`: those with the largest numbers', 1);
  api(
    'GET /api/find/counts',
    {
      summary: counting,
      scope: 'observe',
      parameters: { ...CONDITIONS, step, top },
      answer: HIT_COUNTS,
    },
    async ({ step, top, ...conditions }, reader) => {
      return await countHits(history, queryOf(conditions, reader), step, top, reader);
    },
  );
}

function queryOf(
  { folder, outcome, place, filter, ...query }: ObjectOf<typeof CONDITIONS>,
  reader: Principal,
): SearchQuery {
  if ((query.text ?? folder ?? place) !== undefined) checkKey(reader);
  const matches = (event: AepEvent): boolean =>
    filter?.matches(event) !== false &&
    (place === undefined || place === textOfEvent(event)?.place);
  return { ...query, folders: folder, outcomes: outcome, matches };
}

/** Returns a page of a search. Rejects with RouteError `invalid-parameter`. */
async function search(
  history: Pick<HistoryReader, 'search'>,
  query: SearchQuery,
): Promise<SearchPage> {
  try {
    return await history.search(query);
  } catch (error) {
    if (error instanceof RangeError) throw invalidParameter(error.message);
    throw error;
  }
}

function viewHit({ event: { event }, session, turn, call, found }: SearchHit) {
  return {
    time: Date.parse(event.time),
    type: event.type,
    event: event.id,
    session,
    turn,
    call,
    place: found?.place,
    text: found?.text,
    matches: found?.matches,
  };
}

/**
 * One answer counts up to `PAGES` pages of this many hits. The search itself ends a page after
 * bounded work, so an answer can have fewer.
 */
const PAGE_HITS = 500;
const PAGES = 4;
const GROUPS = [
  'session',
  'agent',
  'tool',
  'outcome',
  'place',
  'turn',
  'type',
  'subject',
  'severity',
  'error',
  'time',
  'folder',
] as const;
type Group = (typeof GROUPS)[number];

/**
 * Counts what a search finds, the newest first, until a bounded amount of work is done. The group
 * `turn` has keys such as `12 3`: session and number. The keys of `time` are the starts of steps.
 */
async function countHits(
  history: HistoryReader,
  query: SearchQuery,
  stepMs: number,
  top: number | undefined,
  reader: Principal,
): Promise<HitCounts> {
  const tallies = new Map(GROUPS.map((name) => [name, new Map<string, number>()]));
  const add = (name: Group, key: string | number | undefined, count = 1): void => {
    const tally = tallies.get(name);
    if (key !== undefined && key !== '') {
      tally?.set(String(key), (tally.get(String(key)) ?? 0) + count);
    }
  };
  let hits = 0;
  let from: number | undefined;
  let page: SearchPage | undefined;
  for (
    let pages = 0;
    pages < PAGES && (page === undefined || page.next !== undefined);
    pages += 1
  ) {
    page = await search(history, {
      ...query,
      before: page?.next ?? query.before,
      limit: PAGE_HITS,
    });
    hits += page.hits.length;
    for (const { event: stored, session, turn, call, found } of page.hits) {
      const { event } = eventFor(reader, stored);
      const time = Date.parse(event.time);
      from = Math.min(from ?? time, time);
      add('session', session);
      add('agent', event.agent);
      add('tool', call?.tool);
      add('outcome', call?.outcome ?? turn?.outcome);
      add('place', found?.place);
      add('turn', `${session ?? ''} ${turn?.number ?? ''}`);
      add('type', event.type);
      add('subject', event.subject);
      add('severity', event.severity ?? 'info');
      const ended = [call, turn].find((row) => row?.endEvent === event.id);
      if (mayReadTexts(reader)) add('error', ended?.error ?? undefined);
      add('time', Math.floor(time / stepMs) * stepMs);
    }
  }
  const bySession = tallies.get('session');
  const sessions = await viewSessions(history, Array.from(bySession?.keys() ?? [], Number), reader);
  for (const { key, folder } of sessions) {
    add('folder', withTilde(folder ?? ''), bySession?.get(String(key)));
  }
  const largest = (tally: Map<string, number>) =>
    [...tally].sort(([, a], [, b]) => b - a).slice(0, top);
  const by = Object.fromEntries(
    [...tallies].map(([name, tally]) => [
      name,
      Object.fromEntries(name === 'time' || top === undefined ? tally : largest(tally)),
    ]),
  );
  const names = Object.fromEntries(
    sessions.map(({ key, name, startedAt }) => [key, { name, startedAt }]),
  );
  return {
    hits,
    from: page?.next === undefined ? undefined : from,
    next: page?.next,
    by,
    sessions: names,
  };
}

/** `sessionsWith` starts no further search after this time, in milliseconds. */
const PAGE_MS = 500;

/**
 * Returns the sessions in which a search finds an Event. With `next`, it has stopped early, and
 * continues at this {@link SessionCursor}.
 */
export async function sessionsWith(
  history: Pick<HistoryReader, 'search'>,
  sessions: readonly SessionSummary[],
  query: SearchQuery,
  cursor: SessionCursor | undefined,
): Promise<{ readonly found: readonly SessionSummary[]; readonly next?: string }> {
  const deadline = performance.now() + PAGE_MS;
  const found: SessionSummary[] = [];
  for (const summary of sessions) {
    const { key, firstTime, lastTime } = summary;
    // The next page of sessions begins below the key of the cursor. So a search that stops inside a
    // session puts `key + 1` there, to get that session again.
    const before = cursor?.key === key + 1 ? cursor.search : undefined;
    const { hits, next } = await search(history, {
      ...query,
      before,
      session: key,
      since: firstTime,
      until: lastTime + 1,
      limit: 1,
    });
    if (hits.length > 0) found.push(summary);
    else if (next !== undefined) return { found, next: `${lastTime}_${key + 1}_${next}` };
    if (performance.now() > deadline) return { found, next: `${lastTime}_${key}` };
  }
  return { found };
}
