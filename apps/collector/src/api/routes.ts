import type { History } from '@aepkit/history';

import type { ApiPlugin } from './api.js';
import { callRoute } from './call-route.js';
import { afterCatchingUp } from './caught-up.js';
import { changeRoutes } from './change-routes.js';
import { hourRoute, seriesRoute } from './chart-routes.js';
import { deletionRoutes } from './deletion-routes.js';
import { exportRoute } from './export-route.js';
import { findRoutes } from './find-routes.js';
import { marksRoutes, seenRoute } from './marks-routes.js';
import { requestRoutes } from './request-routes.js';
import { sessionRoutes } from './session-routes.js';
import { trendRoutes } from './trend-routes.js';

/** Longest wait of a request for turns, calls and the search, in milliseconds. */
const CATCH_UP_MS = 5000;

/** Returns the plug-in with the routes that read and change the history. Each file beside this one serves a subject. */
export function historyRoutes(history: History): ApiPlugin {
  return ({ api, hub }) => {
    // In a database that several collectors share, another one may derive the rows, and this one cannot hurry it.
    const current = history.sync === undefined ? afterCatchingUp(api, history, CATCH_UP_MS) : api;
    for (const add of [sessionRoutes, callRoute, requestRoutes, findRoutes, trendRoutes, seriesRoute, hourRoute, seenRoute]) add(current, history, hub);
    for (const add of [deletionRoutes, marksRoutes, exportRoute]) add(api, history);
    return changeRoutes(api, history);
  };
}
