import type { History } from '@aepkit/history';

import type { ApiPlugin } from './api.js';
import { callRoute } from './call-route.js';
import { changeRoutes } from './change-routes.js';
import { deletionRoutes } from './deletion-routes.js';
import { findRoute } from './find-route.js';
import { hourRoute } from './hour-route.js';
import { marksRoutes, seenRoute } from './marks-routes.js';
import { requestRoutes } from './request-routes.js';
import { seriesRoute } from './series-route.js';
import { sessionRoutes } from './session-routes.js';
import { trendRoutes } from './trend-routes.js';

/** Returns plug-ins with the routes that read and change the history. Each file beside this one serves a subject. */
export function apiRoutes(history: History): readonly ApiPlugin[] {
  return [sessionRoutes, callRoute, requestRoutes, findRoute, trendRoutes, seriesRoute, hourRoute, changeRoutes, deletionRoutes, seenRoute, marksRoutes].map((routes) => routes(history));
}
