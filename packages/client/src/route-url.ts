import type { Endpoints } from '@aepkit/binding-http/client';
import { endpointUrl, parseUrl } from '@aepkit/utils/http';

/** People often paste the URL of a route instead of the base URL. */
const TRAILING_ROUTE = /\/(?:events|stream|socket)$/;
const SCHEMES = ['http', 'https', 'ws', 'wss'];

/** Returns a route's HTTP(S) URL, keeping the base URL's path and query. Errors never quote it. */
export function routeUrl(
  base: string | URL,
  route: keyof Endpoints | 'consumers',
  endpoints?: Endpoints & { readonly consumers?: undefined },
): URL {
  const baseUrl = endpointUrl(base, SCHEMES);
  baseUrl.pathname = `${baseUrl.pathname.replace(TRAILING_ROUTE, '').replace(/\/$/, '')}/`;

  const resolved = parseUrl(endpoints?.[route] ?? route + baseUrl.search, baseUrl);
  if (resolved === undefined) throw new TypeError(`endpoints.${route} must be a URL`);
  const url = endpointUrl(resolved, SCHEMES);
  return new URL(url.href.replace(/^ws/, 'http'));
}
