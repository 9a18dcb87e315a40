import type { Principal } from '@aepkit/access';
import { VERSION } from '@aepkit/endpoint/internal';
import { ROUTES } from '@aepkit/model/api';
import {
  type AddRoute,
  type Contract,
  createRouteHandler,
  describeApi,
  routePattern,
} from '@aepkit/model/api/server';
import { definePlugin, defineService } from '@aepkit/plugin';

import { FairQueue } from './fair-queue.js';

/**
 * Adds a route from its contract. The endpoint checks the scope, validates the input, hides content
 * that the caller may not see, and lists the route in `GET /api/openapi.json`.
 *
 * @example
 * ```js
 * import { defineRoute, METADATA } from '@aepkit/model/api/server';
 * import { definePlugin } from '@aepkit/plugin';
 * import { API } from '@aepkit/monitor-plugins/core';
 * import { Type } from 'typebox';
 *
 * const WEATHER = defineRoute('GET /api/weather', {
 *   summary: 'the weather in the office',
 *   scope: 'observe',
 *   response: Type.Object({ sky: METADATA }),
 * });
 *
 * export default definePlugin({
 *   name: 'weather',
 *   needs: { api: API },
 *   setup(_host, _values, { api }) {
 *     api(WEATHER, () => ({ sky: 'clear' }));
 *   },
 * });
 * ```
 */
export const API = defineService<AddRoute>('@aepkit/monitor/api');

/** A successful call to a route. */
export interface ApiCall {
  readonly contract: Contract;
  /** The validated parameters and `body`, which may contain secrets. */
  readonly input: unknown;
  readonly result: unknown;
  readonly caller: Principal;
}

/** Must not reject. */
type CallListener = (call: ApiCall) => Promise<void>;

/** Subscribes to successful non-GET calls. The response waits for the listener. */
export const API_CALLS = defineService<(listener: CallListener) => void>(
  '@aepkit/monitor/api-calls',
);

const API_INFO = {
  title: 'aepkit monitor',
  version: VERSION,
  description:
    'Routes of a monitor, which stores what AI coding agents do. ' +
    'Times are in milliseconds since 1970. Routes may change with each release.',
};

/** Provides {@link API} and {@link API_CALLS}, and serves `GET /api/openapi.json`. */
export const apiPlugin = definePlugin({
  name: 'api',
  provides: [API, API_CALLS],
  setup(host) {
    const contracts: Contract[] = [];
    const listeners: CallListener[] = [];
    // History queries run on the main thread and hold up other requests, so share it fairly.
    const reads = new FairQueue();
    const api: AddRoute = (contract, handler, options) => {
      const onWrite: typeof handler = async (input, caller, c) => {
        const result = await handler(input, caller, c);
        for (const listener of listeners) await listener({ contract, input, result, caller });
        return result;
      };
      const onRead: typeof handler = (input, caller, c) =>
        reads.run(caller, async () => await handler(input, caller, c));
      const handle = createRouteHandler(contract, contract.method === 'GET' ? onRead : onWrite);
      host.route(routePattern(contract), [contract.method], contract.scope, handle, options);
      contracts.push(contract);
    };
    api(ROUTES['GET /api/openapi.json'], () => describeApi(contracts, API_INFO));
    host.provide(API, api);
    host.provide(API_CALLS, (listener) => void listeners.push(listener));
  },
});
