import { AdapterError } from '@aepkit/adapter-kit';
import { ROUTES } from '@aepkit/api';
import {
  type AddRoute,
  type Contract,
  createRouteHandler,
  describeApi,
  routePattern,
} from '@aepkit/api/server';
import {
  type EndpointContext,
  type Lifecycle,
  type Plugin,
  type Route,
  RouteError,
  VERSION,
} from '@aepkit/endpoint';
import { type History, HistoryError } from '@aepkit/history';

import type { BrowserKeys } from '../browser-keys.js';
import type { LiveSettings } from '../live-settings.js';
import type { UplinkSettings } from '../uplink/centre.js';

/** The endpoint, and the parts that a collector adds to it. Each plugin takes what it needs. */
export interface CollectorContext extends EndpointContext {
  readonly api: AddRoute;
  readonly history: History;
  readonly settings: LiveSettings;
  readonly browserKeys: BrowserKeys;
  /** The central collector, if this one has an uplink. */
  readonly centre: UplinkSettings | undefined;
  /** File with the whole hook command. Without it, agents cannot be connected. */
  readonly hookCommand: string | undefined;
}

/** Adds the routes and the background work of one subject to a collector. */
export type ApiPlugin = (collector: CollectorContext) => Lifecycle | undefined;

/** Returns a function that adds routes, and collects their contracts. */
export function routeAdder(route: Route, contracts: Contract[] = []): AddRoute {
  return (contract, handler) => {
    contracts.push(contract);
    const handle = createRouteHandler(contract, handler);
    route(routePattern(contract), [contract.method], contract.scope, handle);
  };
}

const API_INFO = {
  title: 'aepkit collector',
  version: VERSION,
  description:
    'Routes of a collector, which stores what AI coding agents do. ' +
    'Times are in milliseconds since 1970. Routes may change with each release.',
};

/**
 * Turns `plugins` into plugins of the endpoint, and adds one that describes all their routes at
 * `GET /api/openapi.json`.
 */
export function createApi(
  parts: Omit<CollectorContext, keyof EndpointContext | 'api'>,
  plugins: readonly ApiPlugin[],
): readonly Plugin[] {
  const contracts: Contract[] = [];
  const description: ApiPlugin = ({ api }) => {
    api(ROUTES['GET /api/openapi.json'], () => describeApi(contracts, API_INFO));
  };
  return [...plugins, description].map(
    (plugin) => (endpoint) =>
      plugin({ ...endpoint, ...parts, api: routeAdder(endpoint.route, contracts) }),
  );
}

/** Returns the error response for an error of an adapter or the history. */
export function readError(error: unknown): RouteError | undefined {
  if (error instanceof AdapterError) {
    return new RouteError(400, error.code, error.message, {}, { path: error.path });
  }
  if (error instanceof HistoryError && error.code === 'corrupt') {
    return new RouteError(
      503,
      'unavailable',
      'the history is damaged. Stop the collector. Then save what is readable with `aep rescue`, or restore a backup with `aep restore`',
      {},
      { code: error.code },
    );
  }
  if (error instanceof HistoryError) {
    return new RouteError(503, 'unavailable', 'the history cannot be read', { 'retry-after': '1' });
  }
  return undefined;
}
