import type { Principal } from '@aepkit/access';
import { findGroup, UNSEEN_RESULT_MS } from '@aepkit/model/activity';
import { type Cost, ROUTES, type SessionListQuery, type SessionSort } from '@aepkit/model/api';
import type { AddRoute } from '@aepkit/model/api/server';

import { findingPredicate } from '../insights/index.js';
import { parseWords } from '../parameters.js';
import type { Prices } from '../prices.js';
import { requireContentAccess, viewSession } from '../views.js';
import { type CatalogReader, type Entry, totalCost } from './catalog.js';
import { selectSessions } from './filter.js';
import { formatCursor, itemsAfter, parseCursor, sortBy } from './order.js';
import { loadSessions } from './rows.js';

/** Titles are sorted by this many characters, which keeps cursors short. */
const SORTED_CHARS = 40;

/** The smallest value comes first. */
const SORT_VALUES: Readonly<
  Record<SessionSort, (entry: Entry, costs: ReadonlyMap<number, Cost>) => number | string>
> = {
  latest: ({ lastAt }) => -lastAt,
  oldest: ({ lastAt }) => lastAt,
  started: ({ startedAt }) => -startedAt,
  cost: ({ sessionId }, costs) => -(costs.get(sessionId)?.usd ?? -1),
  changes: ({ changedLines }) => -changedLines,
  turns: ({ turns }) => -turns,
  title: ({ title }) => title.slice(0, SORTED_CHARS).normalize('NFKD').toLowerCase(),
};

export function listRoute(api: AddRoute, history: CatalogReader, prices: Prices): void {
  const countRebuilding = createRebuildCounter(history);
  api(ROUTES['GET /api/sessions'], async (input, caller) => {
    const { sort, pinnedFirst, perProject, limit } = input;
    if (sort === 'title' || perProject !== undefined) requireContentAccess(caller);
    const [start = []] = parseCursor(sort, input.before);

    // Read the revision before the sessions. A client continues `/api/changes` from it, and so also
    // gets the changes made during this request.
    const revision = history.revision();
    const entries = await findEntries(history, input, caller, prices);
    const costs = await history.catalog.costs(entries);
    const sorted = sortBy(entries, (entry) => [
      pinnedFirst && entry.pinned ? 0 : 1,
      SORT_VALUES[sort](entry, costs),
      -entry.lastAt,
      -entry.sessionId,
    ]);

    const isWithinLimit = limitPerProject(perProject ?? Infinity);
    const candidates = sorted.filter(({ item }) => isWithinLimit(item));
    const rest = itemsAfter(candidates, start);
    const page = rest.slice(0, limit).map(({ item }) => item);
    const last = rest.length > limit ? rest[limit - 1] : undefined;
    const projects = new Set(entries.flatMap(({ project }) => project ?? []));
    return {
      now: Date.now(),
      revision,
      sessions: await loadSessions(history, page, caller),
      total: {
        sessions: entries.length,
        projects: projects.size,
        cost: totalCost(entries, costs, input),
      },
      rebuilding: await countRebuilding(),
      next: last && formatCursor(sort, [last.key]),
    };
  });
}

async function findEntries(
  history: CatalogReader,
  query: SessionListQuery,
  caller: Principal,
  prices: Prices,
): Promise<readonly Entry[]> {
  const { sessionId: ids, prefix = '', title } = query;
  if (title !== undefined) requireContentAccess(caller);
  const words = title === undefined ? undefined : parseWords(title);
  const matchesFinding = await findingPredicate(history, prices, query, caller);
  const includesEmpty = query.withEmpty === true || ids !== undefined || prefix !== '';
  const entries = (await selectSessions(history, query, caller)).filter(
    (entry) =>
      (includesEmpty || !entry.isEmpty) &&
      entry.session.startsWith(prefix) &&
      ids?.includes(entry.sessionId) !== false &&
      matchesFinding(entry) &&
      words?.matches(entry.title) !== false,
  );
  return query.current === true ? await filterCurrent(history, entries, caller) : entries;
}

/** Reads from the store, since the catalog doesn't track which results the user has seen. */
async function filterCurrent(
  history: CatalogReader,
  entries: readonly Entry[],
  caller: Principal,
): Promise<readonly Entry[]> {
  const now = Date.now();
  const sessionIds = entries
    .filter(({ state, lastAt }) => state === 'needs-you' || now - lastAt < UNSEEN_RESULT_MS)
    .map(({ sessionId }) => sessionId);
  const currentIds = new Set<number>();
  for (const summary of await history.sessions({ sessionIds, limit: Infinity })) {
    const session = viewSession(summary, now, caller);
    if (session && findGroup(session, now) !== undefined) currentIds.add(session.sessionId);
  }
  return entries.filter(({ sessionId }) => currentIds.has(sessionId));
}

/** Returns a stateful predicate that accepts the first `max` sessions of each project. */
function limitPerProject(max: number): (entry: Entry) => boolean {
  const counts = new Map<string | null, number>();
  return ({ project }) => {
    const count = (counts.get(project) ?? 0) + 1;
    counts.set(project, count);
    return count <= max;
  };
}

/** Counts the stored sessions that the catalog lacks. Once it has them all, an upgrade is over. */
function createRebuildCounter(history: CatalogReader): () => Promise<number | undefined> {
  let isRebuilt = false;
  return async () => {
    if (isRebuilt) return undefined;
    const stored = (await history.senders()).reduce((sum, { sessions }) => sum + sessions, 0);
    const missing = stored - (await history.catalog.entries()).length;
    isRebuilt = missing <= 0;
    return isRebuilt ? undefined : missing;
  };
}
