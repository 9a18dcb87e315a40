// Runs the history routes without a monitor, for the in-browser demo.
import type { History } from '@aepkit/history';
import type { MemoryHistory } from '@aepkit/history/memory';
import type { AddRoute } from '@aepkit/model/api/server';
import type { StateStore } from '@aepkit/plugin';

import { changeRoutes } from './change-routes.js';
import { documentRoutes } from './conversation/document-routes.js';
import { deletionRoutes } from './deletion-routes.js';
import { exportRoute } from './export-route.js';
import type { People } from './limited-history.js';
import { markRoute, markSeenRoute } from './marks-routes.js';
import { createPrices } from './prices.js';
import { readingRoutes } from './reading-routes.js';
import { requestsRoute } from './request-routes.js';
import { SessionCatalog } from './sessions/catalog.js';
import { openColors } from './sessions/project-colors.js';
import { projectRoute } from './sessions/project-route.js';

const NO_STATE = {
  open: () => Promise.resolve({ value: undefined, save: () => Promise.resolve() }),
  forgetSessions: () => Promise.resolve(),
} as unknown as StateStore;

/** Adds the routes that read, mark and delete sessions. They treat every caller as the owner. */
export async function addHistoryRoutes(api: AddRoute, store: MemoryHistory): Promise<void> {
  const prices = createPrices();
  // These routes only use methods that the in-memory history has.
  const history = { ...(store as unknown as History), catalog: new SessionCatalog(store, prices) };
  const readPeople = (): People => new Map();
  readingRoutes(api, history, prices, readPeople);
  documentRoutes(api, history);
  requestsRoute(api, history);
  projectRoute(api, history, await openColors(NO_STATE, history.catalog));
  exportRoute(api, history);
  changeRoutes(api, history, readPeople);
  markRoute(api, history);
  markSeenRoute(api, history);
  deletionRoutes(api, history, NO_STATE);
}
