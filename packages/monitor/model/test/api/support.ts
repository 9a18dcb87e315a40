import type { Principal } from '@aepkit/access';
import { RouteError } from '@aepkit/utils/http';
import { Hono } from 'hono';

import {
  type Contract,
  createRouteHandler,
  type Handler,
  routePattern,
} from '../../src/api/server.js';

export const OWNER: Principal = { name: 'owner', scopes: new Set(), authenticated: true };
export const GUEST: Principal = { ...OWNER, authenticated: false, ceiling: 'metadata' };

/** Returns an app with one route, which sends errors as an endpoint does. */
export function appWith<C extends Contract>(
  contract: C,
  handler: NoInfer<Handler<C>>,
  caller = OWNER,
): Hono {
  const handle = createRouteHandler(contract, handler);
  const app = new Hono();
  app.on(contract.method, routePattern(contract), (c) => handle(c, caller));
  app.onError((error) => {
    const { status, code } =
      error instanceof RouteError ? error : { status: 500, code: 'internal-error' };
    return Response.json({ error: code, detail: error.message }, { status });
  });
  return app;
}
