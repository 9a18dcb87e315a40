import type { AddRoute } from '@aepkit/api/server';
import { definePlugin, defineService, toBatchLimits } from '@aepkit/plugin';
import { HISTORY, mapHistoryError } from '@aepkit/storage';

import { API } from '../api/index.js';
import { afterCatchingUp } from './catch-up.js';
import { changeRoutes } from './change-routes.js';
import { conversationRoutes } from './conversation/conversation-routes.js';
import { decideRequest, type GivenDecision } from './decisions.js';
import { deletionRoutes } from './deletion-routes.js';
import { checkClock } from './doctor.js';
import { exportRoute } from './export-route.js';
import { findRoutes } from './find-routes.js';
import { importRoutes } from './import-routes.js';
import { insightsRoute } from './insights/index.js';
import { addLimitedRoutes, type People } from './limited-history.js';
import { markRoute, markSeenRoute, seenRoute } from './marks-routes.js';
import { withOutlines } from './outlines.js';
import { PRICE_SETTINGS } from './own-prices.js';
import { createPrices, type Prices } from './prices.js';
import { requestRoutes } from './request-routes.js';
import { rowRoutes } from './row-routes.js';
import { moveRoute, sendersRoute } from './sender-routes.js';
import { sessionRoutes } from './session-routes.js';
import { type CatalogReader, SessionCatalog } from './sessions/catalog.js';
import { facetRoute } from './sessions/facet-route.js';
import { keepWarm } from './sessions/keep-warm.js';
import { listRoute } from './sessions/list-route.js';
import { openColors } from './sessions/project-colors.js';
import { projectRoute } from './sessions/project-route.js';
import { searchRoute } from './sessions/search-route.js';
import { trendRoutes } from './trend-routes.js';

/** Longest wait of a request for turns, calls and the search, in milliseconds. */
const CATCH_UP_MS = 5000;

/** Answers the question of an agent, as a click in the page does. */
export type Decide = (given: Omit<GivenDecision, 'history' | 'hub'>) => Promise<unknown>;

/**
 * See {@link Decide}. It rejects with RouteError `unknown-request`, `settled`, `invalid-answer`,
 * `not-shown`, `ambiguous` or `not-accepted`.
 */
export const DECISIONS = defineService<Decide>('@aepkit/plugin-core/decisions');

/** Estimates the cost of tokens, with the setting `prices`. */
export const PRICES = defineService<Prices>('@aepkit/plugin-core/prices');

/** Adds a listener for the name of each session with `callsPending` that someone opens. */
export const OPENED_OUTLINES = defineService<(listener: (session: string) => void) => void>(
  '@aepkit/plugin-core/opened-outlines',
);

/** Adds the routes that read and change the history. Each file beside this one serves a subject. */
export const historyApiPlugin = definePlugin({
  name: 'history-api',
  settings: PRICE_SETTINGS,
  needs: { api: API, history: HISTORY },
  provides: [DECISIONS, PRICES, OPENED_OUTLINES],
  doctor: (_values, context) => checkClock(context),
  async setup(host, values, { api, history: store }) {
    const { hub } = host;
    const prices = createPrices(values.prices);
    const history = { ...store, catalog: new SessionCatalog(store, prices) };
    host.mapErrors(mapHistoryError);
    host.provide(DECISIONS, (given) => decideRequest({ ...given, history, hub }));
    host.provide(PRICES, prices);

    const listeners: ((session: string) => void)[] = [];
    host.provide(OPENED_OUTLINES, (listener) => void listeners.push(listener));
    const onOpened = (session: string): void => listeners.forEach((listener) => listener(session));

    // Only a database that several collectors share has `sync`. Requests do not wait there: another
    // collector may derive the rows, at its own pace.
    const caughtUp = history.sync === undefined ? afterCatchingUp(api, history, CATCH_UP_MS) : api;
    const readPeople = (): People => host.access.people();
    const findColors = await openColors(host.state, history.catalog);
    addLimitedRoutes(caughtUp, { history, readPeople }, (add, limited) => {
      readingRoutes(add, limited, { prices, readPeople, onOpened });
      requestRoutes(add, limited, hub);
      projectRoute(add, limited, findColors);
    });
    addLimitedRoutes(api, { history, readPeople }, (add, limited) => {
      markRoute(add, limited);
      exportRoute(add, limited);
    });
    sendersRoute(api, history, readPeople);

    deletionRoutes(api, history, host.state);
    markSeenRoute(api, history);
    moveRoute(api, history, readPeople);
    importRoutes(host, { api, history, limits: toBatchLimits(values) });
    const changes = changeRoutes(api, history, readPeople);
    const stopWarming = keepWarm(history);
    return {
      async stop() {
        changes.stop();
        await stopWarming();
      },
    };
  },
});

interface ReadingOptions {
  readonly prices: Prices;
  readonly readPeople: () => People;
  /** See {@link OPENED_OUTLINES}. */
  readonly onOpened?: (session: string) => void;
}

/** Adds the routes that also work on a data folder without a collector. */
export function readingRoutes(
  add: AddRoute,
  history: CatalogReader,
  { prices, readPeople, onOpened }: ReadingOptions,
): void {
  const api = withOutlines(add, history, onOpened);
  listRoute(api, history, prices);
  facetRoute(api, history, { prices, readPeople });
  searchRoute(api, history);
  sessionRoutes(api, history);
  rowRoutes(api, history);
  conversationRoutes(api, history);
  findRoutes(api, history);
  trendRoutes(api, history, prices);
  insightsRoute(api, history, prices);
  seenRoute(api, history);
}
