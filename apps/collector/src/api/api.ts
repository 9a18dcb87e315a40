import type { Principal, Scope } from '@aepkit/access';
import { AdapterError } from '@aepkit/adapter-kit';
import {
  anyObject,
  CALL,
  object,
  type ObjectOf,
  optional,
  REQUEST,
  type Schema,
  SESSION,
  string,
  TURN,
  USAGE,
} from '@aepkit/console/schemas';
import {
  type EndpointContext,
  json,
  type Lifecycle,
  type Plugin,
  type Route,
  RouteError,
  VERSION,
} from '@aepkit/endpoint';
import { type History, HistoryError } from '@aepkit/history';
import type { Context } from 'hono';

import type { BrowserKeys } from '../browser-keys.js';
import type { LiveSettings } from '../live-settings.js';
import type { UplinkSettings } from '../uplink/centre.js';
import { type Body, jsonBody, type Parameters, readParameters } from './parameters.js';

/** Method and path, such as `GET /api/sessions/{key}`. */
export type RouteName = `${'GET' | 'POST' | 'PUT' | 'DELETE'} /api/${string}`;

/**
 * Declaration of a route. Requests are checked with it, and `GET /api/openapi.json` describes it.
 */
export interface Declaration<P = Parameters, Answer = unknown> {
  /** One phrase for people. `docs/api.md` has it as well. */
  readonly summary: string;
  /** Right that the caller needs. `open`: none. */
  readonly scope: Scope | 'open';
  /** Parameters in path and query. */
  readonly parameters?: P;
  /** JSON object in the body. The route gets it as `body`, and checks its members. */
  readonly body?: Schema<object>;
  /** Default 65,536. */
  readonly maxBodyBytes?: number;
  readonly answer: Schema<Answer>;
  /** Default 200. */
  readonly status?: number;
  /** Type of an answer that is not JSON. */
  readonly contentType?: string;
}

/**
 * Adds a route. `handle` returns the answer, which is sent as JSON, or a whole `Response` if it
 * needs other headers.
 */
export type AddRoute = <Answer, P extends Parameters = Readonly<Record<string, never>>>(
  name: RouteName,
  declaration: Declaration<P, Answer>,
  handle: (
    input: ObjectOf<P> & { readonly body: Body },
    caller: Principal,
    c: Context,
  ) => NoInfer<Answer> | Response | Promise<NoInfer<Answer> | Response>,
) => void;

/**
 * The endpoint, and the parts that a collector adds to it. Each plug-in takes those that it needs.
 */
export interface CollectorContext extends EndpointContext {
  readonly api: AddRoute;
  readonly history: History;
  readonly settings: LiveSettings;
  readonly browserKeys: BrowserKeys;
  /** The collector of the team, if this one has an uplink. */
  readonly centre: UplinkSettings | undefined;
  /** File with the whole hook command. Without it, agents cannot be connected. */
  readonly hookCommand: string | undefined;
}

/** Adds the routes and the background work of one subject to a collector. */
export type ApiPlugin = (collector: CollectorContext) => Lifecycle | undefined;

/** Returns a function that adds routes, and collects their declarations. */
export function routeAdder(route: Route, declarations?: Map<RouteName, Declaration>): AddRoute {
  return (name, declaration, handle) => {
    declarations?.set(name, declaration);
    const [method = '', path = ''] = name.split(' ');
    route(path.replace(/\{(\w+)\}/g, ':$1'), [method], declaration.scope, async (c, caller) => {
      const parameters = readParameters(c, declaration.parameters ?? {});
      const body = declaration.body && { body: await jsonBody(c, declaration.maxBodyBytes) };
      const answer = await handle({ ...parameters, ...body } as never, caller, c);
      return answer instanceof Response
        ? answer
        : json(answer as object, declaration.status ?? 200);
    });
  };
}

/**
 * Turns `plugins` into plug-ins of the endpoint, and adds one that describes all their routes at
 * `GET /api/openapi.json`.
 */
export function createApi(
  parts: Omit<CollectorContext, keyof EndpointContext | 'api'>,
  plugins: readonly ApiPlugin[],
): readonly Plugin[] {
  const declarations = new Map<RouteName, Declaration>();
  const description: ApiPlugin = ({ api }) => {
    api(
      'GET /api/openapi.json',
      { summary: 'these routes as an OpenAPI document', scope: 'open', answer: anyObject },
      () => describeApi(declarations),
    );
  };
  return [...plugins, description].map(
    (plugin) => (endpoint) =>
      plugin({ ...endpoint, ...parts, api: routeAdder(endpoint.route, declarations) }),
  );
}

const ERROR = object({ error: string, detail: optional(string) });

/** Schemas that have a name in the document. Others are repeated where they are used. */
const NAMED = {
  Session: SESSION,
  Turn: TURN,
  Call: CALL,
  Request: REQUEST,
  Usage: USAGE,
  Error: ERROR,
};

/** Returns the OpenAPI document of routes. */
function describeApi(routes: ReadonlyMap<RouteName, Declaration>): object {
  const paths: Record<string, Record<string, object>> = {};
  for (const [name, declaration] of routes) {
    const [method = '', path = ''] = name.split(' ');
    (paths[path] ??= {})[method.toLowerCase()] = describeRoute(path, declaration);
  }
  const references = new Map<unknown, object>(
    Object.entries(NAMED).map(([name, { json }]) => [
      json,
      { $ref: `#/components/schemas/${name}` },
    ]),
  );
  const description =
    'Routes of a collector, which stores what AI coding agents do. Times are in milliseconds since 1970. Routes may change with each release.';
  const aboutKey =
    'The key in the file `owner-token` of the data folder, or a configured token. Without one, programs on the same machine can read names and numbers.';
  const document = {
    openapi: '3.1.0',
    info: { title: 'aepkit collector', version: VERSION, description },
    servers: [{ url: '/' }],
    paths,
    components: {
      securitySchemes: { key: { type: 'http', scheme: 'bearer', description: aboutKey } },
      // Copies, because the step below would replace each original with a reference to itself.
      schemas: Object.fromEntries(
        Object.entries(NAMED).map(([name, { json }]) => [name, { ...json }]),
      ),
    },
  };
  // Replaces each named schema, at any depth, with its reference.
  return JSON.parse(
    JSON.stringify(document, (_name, value: unknown) => references.get(value) ?? value),
  ) as object;
}

function describeRoute(
  path: string,
  {
    summary,
    scope,
    parameters = {},
    body,
    answer,
    status = 200,
    contentType = 'application/json',
  }: Declaration,
): object {
  return {
    summary,
    security: scope === 'open' ? [] : [{ key: [scope] }],
    parameters: Object.entries(parameters).map(([name, { description, json, hasCommas }]) => {
      const isInPath = path.includes(`{${name}}`);
      return {
        name,
        in: isInPath ? 'path' : 'query',
        description,
        required: isInPath,
        schema: json,
        ...(hasCommas === true ? { explode: false } : {}),
      };
    }),
    ...(body === undefined
      ? {}
      : {
          requestBody: { required: true, content: { 'application/json': { schema: body.json } } },
        }),
    responses: {
      [status]: { description: 'The answer', content: { [contentType]: { schema: answer.json } } },
      default: { description: 'An error', content: { 'application/json': { schema: ERROR.json } } },
    },
  };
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
    );
  }
  if (error instanceof HistoryError) {
    return new RouteError(503, 'unavailable', 'the history cannot be read', { 'retry-after': '1' });
  }
  return undefined;
}
