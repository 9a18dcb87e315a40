// Search, grouped by session. A common word has more hits than one request can read, so sessions
// are searched in windows, from the latest to the oldest. Results are ranked within their window,
// and a session belongs to exactly one. Nearly all searches fit into the first.
import type { SearchQuery, SearchWords } from '@aepkit/history';
import { shortenPaths } from '@aepkit/model/activity';
import { ROUTES, type SearchResult, type Session, type SessionSearch } from '@aepkit/model/api';
import { type AddRoute, invalidParameter } from '@aepkit/model/api/server';

import { parseWords, toChangedPaths } from '../parameters.js';
import { requireContentAccess } from '../views.js';
import type { CatalogReader, Entry } from './catalog.js';
import { selectSessions } from './filter.js';
import {
  type Matches,
  MAX_SESSION_HITS,
  pickHits,
  scoreMatches,
  searchSessions,
} from './matches.js';
import {
  compareKeys,
  formatCursor,
  itemsAfter,
  parseCursor,
  sortBy,
  type Sorted,
  type SortKey,
} from './order.js';
import { loadSessions } from './rows.js';

/** A window ends at the session where the search reaches this many hits. */
const WINDOW_HITS = 1000;

/** Sessions that have been searched, and what they contain. */
interface Window {
  readonly entries: readonly Entry[];
  readonly matches: Matches;
  /** The sort key of its oldest session, or undefined for the last window. */
  readonly end: SortKey | undefined;
}

export function searchRoute(api: AddRoute, history: CatalogReader): void {
  api(ROUTES['GET /api/search'], async (input, caller) => {
    const { text, sort, limit } = input;
    requireContentAccess(caller);
    const words = text === undefined ? undefined : parseWords(text);
    const query = toQuery(input);
    const [start = [], end = [], lastKey = []] = parseCursor(sort, input.before);

    const entries = (await selectSessions(history, input, caller)).filter(
      ({ sessionId }) => input.sessionId?.includes(sessionId) !== false,
    );
    const titleHits = new Set(entries.filter(titlePredicate(input, words)));
    const sessions = sortBy(entries, ({ lastAt, sessionId }) => [-lastAt, -sessionId]);
    const window = await searchWindow(history, itemsAfter(sessions, start), query, end);

    // Title matches rank highest however old they are, so they all go in the first window.
    const inWindow = window.entries.filter((entry) =>
      titleHits.has(entry) ? sort === 'latest' : window.matches.has(entry.sessionId),
    );
    const results = sort === 'best' && start.length === 0 ? [...titleHits, ...inWindow] : inWindow;
    const rank = (entry: Entry): number =>
      titleHits.has(entry) ? -Number.MAX_SAFE_INTEGER : -scoreMatches(window.matches, entry);
    const ranked = sortBy(results, (entry) => [
      sort === 'best' ? rank(entry) : 0,
      -entry.lastAt,
      -entry.sessionId,
    ]);

    const rest = itemsAfter(ranked, lastKey);
    const page = rest.slice(0, limit).map(({ item }) => item);
    const searched = new Set(window.entries);
    const unsearched = page.filter((entry) => !searched.has(entry));
    const matches = new Map([
      ...window.matches,
      ...(await searchSessions(history, unsearched, query)).matches,
    ]);
    const rows = await loadSessions(history, page, caller);

    const hits = results.reduce(
      (sum, { sessionId }) => sum + (matches.get(sessionId)?.length ?? 0),
      0,
    );
    const nextKeys =
      rest.length > limit
        ? [start, window.end ?? [], rest[limit - 1]?.key ?? []]
        : window.end && [window.end];
    return {
      now: Date.now(),
      results: rows.map((session) => viewResult(session, matches, words, input)),
      total: { sessions: results.length, hits, hasOlder: window.end !== undefined },
      next: nextKeys && formatCursor(sort, nextKeys),
    };
  });
}

function toQuery({ text, changed, place, tool, since, until }: SessionSearch): SearchQuery {
  if ((text ?? changed) === undefined) throw invalidParameter('text or changed is required');
  const places = place?.filter((each) => each !== 'title');
  const query = { text, places, tool, since, until };
  if (changed === undefined) return query;
  return { ...query, changed: toChangedPaths(changed), outcomes: ['completed'] };
}

/** Titles can't match a search for a tool or a changed file. */
function titlePredicate(
  { place, tool, changed }: SessionSearch,
  words: SearchWords | undefined,
): (entry: Entry) => boolean {
  const includesTitles = (tool ?? changed) === undefined && place?.includes('title') !== false;
  return ({ title }) => includesTitles && words?.matches(title) === true;
}

/** Searches the sessions up to `end`. If that is empty, it finds where the window ends. */
async function searchWindow(
  history: CatalogReader,
  sessions: readonly Sorted<Entry>[],
  query: SearchQuery,
  end: SortKey,
): Promise<Window> {
  const hasEnd = end.length > 0;
  const candidates = sessions.filter(({ key }) => !hasEnd || compareKeys(key, end) <= 0);
  const items = candidates.map(({ item }) => item);
  const { entries, matches } = await searchSessions(
    history,
    items,
    query,
    hasEnd ? Infinity : WINDOW_HITS,
  );
  if (entries.length === sessions.length) return { entries, matches, end: undefined };
  return { entries, matches, end: hasEnd ? end : sessions[entries.length - 1]?.key };
}

function viewResult(
  session: Session,
  matches: Matches,
  words: SearchWords | undefined,
  { sessionId }: SessionSearch,
): SearchResult {
  const sessionMatches = matches.get(session.sessionId) ?? [];
  const shown = sessionId?.length === 1 ? sessionMatches.toReversed() : pickHits(sessionMatches);
  const hits = shown
    .sort((a, b) => a.time - b.time)
    .map((hit) => {
      const text = shortenPaths(hit.text, session.folder);
      return { ...hit, text, matches: words?.locate(text) ?? [] };
    });
  const titleMatches = words?.matches(session.name) === true ? words.locate(session.name) : [];
  return {
    session,
    titleMatches,
    hits,
    count: sessionMatches.length,
    isCapped: sessionMatches.length >= MAX_SESSION_HITS,
  };
}
