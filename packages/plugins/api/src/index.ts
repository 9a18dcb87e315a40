import { ROUTES } from '@aepkit/api';
import {
  type AddRoute,
  type Contract,
  createRouteHandler,
  describeApi,
  routePattern,
} from '@aepkit/api/server';
import { VERSION } from '@aepkit/endpoint';
import { definePlugin, defineService } from '@aepkit/plugin';

/**
 * Adds a route from its contract. The endpoint checks the scope, validates the input, hides content
 * that the caller may not see, and lists the route in `GET /api/openapi.json`.
 */
export const API = defineService<AddRoute>('@aepkit/plugin-api');

const API_INFO = {
  title: 'aepkit collector',
  version: VERSION,
  description:
    'Routes of a collector, which stores what AI coding agents do. ' +
    'Times are in milliseconds since 1970. Routes may change with each release.',
};

/** Provides {@link API}, and serves `GET /api/openapi.json`. */
export const apiPlugin = definePlugin({
  name: 'api',
  provides: [API],
  setup(host) {
    const contracts: Contract[] = [];
    const api: AddRoute = (contract, handler, options) => {
      const handle = createRouteHandler(contract, handler);
      host.route(routePattern(contract), [contract.method], contract.scope, handle, options);
      contracts.push(contract);
    };
    api(ROUTES['GET /api/openapi.json'], () => describeApi(contracts, API_INFO));
    host.provide(API, api);
  },
});
