import type { ResolvedAccess } from './access-options.js';
import { AccessError } from './errors.js';
import {
  isLoopback,
  isLoopbackHost,
  isUnspecified,
  originKey,
  type ParsedHost,
  parseHost,
  webOriginKey,
} from './host.js';
import type { RequestInfo } from './request-info.js';

/** Headers that only a proxy writes. One of them means that the caller is not on this machine. */
const PROXY_HEADERS: ReadonlySet<string> = new Set([
  'forwarded',
  'via',
  'x-forwarded-for',
  'x-forwarded-host',
  'x-forwarded-proto',
  'x-forwarded-port',
  'x-forwarded-server',
  'x-original-forwarded-for',
  'x-real-ip',
  'x-client-ip',
  'x-cluster-client-ip',
  'x-envoy-external-address',
  'cf-connecting-ip',
  'true-client-ip',
  'fastly-client-ip',
]);

/** {@link memoizeLast} does not remember longer strings. */
const MAX_CHARS = 512;

const parseHostCached: (text: string) => ParsedHost | undefined = memoizeLast(parseHost);
const isLocalPeer: (address: string) => boolean = memoizeLast(isLoopbackHost);

/** Returns the value of a header. Undefined if the request does not have it. */
export function headerOf(request: RequestInfo, name: string): string | undefined {
  return request.header(name) ?? undefined;
}

/**
 * Returns whether a request was made on this machine, to a loopback address. Even a transparent
 * proxy forwards a public `Host`.
 */
export function isLocal(request: RequestInfo): boolean {
  const host = parseHostCached(headerOf(request, 'host') ?? '');
  return host !== undefined && isLoopback(host) && !isFromElsewhere(request);
}

/**
 * Returns whether a request may come from another machine or through a proxy. A binding that does
 * not pass the address on must not make the whole network local.
 */
function isFromElsewhere(request: RequestInfo): boolean {
  const remote = request.remoteAddress;
  if (remote === undefined || !isLocalPeer(remote)) return true;
  return (
    request.headerNames?.some((name) => PROXY_HEADERS.has(name)) ??
    [...PROXY_HEADERS].some((name) => headerOf(request, name) !== undefined)
  );
}

/** Returns the origins under which a page of this endpoint has this host, as {@link originKey}s. */
function ownOrigins(request: RequestInfo, host: ParsedHost, access: ResolvedAccess): string[] {
  // Host and port must be equal: another port is another web application.
  const direct = webOriginKey(request.encrypted ? 'https' : 'http', host);
  return access.hasTlsProxy ? [direct, webOriginKey('https', host)] : [direct];
}

/** Returns whether this is an address of ours that DNS rebinding cannot imitate. */
function isOwnHost(host: ParsedHost, access: ResolvedAccess): boolean {
  if (isLoopback(host) || host.name === access.bound.name) return true;
  // If we listen on all interfaces, we cannot list our addresses. But an attacker can only rebind a
  // name, not an IP address.
  return isUnspecified(access.bound) && host.kind !== 'name';
}

/**
 * Checks `Host` and `Origin` (AEP-0003 §8.1). A page of another website can reach a local port in
 * two ways. If it does so directly, the browser sends its `Origin`. If its own name resolves to
 * 127.0.0.1, that name is the `Host`.
 */
export function checkHostAndOrigin(request: RequestInfo, access: ResolvedAccess): void {
  // Listening on loopback is not enough: other machines can reach it through a proxy. So their
  // requests are rejected if no token is configured.
  if (!access.servesOthers) checkFromHere(request);

  const host = parseHostCached(headerOf(request, 'host') ?? '');
  const isOwn = host !== undefined && isOwnHost(host, access);
  if (host === undefined || !(isOwn || access.publicHosts.has(host.name))) {
    throw new AccessError(
      'host-not-allowed',
      `the Host header names neither loopback, nor ${access.place}, nor a configured public URL. Use one of these, or add a public URL`,
    );
  }

  const origin = headerOf(request, 'origin');
  if (origin === undefined) {
    checkFetchSite(request);
    return;
  }

  const key = originKey(origin);
  if (key !== undefined) {
    if (access.publicOrigins.has(key) || access.allowedOrigins.has(key)) return;
    if (isOwn && ownOrigins(request, host, access).includes(key)) return;
  }
  throw new AccessError(
    'origin-not-allowed',
    'the Origin header names another site. The operator can add it to the allowed origins',
  );
}

function checkFromHere(request: RequestInfo): void {
  if (!isFromElsewhere(request)) return;
  const problem =
    request.remoteAddress === undefined
      ? 'the address of the caller is unknown'
      : 'the request was not made on this machine';
  throw new AccessError(
    'proxied-without-token',
    `no token is configured, and ${problem}. On the machine of this endpoint, create one: aep access create-token NAME --scope observe control`,
  );
}

/**
 * Pages of other sites also send requests without `Origin`: for images, scripts and frames. Only
 * opening a link is accepted.
 */
function checkFetchSite(request: RequestInfo): void {
  const site = headerOf(request, 'sec-fetch-site');
  if (site === undefined || site === 'same-origin' || site === 'none') return;
  if (headerOf(request, 'sec-fetch-dest') === 'document') return;
  throw new AccessError(
    'origin-not-allowed',
    'a page of another site sends this request. Open the address directly',
  );
}

/**
 * Returns a function that remembers the last result of `compute`. Successive requests of a client
 * have the same `Host`. Callers must not change the result.
 */
export function memoizeLast<T>(compute: (text: string) => T): (text: string) => T {
  let last: { readonly text: string; readonly result: T } | undefined;
  return (text) => {
    if (last?.text === text) return last.result;
    const result = compute(text);
    if (text.length <= MAX_CHARS) last = { text, result };
    return result;
  };
}
