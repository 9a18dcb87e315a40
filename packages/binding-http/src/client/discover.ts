import { assertOptions, ResponseError } from '@aepkit/binding/internal';
import type { JsonObject } from '@aepkit/envelope';
import { parseJson } from '@aepkit/envelope/internal';
import {
  defined,
  ignoreErrors,
  isObject,
  type Optional,
  own,
  resolveLimits,
  systemTimers,
  withDeadline,
} from '@aepkit/utils';
import {
  parseRetryAfter,
  parseUrl,
  refusalBody,
  requestHeaders,
  type RequestOptions,
  requestUrl,
  responseText,
} from '@aepkit/utils/http';

const LIMITS = {
  /**
   * Timeout for fetching the document, in milliseconds.
   * @defaultValue 10_000
   */
  requestTimeoutMs: 10_000,
  /**
   * Maximum document size in bytes.
   * @defaultValue 1_048_576 (1 MiB)
   */
  maxMessageBytes: 1_048_576,
};

const HTTP_SCHEMES = /^https?:$/;
const SOCKET_SCHEMES = /^(?:https?|wss?):$/;

/** URLs of an endpoint's routes. */
export interface Endpoints {
  readonly events?: string;
  readonly stream?: string;
  readonly socket?: string;
}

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

/** Options of {@link discover}. Set a limit to `Infinity` to disable it. */
export interface DiscoverOptions extends RequestOptions, Optional<typeof LIMITS> {}

/**
 * Fetches a discovery document (AEP-0003 §3.4), given the URL of an endpoint's `/events` or
 * `/.well-known/aep`. Unknown members are ignored.
 *
 * @throws {@link ResponseError} with the endpoint's refusal if the status isn't 200, or with the
 * code `invalid-document`
 * @throws RangeError or TypeError, synchronously, if the URL or an option is invalid
 * @throws the error of `fetch` if there is no response in time
 * @example
 * ```ts
 * const { endpoints } = await discover('http://127.0.0.1:8787/events');
 * ```
 */
export function discover(url: string | URL, options: DiscoverOptions = {}): Promise<Discovery> {
  assertOptions('discover(url, { token })', options);
  const target = requestUrl(url, options);
  const { fetch = globalThis.fetch } = options;
  const { requestTimeoutMs, maxMessageBytes } = resolveLimits(options, LIMITS);
  const headers = { ...requestHeaders(options), accept: 'application/json' };

  return withDeadline(systemTimers, requestTimeoutMs, options.signal, async (signal) => {
    const response = await fetch(target, {
      method: 'GET',
      headers,
      signal,
    });
    const { status } = response;
    if (status !== 200) {
      const retryAfterMs = parseRetryAfter(response.headers.get('retry-after'));
      throw new ResponseError({ status, body: await refusalBody(response, target), retryAfterMs });
    }
    const text = await responseText(response, maxMessageBytes);
    if (text === undefined) throw invalidDocument('it is too large');
    return parseDocument(text, response.url || target);
  });
}

function parseDocument(text: string, url: string): Discovery {
  // The size was limited while the response was read.
  const document = ignoreErrors(() => parseJson(text, { maxBytes: Infinity }));
  if (!isObject(document)) throw invalidDocument('it is not a JSON object');
  const { aep, endpoints } = document;
  // Many serializers write an absent member as null.
  const role = document.role ?? undefined;
  const capabilities = document.capabilities ?? undefined;
  if (!Array.isArray(aep) || !aep.every((version) => typeof version === 'string')) {
    throw invalidDocument('the list of AEP versions must be an array of strings');
  }
  if (!isObject(endpoints)) throw invalidDocument('endpoints must be an object');
  if (role !== undefined && typeof role !== 'string') {
    throw invalidDocument('role must be a string');
  }
  if (capabilities !== undefined && !isObject(capabilities)) {
    throw invalidDocument('capabilities must be an object');
  }

  return defined({
    url,
    versions: aep,
    endpoints: resolveEndpoints(endpoints, url),
    role,
    capabilities,
    document,
  });
}

function resolveEndpoints(endpoints: JsonObject, url: string): Endpoints {
  const root = proxyRoot(endpoints, url);

  function resolve(name: keyof Endpoints, schemes: RegExp): string | undefined {
    const reference = own(endpoints, name);
    if (reference === undefined || reference === null) return undefined;
    if (typeof reference !== 'string' || parseUrl(reference, url) === undefined) {
      throw invalidDocument(`endpoints.${name} must be a URL reference`);
    }
    const isFromRoot = reference.startsWith('/') && !reference.startsWith('//');
    const target = isFromRoot && root !== undefined ? root + reference : reference;
    const { href, protocol } = new URL(target, url);
    if (!schemes.test(protocol)) {
      throw invalidDocument(`endpoints.${name} has an unsupported scheme`);
    }
    return href;
  }

  return defined({
    events: resolve('events', HTTP_SCHEMES),
    stream: resolve('stream', HTTP_SCHEMES),
    socket: resolve('socket', SOCKET_SCHEMES)?.replace(/^http/, 'ws'),
  });
}

/**
 * Detects a proxy that adds a path prefix without the endpoint's knowledge. If a document from
 * `https://host/prefix/events` advertises `/events`, this returns `https://host/prefix`.
 */
function proxyRoot({ events }: JsonObject, url: string): string | undefined {
  // A custom `fetch` may accept a URL that isn't absolute.
  if (events !== '/events' || parseUrl(url) === undefined) return undefined;
  const { protocol, host, pathname } = new URL(url);
  if (pathname === events || !pathname.endsWith(events)) return undefined;
  // Include the origin, because a bare prefix that starts with `//` would name another host.
  return `${protocol}//${host}${pathname.slice(0, -events.length)}`;
}

function invalidDocument(problem: string): ResponseError {
  const body = { error: 'invalid-document', detail: `invalid discovery document: ${problem}` };
  return new ResponseError({ status: 200, body });
}
