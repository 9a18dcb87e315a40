import type { Access } from '@aepkit/access';
import { isSupportedVersion } from '@aepkit/envelope/helpers';
import { type Hub, HubError } from '@aepkit/hub';
import { EVENT_LIMITS, type EventLimits, readEvents, toRejection } from '@aepkit/hub/batch';
import { defined, ignoreErrors, resolveLimits } from '@aepkit/utils';
import { type RouteError } from '@aepkit/utils/http';
import { Hono } from 'hono';

import { type HttpRejection, rejection } from './http-statuses.js';
import {
  type BodyReaderOptions,
  type ReadBody,
  resolveBodyOptions,
  sharedBodyReader,
} from './read-body.js';
import { parseContentType, type RequestView, requestView } from './request.js';
import { corsHeaders, errorResponse, preflightHeaders } from './response.js';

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
  readonly events?: string;
  /** Left out of the document unless set. */
  readonly stream?: string;
  /** Left out of the document unless set. */
  readonly socket?: string;
}

/** Set a limit to `Infinity` to disable it. */
export interface HttpBindingOptions extends BodyReaderOptions, Partial<EventLimits> {
  /** Receives the Events, and describes the endpoint in the discovery document. */
  readonly hub: Pick<Hub, 'ingest' | 'info'>;
  /** Decides who may emit, whether discovery is public, and which origins get CORS headers. */
  readonly access: Pick<Access, 'admit' | 'checkOrigin' | 'checkDiscovery' | 'crossOrigin'>;
  /**
   * The routes to list in the discovery document. If they change or include other bindings, pass a
   * function that takes the request path and returns all of them.
   */
  readonly endpoints?: HttpEndpoints | ((requestPath: string) => Readonly<Record<string, string>>);
  /**
   * Called once for every rejected request, typically to update metrics. Exceptions are ignored.
   */
  readonly onRejection?: (rejection: HttpRejection) => void;
}

export function resolveOptions(options: HttpBindingOptions): Required<HttpBindingOptions> {
  const limits = resolveLimits(options, EVENT_LIMITS);
  const { hub, access, endpoints = {}, onRejection = () => undefined } = options;
  return {
    ...limits,
    ...resolveBodyOptions(options, limits.maxEventBytes),
    hub,
    access,
    endpoints: typeof endpoints === 'function' ? endpoints : resolveEndpoints(endpoints),
    onRejection,
  };
}

function resolveEndpoints({ events = '/events', stream, socket }: HttpEndpoints): HttpEndpoints {
  for (const [name, reference] of Object.entries({ events, stream, socket })) {
    if (reference === undefined) continue;
    const isPath = reference.startsWith('/') && !reference.startsWith('//');
    const isUrl = URL.canParse(reference) && /^(?:https?|wss?):$/.test(new URL(reference).protocol);
    if (!isPath && !isUrl) {
      throw new TypeError(
        `endpoints.${name} must start with "/" or be a full http, https, ws or wss URL`,
      );
    }
  }
  return defined({ events, stream, socket });
}

/**
 * Creates the routes of the HTTP POST binding (AEP-0003 §3.2, §3.4): `POST /events`, `GET /events`
 * and `GET /.well-known/aep`. Mount them with `app.route('/', httpBinding(…))`. If you use a
 * prefix, set the full paths in `endpoints`.
 *
 * A POST is checked for host and origin, the `emit` scope, version, content type, size, content and
 * its token's restrictions, in that order, and is accepted atomically.
 *
 * @throws RangeError or TypeError if an option is invalid
 * @example
 * ```ts
 * serve({ fetch: httpBinding({ hub, access }).fetch, port: 4319, hostname: '127.0.0.1' });
 * ```
 */
export function httpBinding(options: HttpBindingOptions): Hono {
  const resolved = resolveOptions(options);
  const settings = { ...resolved, readBody: sharedBodyReader(resolved) };
  // Hono has a fast path for routes with a single handler.
  const app = new Hono();
  app.all('/events', (c) => respond(requestView(c), 'events', settings));
  app.all('/.well-known/aep', (c) => respond(requestView(c), 'discovery', settings));
  return app;
}

type Settings = Required<HttpBindingOptions> & { readonly readBody: ReadBody };

async function respond(
  request: RequestView,
  route: HttpRejection['route'],
  settings: Settings,
): Promise<Response> {
  const { hub, access, endpoints, onRejection } = settings;
  const { method, info } = request;
  const origin = request.header('origin') === undefined ? undefined : access.crossOrigin(info);
  const cors = corsHeaders(origin);
  // `GET /events` also serves the discovery document.
  const isDiscovery = method === 'GET' || method === 'HEAD';

  try {
    if (method === 'POST' && route === 'events') {
      const accepted = await ingest(request, settings);
      return new Response(`{"accepted":${accepted}}`, {
        status: 202,
        headers: { 'content-type': 'application/json', ...cors },
      });
    }

    if (isDiscovery) {
      access.checkDiscovery(info);
      const { versions: aep, role, capabilities } = hub.info();
      const routes = typeof endpoints === 'function' ? endpoints(request.path) : endpoints;
      return new Response(JSON.stringify({ aep, role, endpoints: routes, capabilities }), {
        headers: { 'content-type': 'application/json', 'cache-control': 'no-store', ...cors },
      });
    }

    access.checkOrigin(info);
    if (method === 'OPTIONS' && origin !== undefined) {
      return new Response(null, { status: 204, headers: preflightHeaders(origin) });
    }
    const allow = route === 'events' ? 'GET, HEAD, POST' : 'GET, HEAD';
    throw rejection('method-not-allowed', `allowed methods: ${allow}`, { headers: { allow } });
  } catch (thrown) {
    const error = toRejection(thrown);
    ignoreErrors(() =>
      onRejection({ route: isDiscovery ? 'discovery' : route, ...error.describe(thrown) }),
    );
    return errorResponse(request, error, cors);
  }
}

/** Validates a POST and ingests its Events. Resolves with their count once they're committed. */
function ingest(request: RequestView, settings: Settings): Promise<number> {
  const { hub, access, maxEventBytes, maxBodyBytes, readBody } = settings;
  const principal = access.admit(request.info, 'emit', { queryToken: false });
  const version = request.header('aep-version');
  if (!isSupportedVersion(version)) throw unsupportedVersion(version, hub.info().versions);
  const shape = parseContentType(request.header('content-type'));
  const maxBytes = shape === 'single' ? Math.min(maxEventBytes, maxBodyBytes) : maxBodyBytes;

  return readBody(request, { caller: principal, maxBytes }, async (body) => {
    const { events, lines } = await readEvents(body, shape, settings);
    try {
      await hub.ingest(events, { principal, via: 'post' });
      return events.length;
    } catch (error) {
      const index = error instanceof HubError ? error.index : undefined;
      if (index === undefined) throw error;
      throw toRejection(error, { index, line: lines[index] ?? 1 });
    }
  });
}

function unsupportedVersion(version: string | undefined, versions: readonly string[]): RouteError {
  // A 426 normally has an Upgrade header, but HTTP/2 forbids it, so a client behind a proxy would
  // never see the response.
  const detail =
    version === undefined
      ? 'the AEP-Version header is missing'
      : 'AEP-Version is not a supported version';
  return rejection('unsupported-version', `${detail}; send AEP-Version: ${versions.join(' or ')}`, {
    versions,
  });
}
