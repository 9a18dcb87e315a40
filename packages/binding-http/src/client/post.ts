import type { EndpointResponse } from '@aepkit/binding';
import { assertOptions, ResponseError } from '@aepkit/binding/internal';
import { AEP_VERSION, type Sendable } from '@aepkit/envelope';
import { toWireEvents } from '@aepkit/envelope/internal';
import {
  checkOptionNames,
  type Optional,
  type OptionNames,
  resolveLimits,
  systemTimers,
  withDeadline,
} from '@aepkit/utils';
import {
  isWebPage,
  parseRetryAfter,
  requestHeaders,
  type RequestOptions,
  requestUrl,
  responseObject,
} from '@aepkit/utils/http';

const LIMITS = {
  /**
   * Timeout for the request, in milliseconds.
   * @defaultValue 30_000
   */
  requestTimeoutMs: 30_000,
};

/** Options of {@link postEvents}. */
export interface PostOptions extends RequestOptions, Optional<typeof LIMITS> {}

const OPTIONS: OptionNames<PostOptions> = {
  token: true,
  headers: true,
  signal: true,
  fetch: true,
  ...LIMITS,
};

/**
 * Sends Events in one POST (AEP-0003 §3.2), and resolves once the endpoint has accepted all of
 * them. It never retries, but sending the same Events again is safe. A `WireEvent` is sent byte for
 * byte, and anything else is validated first.
 *
 * @param url the full URL of the route, such as `https://example.com/events`
 * @param events one Event, or a list
 * @throws {@link ResponseError} if the endpoint refuses. `body.index` may name the invalid Event
 * @throws TypeError if the URL or an option is invalid
 * @throws EnvelopeError if an Event is invalid, in which case nothing is sent
 * @throws the error of `fetch` if there is no response in time
 * @example
 * ```ts
 * await postEvents('http://127.0.0.1:8787/events', event, { token });
 * ```
 */
export async function postEvents<const T>(
  url: string | URL,
  events: Sendable<T>,
  options: PostOptions = {},
): Promise<void> {
  assertOptions('postEvents(url, events, { token })', options);
  checkOptionNames('postEvents', options, OPTIONS);
  const target = requestUrl(url, options);
  const { requestTimeoutMs } = resolveLimits(options, LIMITS);
  const lines = toWireEvents(events).map(({ json }) => json);
  if (lines.length === 0) return;
  const response = await withDeadline(systemTimers, requestTimeoutMs, options.signal, (signal) =>
    postLines(target, lines, { ...options, signal }),
  );
  if (response.status !== 202) throw new ResponseError(response);
}

/**
 * The transport beneath {@link postEvents}. It sends JSON texts as they are, and resolves with any
 * response of the endpoint.
 *
 * @throws {@link ResponseError} `unexpected-response` if a web page answers instead
 * @throws the error of `fetch` if there is no response
 */
export async function postLines(
  url: string | URL,
  lines: readonly string[],
  options: RequestOptions = {},
): Promise<EndpointResponse> {
  const { fetch = globalThis.fetch, signal = null } = options;
  const isSingle = lines.length === 1;
  const response = await fetch(String(url), {
    method: 'POST',
    headers: {
      ...requestHeaders(options),
      'content-type': isSingle ? 'application/json' : 'application/x-ndjson',
      'aep-version': AEP_VERSION,
    },
    body: lines.join('\n') + (isSingle ? '' : '\n'),
    signal,
    // A redirected POST becomes a GET, and its 200 would look like success.
    redirect: 'manual',
  });
  const { status } = response;
  if (response.ok && (await isWebPage(response))) {
    const detail = `the response is a web page with status ${status}, such as a proxy login page. Check the URL, and that the proxy lets requests through`;
    throw new ResponseError({ status, body: { error: 'unexpected-response', detail } });
  }
  return {
    status,
    // Read the body of a 202 as well, so that the connection can be reused.
    body: await responseObject(response),
    retryAfterMs: parseRetryAfter(response.headers.get('retry-after')),
  };
}
