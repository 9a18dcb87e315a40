import { string } from '@aepkit/console/schemas';
import { defined } from '@aepkit/envelope/internal';
import type { History, StoredEvent } from '@aepkit/history';

import type { AddRoute } from './api.js';
import { filter, whole, withDefault } from './parameters.js';
import { eventFor } from './views.js';

/** Maximum size of a page in characters. Its last Event can exceed it. */
export const EXPORT_PAGE_CHARS = 1_048_576;
/** Maximum number of Events that are read for one page, including those that do not match. */
export const EXPORT_PAGE_SCAN = 20_000;

const PARAMETERS = {
  filter, since: whole('earliest time'), until: whole('Events before this time'),
  after: withDefault(whole('`aep-next` of the page before'), 0), through: whole('`aep-through` of the page before'),
};

/** Adds `GET /api/export`. If its Events are imported into an empty history in this order, a replay returns the same result. */
export function exportRoute(api: AddRoute, history: History): void {
  const summary = 'everything stored as NDJSON, in the order of the log, page by page. `aep-through` and `aep-next` are `through` and `after` of the next page';
  const contentType = 'application/x-ndjson';
  api('GET /api/export', { summary, scope: 'observe', parameters: PARAMETERS, answer: string, contentType }, async ({ filter, through: given = Infinity, ...query }, reader) => {
    await history.sync?.();
    const through = Math.min(given, history.offset());
    const { lines, next } = await exportPage(history.events(query), through, (stored) => (filter?.matches(stored.event) === false ? undefined : eventFor(reader, stored).json));
    // A client compares the number of lines with `aep-count`, since a proxy may have changed the length.
    const headers = defined({ 'aep-count': String(lines.length), 'aep-through': String(through), 'aep-next': next?.toString() });
    return new Response(lines.join(''), { headers: { 'content-type': contentType, 'cache-control': 'no-store', 'x-content-type-options': 'nosniff', ...headers } });
  });
}

/**
 * Returns the lines of one page, and the offset after which the next page begins, if there is one.
 *
 * @param through offset of the last Event that belongs to the export
 * @param jsonOf returns undefined for an Event that is not wanted
 */
export async function exportPage(events: AsyncIterable<StoredEvent>, through: number, jsonOf: (event: StoredEvent) => string | undefined): Promise<{ lines: string[]; next?: number }> {
  const lines: string[] = [];
  let chars = 0;
  let looked = 0;
  for await (const stored of events) {
    if (stored.offset > through) break;
    const json = jsonOf(stored);
    if (json !== undefined) lines.push(`${json}\n`);
    chars += json?.length ?? 0;
    looked += 1;
    if (stored.offset < through && (chars >= EXPORT_PAGE_CHARS || looked >= EXPORT_PAGE_SCAN)) return { lines, next: stored.offset };
  }
  return { lines };
}
