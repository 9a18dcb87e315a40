import { type JsonObject, parseJson } from '@aepkit/envelope';
import {
  defined,
  ignoreErrors,
  isObject,
  own,
  resolveLimits,
  systemTimers,
  withDeadline,
} from '@aepkit/utils';
import {
  bearer,
  endpointUrl,
  type FetchLike,
  isTemporaryStatus,
  responseText,
} from '@aepkit/utils/http';

import { DiscoverError, type DiscoverErrorCode } from './client-errors.js';

/** Default limits of {@link discover}. */
const LIMITS = {
  /** Time for the document, in milliseconds. Default: 10 s. */
  timeoutMs: 10_000,
  /** Maximum size of the document in bytes. Default: 1 MiB. */
  maxBytes: 1_048_576,
};

/** Full URLs of the routes of an endpoint. `socket` starts with `ws:` or `wss:`. */
export interface DiscoveredEndpoints {
  readonly events?: string;
  readonly stream?: string;
  readonly socket?: string;
}

/** Content of a discovery document (AEP-0003 §3.4). */
export interface Discovery {
  /** URL of the document, after redirects. */
  readonly url: string;
  /** The `aep` member: protocol versions of the endpoint. */
  readonly versions: readonly string[];
  /** May have another origin than `url`. Check it before you send a token there. */
  readonly endpoints: DiscoveredEndpoints;
  readonly role?: string;
  readonly capabilities?: JsonObject;
  /** The whole document, including unknown members. */
  readonly document: JsonObject;
}

/** Options of {@link discover}. `Infinity` means no limit. */
export interface DiscoverOptions extends Partial<Readonly<typeof LIMITS>> {
  /** Token, if the document requires one. */
  readonly token?: string;
  /** Default: the global `fetch`. */
  readonly fetch?: FetchLike;
  readonly signal?: AbortSignal;
}

/**
 * Reads a discovery document from `{base}/events` or `/.well-known/aep` (AEP-0003 §3.4). The
 * `endpoints` are resolved to full URLs. Unknown members are ignored.
 *
 * Throws {@link DiscoverError}, or TypeError for an invalid URL or token.
 *
 * @example
 * ```ts
 * const { endpoints } = await discover('http://127.0.0.1:4319/.well-known/aep');
 * ```
 */
export async function discover(
  url: string | URL,
  options: DiscoverOptions = {},
): Promise<Discovery> {
  const { fetch = globalThis.fetch, token, signal } = options;
  const { timeoutMs, maxBytes } = resolveLimits(options, LIMITS);
  const target = endpointUrl(url).href;
  const headers = { accept: 'application/json', ...bearer(token) };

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
      throw new DiscoverError(toErrorCode(status), `the endpoint answered ${status}`, { status });
    }
    const text = await responseText(response, maxBytes);
    if (text === undefined) throw invalid('is too large');
    return readDocument(text, response.url || target);
  }

  try {
    return await withDeadline(systemTimers, timeoutMs, signal, request);
  } catch (error) {
    throw toDiscoverError(error, signal);
  }
}

function toDiscoverError(cause: unknown, signal: AbortSignal | undefined): DiscoverError {
  if (cause instanceof DiscoverError) return cause;
  if (signal?.aborted === true) {
    return new DiscoverError('aborted', 'the caller aborted the request', { cause: signal.reason });
  }
  const message = 'the endpoint did not answer. Check its URL, and that it runs';
  return new DiscoverError('network', message, { cause });
}

function toErrorCode(status: number): DiscoverErrorCode {
  if (status === 401 || status === 403) return 'unauthorized';
  return isTemporaryStatus(status) ? 'unavailable' : 'not-found';
}

function readDocument(text: string, url: string): Discovery {
  // The size was limited while the response was read.
  const document = ignoreErrors(() => parseJson(text, { maxBytes: Infinity }));
  if (!isObject(document)) throw invalid('is not a JSON object');
  const { aep, endpoints, role, capabilities } = document;
  if (
    !Array.isArray(aep) ||
    !aep.every((version): version is string => typeof version === 'string')
  ) {
    throw invalid('needs an array of strings as aep');
  }
  if (!isObject(endpoints)) throw invalid('needs an object as endpoints');
  if (role !== undefined && typeof role !== 'string') throw invalid('needs a string as role');
  if (capabilities !== undefined && !isObject(capabilities)) {
    throw invalid('needs an object as capabilities');
  }

  const events = resolve(endpoints, 'events', url);
  const stream = resolve(endpoints, 'stream', url);
  const socket = resolve(endpoints, 'socket', url)?.replace(/^http/, 'ws');
  return defined({
    url,
    versions: aep,
    endpoints: defined({ events, stream, socket }),
    role,
    capabilities,
    document,
  });
}

function resolve(
  endpoints: JsonObject,
  name: 'events' | 'stream' | 'socket',
  url: string,
): string | undefined {
  const reference = own(endpoints, name);
  if (reference === undefined) return undefined;
  if (typeof reference !== 'string' || !URL.canParse(reference, url)) {
    throw invalid(`needs a URL reference as endpoints.${name}`);
  }
  const { href, protocol } = new URL(reference, url);
  const allowed = name === 'socket' ? /^(?:https?|wss?):$/ : /^https?:$/;
  if (!allowed.test(protocol)) throw invalid(`has an endpoints.${name} with another scheme`);
  return href;
}

function invalid(problem: string): DiscoverError {
  return new DiscoverError('invalid-document', `the discovery document ${problem}`, {
    status: 200,
  });
}
