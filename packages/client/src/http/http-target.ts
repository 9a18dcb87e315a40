import { abortable } from '@aepkit/utils';
import { requestHeaders } from '@aepkit/utils/http';

import { type AddressLookup, resolveTarget } from '../address.js';
import type { ClientOptions } from '../client.js';
import { ClientError } from '../errors.js';
import { routeUrl } from '../route-url.js';

export interface HttpTarget {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
}

/** @throws {@link ClientError} `network` if the lookup fails or is aborted */
export type TargetLookup = (signal: AbortSignal) => Promise<HttpTarget>;

/** Returns a route's URL and headers, or a function that looks them up. */
export function httpTarget(
  options: ClientOptions & { readonly url: string | URL | AddressLookup },
  route: 'events' | 'stream' | 'consumers',
): HttpTarget | TargetLookup {
  const target = resolveTarget(options.url, options, ({ url, token }) => ({
    url: routeUrl(url, route, options.endpoints).href,
    headers: requestHeaders({ ...options, token }),
  }));
  if (typeof target !== 'function') return target;
  return async (signal) => {
    const resolved = await abortable(target(), signal);
    if (resolved === undefined) throw new ClientError('network', 'the address lookup timed out');
    return resolved;
  };
}
