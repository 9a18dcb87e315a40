// `@aepkit/binding-sse/hono`: the route for a backend. It's the only entry that needs Hono.
import { type Backend, type Caller, honoRequestInfo } from '@aepkit/binding';
import { assertBackend, toStreamError } from '@aepkit/binding/internal';
import { checkOptionNames, type OptionNames } from '@aepkit/utils';
import { Hono } from 'hono';

import { readParameters } from './parameters.js';
import { errorResponse, STREAM_HEADERS } from './response.js';
import type { NodeResponse } from './response-writer.js';
import { type HeartbeatOptions, resolveHeartbeat, subscribe } from './subscribe.js';

/** Options of {@link sseBinding}. */
export type SseBindingOptions = HeartbeatOptions;

const OPTIONS: OptionNames<SseBindingOptions> = { heartbeatMs: true };

const PREFLIGHT_HEADERS = {
  'Access-Control-Allow-Methods': 'GET',
  'Access-Control-Allow-Headers': 'Accept, Authorization, Last-Event-ID',
  'Access-Control-Max-Age': '600',
};

/**
 * Creates the route `GET /stream` (AEP-0003 §3.3). Each request is one subscription, and receives
 * replayed and live Events as SSE.
 *
 * It writes to the raw response on `@hono/node-server`, and to a web stream elsewhere. An invalid
 * request is rejected before the stream starts, with 400 (`invalid-filter` or `limit-exceeded`),
 * 401, 403 or 421 (`unauthorized`), 405, 406 or 503.
 *
 * Unlike `streamEvents`, it also supports CORS, cursors, prefixes and `access_token`.
 *
 * @throws RangeError if an option is invalid
 * @example
 * ```ts
 * const app = new Hono().route('/', sseBinding(backend));
 * serve({ fetch: app.fetch, port: 4319 });
 * ```
 */
export function sseBinding(backend: Backend, options: SseBindingOptions = {}): Hono {
  assertBackend('sseBinding', backend);
  checkOptionNames('sseBinding', options, OPTIONS);
  const heartbeatMs = resolveHeartbeat(options);
  const app = new Hono();
  app.all('/stream', async (c) => {
    const info = honoRequestInfo(c);
    // Error responses need these headers too, or a cross-origin page couldn't read the status.
    const cors = corsHeaders(backend.crossOrigin(info), backend.allowsCookies);
    if (cors !== undefined && c.req.method === 'OPTIONS') {
      return c.body(null, 204, { ...cors, ...PREFLIGHT_HEADERS });
    }

    let caller: Caller | undefined;
    try {
      // A refused page never gets past its preflight, so that's where the reason has to show.
      if (c.req.method === 'OPTIONS' && c.req.header('origin') !== undefined) {
        backend.checkOrigin(info);
      }
      const parameters = readParameters(c.req.raw);
      const queryToken = parameters.get('access_token');
      caller = await backend.admit({ ...info, queryToken }, 'observe');
      const { outgoing } = (c.env ?? {}) as { readonly outgoing?: NodeResponse };
      // A raw response reports by itself that the client has left.
      const signal = outgoing === undefined ? c.req.raw.signal : undefined;
      const body = await subscribe(caller, { info, parameters, outgoing, heartbeatMs, signal });
      return c.newResponse(body, 200, { ...STREAM_HEADERS, ...cors });
    } catch (error) {
      return errorResponse(backend.reject('sse', toStreamError(error), caller), cors);
    }
  });
  return app;
}

function corsHeaders(
  origin: string | undefined,
  allowsCookies = false,
): Record<string, string> | undefined {
  if (origin === undefined) return undefined;
  return {
    'Access-Control-Allow-Origin': origin,
    ...(allowsCookies && { 'Access-Control-Allow-Credentials': 'true' }),
    Vary: 'Origin',
  };
}
