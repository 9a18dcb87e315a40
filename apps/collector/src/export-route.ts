import type { History } from '@aepkit/history';

import type { ApiPlugin } from './api/api.js';
import { eventFor } from './api/content.js';
import { filter, whole, withDefault } from './api/parameters.js';
import { string } from './api/schema.js';
import { exportPage } from './export-page.js';

/** Adds `GET /api/export`. */
export function exportRoute(history: History): ApiPlugin {
  return ({ api }) => {
    const declaration = {
      summary: 'everything stored as NDJSON, in the order of the log, page by page. `aep-through` and `aep-next` are `through` and `after` of the next page', scope: 'observe',
      parameters: {
        filter, since: whole('earliest time'), until: whole('Events before this time'),
        after: withDefault(whole('`aep-next` of the page before'), 0), through: whole('`aep-through` of the page before'),
      },
      answer: string, contentType: 'application/x-ndjson',
    } as const;
    api('GET /api/export', declaration, async ({ through = Infinity, ...query }, reader) => {
      await history.sync?.();
      const page = { ...query, through: Math.min(through, history.offset()) };
      const { texts, next } = await exportPage(history, page, (event) => eventFor(reader, event).json);
      // A client compares the number of lines with `aep-count`, since a proxy may have changed the length.
      const headers = { 'aep-count': String(texts.length), 'aep-through': String(page.through), ...(next === undefined ? {} : { 'aep-next': String(next) }) };
      const body = texts.map((text) => `${text}\n`).join('');
      return new Response(body, { status: 200, headers: { 'content-type': 'application/x-ndjson', 'cache-control': 'no-store', 'x-content-type-options': 'nosniff', ...headers } });
    });
    return undefined;
  };
}
