import type { HistoryReader, SearchQuery, SessionSummary } from '@aepkit/history';

import { search } from './find-route.js';
import type { SessionCursor } from './parameters.js';

/** A page starts no further search after this time, in milliseconds. */
const PAGE_MS = 500;

/** Returns the sessions in which a search finds an Event. With `next`, it has stopped early, and continues at this {@link SessionCursor}. */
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
    // Keys descend, so the list after `key + 1` begins with this session.
    const before = cursor?.key === key + 1 ? cursor.search : undefined;
    const { hits, next } = await search(history, { ...query, before, session: key, since: firstTime, until: lastTime + 1, limit: 1 });
    if (hits.length > 0) found.push(summary);
    else if (next !== undefined) return { found, next: `${lastTime}_${key + 1}_${next}` };
    if (performance.now() > deadline) return { found, next: `${lastTime}_${key}` };
  }
  return { found };
}
