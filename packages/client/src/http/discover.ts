import type { JsonObject } from '@aepkit/envelope';
import { parseJson } from '@aepkit/envelope/helpers';
import {
  defined,
  ignoreErrors,
  isObject,
  own,
  resolveLimits,
  systemTimers,
  withDeadline,
} from '@aepkit/utils';
import { endpointUrl, type FetchLike, isTemporaryStatus, responseText } from '@aepkit/utils/http';

import type { ClientOptions, Endpoints } from '../client.js';
import { Diagnosis } from '../diagnosis.js';
import { abortedError, ClientError, type ClientErrorCode, describeStatus } from '../errors.js';
import { requestHeaders } from '../request-headers.js';
import { routeUrl } from '../route-url.js';

const WELL_KNOWN = '/.well-known/aep';

const LIMITS = {
  /**
   * Timeout for fetching the document, in milliseconds.
   * @defaultValue 10_000
   */
  requestTimeoutMs: 10_000,
  /**
   * Maximum document size in bytes.
   * @defaultValue 1 MiB
   */
  maxMessageBytes: 1_048_576,
};

/** A parsed discovery document (AEP-0003 §3.4). */
export interface Discovery {
  /** URL of the document, after redirects. */
  readonly url: string;
  /** The `aep` member: the protocol versions that the endpoint supports. */
  readonly versions: readonly string[];
  /**
   * Full URLs. `socket` starts with `ws:` or `wss:`. They may have a different origin from `url`,
   * so check them before you send a token there.
   */
  readonly endpoints: Endpoints;
  readonly role?: string;
  readonly capabilities?: JsonObject;
  /** The whole document, including unknown members. */
  readonly document: JsonObject;
}

/** Set a limit to `Infinity` to disable it. */
export interface DiscoverOptions
  extends Pick<ClientOptions, 'token' | 'headers'>, Partial<Readonly<typeof LIMITS>> {
  /** @defaultValue the global `fetch` */
  readonly fetch?: FetchLike;
  /** Makes the call fail with `aborted`. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Fetches an endpoint's discovery document (AEP-0003 §3.4), given its base URL or the URL of its
 * `/.well-known/aep`. Unknown members are ignored.
 *
 * @throws {@link ClientError} if there's no valid document: `network`, `unauthorized`,
 * `unavailable`, `not-found`, `invalid-document` or `aborted`
 * @throws TypeError if the URL or token is invalid
 * @example
 * ```ts
 * const { endpoints } = await discover('http://127.0.0.1:8787');
 * ```
 */
export async function discover(
  url: string | URL,
  options: DiscoverOptions = {},
): Promise<Discovery> {
  const { fetch = globalThis.fetch, signal } = options;
  const { requestTimeoutMs, maxMessageBytes } = resolveLimits(options, LIMITS);
  const baseUrl = endpointUrl(url);
  const target = (baseUrl.pathname.endsWith(WELL_KNOWN) ? baseUrl : routeUrl(baseUrl, 'events'))
    .href;
  const headers = { ...requestHeaders(options), accept: 'application/json' };

  async function request(deadline: AbortSignal): Promise<Discovery> {
    const response = await fetch(target, {
      method: 'GET',
      headers,
      signal: deadline,
      credentials: 'omit',
    });
    const { status } = response;
    if (status !== 200) {
      await response.body?.cancel();
      throw new ClientError(toDiscoveryErrorCode(status), describeStatus(status), { status });
    }
    const text = await responseText(response, maxMessageBytes);
    if (text === undefined) throw invalidDocument('it is too large');
    return parseDocument(text, response.url || target);
  }

  try {
    return await withDeadline(systemTimers, requestTimeoutMs, signal, request);
  } catch (error) {
    if (error instanceof ClientError) throw error;
    if (signal?.aborted === true) throw abortedError(signal);
    const { detail } = await new Diagnosis(fetch).explain(error, target.replace(WELL_KNOWN, ''));
    throw new ClientError('network', detail, { cause: error });
  }
}

function toDiscoveryErrorCode(status: number): ClientErrorCode {
  if (status === 401 || status === 403) return 'unauthorized';
  return isTemporaryStatus(status) ? 'unavailable' : 'not-found';
}

function parseDocument(text: string, url: string): Discovery {
  // The size was limited while the response was read.
  const document = ignoreErrors(() => parseJson(text, { maxBytes: Infinity }));
  if (!isObject(document)) throw invalidDocument('it is not a JSON object');
  const { aep, endpoints } = document;
  // Many serializers write an absent member as null.
  const role = document.role ?? undefined;
  const capabilities = document.capabilities ?? undefined;
  if (
    !Array.isArray(aep) ||
    !aep.every((version): version is string => typeof version === 'string')
  ) {
    throw invalidDocument('the list of AEP versions must be an array of strings');
  }
  if (!isObject(endpoints)) throw invalidDocument('endpoints must be an object');
  if (role !== undefined && typeof role !== 'string') {
    throw invalidDocument('role must be a string');
  }
  if (capabilities !== undefined && !isObject(capabilities)) {
    throw invalidDocument('capabilities must be an object');
  }

  const events = resolveEndpoint(endpoints, 'events', url);
  const stream = resolveEndpoint(endpoints, 'stream', url);
  const socket = resolveEndpoint(endpoints, 'socket', url)?.replace(/^http/, 'ws');
  return defined({
    url,
    versions: aep,
    endpoints: defined({ events, stream, socket }),
    role,
    capabilities,
    document,
  });
}

function resolveEndpoint(
  endpoints: JsonObject,
  name: 'events' | 'stream' | 'socket',
  url: string,
): string | undefined {
  const reference = own(endpoints, name);
  if (reference === undefined || reference === null) return undefined;
  if (typeof reference !== 'string' || !URL.canParse(reference, url)) {
    throw invalidDocument(`endpoints.${name} must be a URL reference`);
  }
  const { href, protocol } = new URL(withPrefix(reference, endpoints, url), url);
  const allowed = name === 'socket' ? /^(?:https?|wss?):$/ : /^https?:$/;
  if (!allowed.test(protocol)) throw invalidDocument(`endpoints.${name} has an unsupported scheme`);
  return href;
}

/**
 * Adds a proxy's path prefix if the endpoint is unaware of it, which shows when it advertises
 * `/events` in a document that came from a longer path.
 */
function withPrefix(reference: string, { events }: JsonObject, url: string): string {
  const { pathname } = new URL(url);
  const omitsPrefix = events === '/events' && pathname.endsWith(events);
  const isFromRoot = /^\/(?!\/)/.test(reference);
  return omitsPrefix && isFromRoot ? pathname.slice(0, -events.length) + reference : reference;
}

function invalidDocument(problem: string): ClientError {
  return new ClientError('invalid-document', `invalid discovery document: ${problem}`, {
    status: 200,
  });
}
