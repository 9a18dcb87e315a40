import type { AddRoute } from '@aepkit/model/api/server';

import { conversationRoutes } from './conversation/conversation-routes.js';
import { insightsRoute } from './insights/index.js';
import type { People } from './limited-history.js';
import { seenRoute } from './marks-routes.js';
import type { Prices } from './prices.js';
import { rowRoutes } from './row-routes.js';
import { sessionRoutes } from './session-routes.js';
import type { CatalogReader } from './sessions/catalog.js';
import { facetRoute } from './sessions/facet-route.js';
import { listRoute } from './sessions/list-route.js';
import { searchRoute } from './sessions/search-route.js';
import { usageRoute } from './usage-route.js';

/** Adds the routes that also work on a data folder without a monitor. */
export function readingRoutes(
  api: AddRoute,
  history: CatalogReader,
  prices: Prices,
  readPeople: () => People,
): void {
  listRoute(api, history, prices);
  facetRoute(api, history, prices, readPeople);
  searchRoute(api, history);
  sessionRoutes(api, history);
  rowRoutes(api, history);
  conversationRoutes(api, history);
  usageRoute(api, history, prices);
  insightsRoute(api, history, prices);
  seenRoute(api, history);
}
