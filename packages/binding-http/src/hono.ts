// `@aepkit/binding-http/hono`: routes for a backend. It's the only entry that needs Hono.
import type { Backend, Caller } from '@aepkit/binding';
import { assertBackend } from '@aepkit/binding/internal';
import { checkOptionNames, defined, type OptionNames } from '@aepkit/utils';
import { type Context, Hono } from 'hono';

import { corsHeaders, preflightHeaders } from './cors.js';
import { methodNotAllowed } from './http-statuses.js';
import { receive } from './receive.js';
import { requestView } from './request.js';
import { errorResponse, receipt } from './response.js';

const ENDPOINT_SCHEMES = /^(?:https?|wss?):$/;

/**
 * The routes listed in the discovery document (AEP-0003 §3.4). Each must be an absolute path or a
 * full URL: the document is served at both `/events` and `/.well-known/aep`, where a relative
 * reference would resolve differently.
 */
export interface HttpEndpoints {
  /**
   * Include the prefix, if you mount the binding under one.
   * @defaultValue '/events'
   */
  readonly events?: string | undefined;
  /** Left out of the document unless set. */
  readonly stream?: string | undefined;
  /** Left out of the document unless set. */
  readonly socket?: string | undefined;
}

/** Options of {@link httpBinding}. */
export interface HttpBindingOptions {
  /**
   * The routes to list in the discovery document. If they change or include other bindings, pass a
   * function that takes the request path and returns all of them.
   */
  readonly endpoints?:
    HttpEndpoints | ((requestPath: string) => Readonly<Record<string, string>>) | undefined;
}

const OPTIONS: OptionNames<HttpBindingOptions> = { endpoints: true };

interface Route {
  readonly backend: Backend;
  readonly endpointsAt: (requestPath: string) => HttpEndpoints;
  /** Whether the route takes a POST, besides serving the discovery document. */
  readonly acceptsEvents: boolean;
}

/**
 * Creates the routes of the HTTP POST binding (AEP-0003 §3.2, §3.4): `POST /events`, `GET /events`
 * and `GET /.well-known/aep`. Mount them with `app.route('/', httpBinding(…))`. If you use a
 * prefix, set the full paths in `endpoints`.
 *
 * A POST is checked for host and origin, the `emit` scope, version, content type, size, content and
 * its token's restrictions, in that order, and is accepted atomically.
 *
 * Unlike `receiveEvents`, it also answers CORS requests.
 *
 * @throws TypeError if an endpoint is invalid
 * @example
 * ```ts
 * serve({ fetch: httpBinding(backend).fetch, port: 4319, hostname: '127.0.0.1' });
 * ```
 */
export function httpBinding(backend: Backend, options: HttpBindingOptions = {}): Hono {
  assertBackend('httpBinding', backend);
  checkOptionNames('httpBinding', options, OPTIONS);
  const { endpoints = {} } = options;
  const endpointsAt = typeof endpoints === 'function' ? endpoints : fixedEndpoints(endpoints);
  const events = { backend, endpointsAt, acceptsEvents: true };
  const discovery = { backend, endpointsAt, acceptsEvents: false };
  // Hono has a fast path for routes with a single handler.
  const app = new Hono();
  app.all('/events', (c) => respond(c, events));
  app.all('/.well-known/aep', (c) => respond(c, discovery));
  return app;
}

function fixedEndpoints({
  events = '/events',
  stream,
  socket,
}: HttpEndpoints): () => HttpEndpoints {
  const endpoints = defined({ events, stream, socket });
  for (const [name, reference] of Object.entries(endpoints)) {
    const isPath = reference.startsWith('/') && !reference.startsWith('//');
    const isUrl = URL.canParse(reference) && ENDPOINT_SCHEMES.test(new URL(reference).protocol);
    if (!isPath && !isUrl) {
      throw new TypeError(
        `endpoints.${name} must start with "/" or be a full http, https, ws or wss URL`,
      );
    }
  }
  return () => endpoints;
}

async function respond(
  c: Context,
  { backend, endpointsAt, acceptsEvents }: Route,
): Promise<Response> {
  const request = requestView(c);
  const { method } = c.req;
  const { info } = request;
  const hasOrigin = request.header('origin') !== undefined;
  const allowedOrigin = hasOrigin ? backend.crossOrigin(info) : undefined;
  const cors = corsHeaders(allowedOrigin, backend.allowsCookies);

  let caller: Caller | undefined;
  try {
    if (method === 'POST' && acceptsEvents) {
      caller = await backend.admit(info, 'emit');
      return receipt(await receive(request, caller, backend.limits), cors);
    }

    // `GET /events` also serves the discovery document.
    if (method === 'GET' || method === 'HEAD') {
      backend.checkDiscovery(info);
      const { versions: aep, role, capabilities } = backend.describe();
      const endpoints = endpointsAt(c.req.path);
      return new Response(JSON.stringify({ aep, role, endpoints, capabilities }), {
        headers: { 'content-type': 'application/json', 'cache-control': 'no-store', ...cors },
      });
    }

    backend.checkOrigin(info);
    if (method === 'OPTIONS' && allowedOrigin !== undefined) {
      const headers = preflightHeaders(allowedOrigin, backend.allowsCookies);
      return new Response(null, { status: 204, headers });
    }
    throw methodNotAllowed(acceptsEvents ? 'GET, HEAD, POST' : 'GET, HEAD');
  } catch (error) {
    return errorResponse(request, backend.reject('http', error, caller), cors);
  }
}
