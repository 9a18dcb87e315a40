import {
  type Caller,
  requestInfo,
  type RouteRequest,
  type Source,
  type SourceOptions,
} from '@aepkit/binding';
import {
  assertFunction,
  assertOptions,
  serveRoute,
  subscribeToSource,
  toRejection,
  toStreamError,
} from '@aepkit/binding/internal';
import { checkOptionNames, type OptionNames } from '@aepkit/utils';

import { readParameters } from './parameters.js';
import { errorResponse, STREAM_HEADERS } from './response.js';
import { type HeartbeatOptions, resolveHeartbeat, subscribe } from './subscribe.js';

/** Options of {@link streamEvents}. */
export type StreamOptions = HeartbeatOptions & SourceOptions;

const OPTIONS: OptionNames<StreamOptions> = { applies: true, onError: true, heartbeatMs: true };

/**
 * Answers one `GET` with a stream of your Events (AEP-0003 §3.3), after your own login. It
 * validates the query and `Last-Event-ID`, and takes care of ids, pings and backpressure.
 *
 * If `source` throws a `RouteError` before it returns, that becomes the response, though a 401, 403
 * or 421 always gets the code `unauthorized` (AEP-0003 §6.5). Any other error becomes a 503. An
 * error after that ends the stream with `: unavailable`.
 *
 * `source` is paused while 64 KiB are unsent, and a consumer that reads nothing for 30 seconds is
 * disconnected. The response keeps your middleware's CORS headers and cookies.
 *
 * @throws TypeError if `request` isn't a web-standard `Request`, Hono's context or Fastify's
 * request, or `source` isn't a function
 * @throws RangeError if an option is invalid
 * @example
 * ```ts
 * app.get('/stream', login, (c) =>
 *   streamEvents(c, (query) => table.read(c.get('user').sessions, query)),
 * );
 * ```
 */
export async function streamEvents<T>(
  request: RouteRequest,
  source: Source<T>,
  options: StreamOptions = {},
): Promise<Response> {
  assertFunction('the second argument of streamEvents', source, '(query) => events');
  assertOptions('streamEvents(request, source, { onError })', options, ['onError']);
  checkOptionNames('streamEvents', options, OPTIONS);
  const heartbeatMs = resolveHeartbeat(options);
  const caller: Pick<Caller, 'subscribe'> = {
    subscribe: (interest, sink, signal) =>
      subscribeToSource(source, { id: 'stream', interest, sink, signal }, options),
  };
  return serveRoute('streamEvents', request, async ({ req: { raw } }) => {
    try {
      const parameters = readParameters(raw);
      const { signal } = raw;
      const info = requestInfo(raw);
      const body = await subscribe(caller, { info, parameters, heartbeatMs, signal });
      return new Response(body, { headers: STREAM_HEADERS });
    } catch (error) {
      return errorResponse(toRejection(toStreamError(error)));
    }
  });
}
