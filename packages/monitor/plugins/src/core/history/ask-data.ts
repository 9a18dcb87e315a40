import type { Principal } from '@aepkit/access';
import { listTokens } from '@aepkit/access/internal/token-store';
import { ADAPTERS } from '@aepkit/adapters';
import type { SettingSources } from '@aepkit/config';
import { loadSomeSettings } from '@aepkit/config/internal';
import { redactorOptions } from '@aepkit/config/internal/redaction';
import { createApp } from '@aepkit/endpoint/internal';
import { redactPlugin } from '@aepkit/endpoint/plugins';
import { mapHistoryError } from '@aepkit/history/storage';
import { tokenFile } from '@aepkit/history/storage/data-folder';
import { openData } from '@aepkit/history/storage/maintenance';
import { type AddRoute, createRouteHandler, routePattern } from '@aepkit/model/api/server';

import { afterCatchingUp } from './catch-up.js';
import { documentRoutes } from './conversation/document-routes.js';
import { addLimitedRoutes } from './limited-history.js';
import { createPrices } from './prices.js';
import { readingRoutes } from './reading-routes.js';
import { sendersRoute } from './sender-routes.js';
import { type CatalogReader, SessionCatalog } from './sessions/catalog.js';

/** How long to spend on unfinished indexing and rebuilds. The next command resumes the work. */
const CATCH_UP_MS = 60_000;

/** A user who can open the file can read all of it. */
const OWNER: Principal = { name: 'owner', scopes: new Set(['observe']), authenticated: true };

/**
 * Serves a GET request for sessions, search or usage straight from a data folder, as its monitor
 * would. It takes no lock, so a monitor can start in the meantime.
 *
 * @param customPrices the `prices` setting
 * @param sources where to find the `redact-*` settings, whose secrets an export hides
 * @throws {@link EndpointError} `data-unusable` if the history can't be opened.
 * @example
 * ```ts
 * const response = await askData('./history', '/api/sessions?limit=5');
 * ```
 */
export async function askData(
  folder: string,
  path: string,
  customPrices: readonly string[] = [],
  sources?: SettingSources,
): Promise<Response> {
  // The tokens are only needed for people's names.
  const tokens = await listTokens(tokenFile(folder)).catch(() => []);
  const readPeople = () => new Map(tokens.map(({ name, person }) => [name, person]));
  const store = openData(folder);
  const prices = createPrices(customPrices);
  const history: CatalogReader = {
    ...store,
    catalog: new SessionCatalog(store, prices, ADAPTERS),
    // No monitor rebuilds the older sessions in the background.
    caughtUp: (part) => store.caughtUp(part === 'recent' ? 'rows' : part),
  };
  const app = createApp(mapHistoryError);
  const api: AddRoute = (contract, handler) => {
    const handle = createRouteHandler(contract, handler);
    app.on(contract.method, routePattern(contract), (c) => handle(c, OWNER));
  };
  addLimitedRoutes(
    afterCatchingUp(api, history, CATCH_UP_MS),
    { history, readPeople },
    (add, scopedHistory) => {
      readingRoutes(add, scopedHistory, prices, readPeople);
      documentRoutes(add, scopedHistory, () => ({
        options: sources && readRedactorOptions(sources),
      }));
    },
  );
  sendersRoute(api, history, readPeople);
  try {
    return await app.request(path);
  } finally {
    store.close();
  }
}

function readRedactorOptions(sources: SettingSources) {
  const { settings } = redactPlugin as Required<typeof redactPlugin>;
  return redactorOptions(loadSomeSettings(settings, sources).values);
}
