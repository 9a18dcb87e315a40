import { type FetchLike, parseRetryAfter, responseObject } from '@aepkit/utils/http';

import type { AddressLookup } from '../address.js';
import type { ClientOptions } from '../client.js';
import type { ConsumerTransport } from '../resume/name-request.js';
import { httpTarget } from './http-target.js';

type Options = ClientOptions & {
  readonly url: string | URL | AddressLookup;
  readonly fetch?: FetchLike | undefined;
};

/** Calls an endpoint's `/consumers`. The WebSocket client does too, as AEP has no such frame. */
export function consumerTransport(options: Options): ConsumerTransport {
  return async (method, name, body, signal) => {
    const target = httpTarget(options, 'consumers');
    const { url: route, headers } = typeof target === 'function' ? await target(signal) : target;
    const url = new URL(route);
    url.searchParams.set('name', name);
    const response = await (options.fetch ?? globalThis.fetch)(url.href, {
      method,
      headers: { ...headers, 'content-type': 'application/json' },
      body: JSON.stringify(body),
      signal,
      redirect: 'manual',
    });
    return {
      status: response.status,
      body: await responseObject(response),
      retryAfterMs: parseRetryAfter(response.headers.get('retry-after')),
    };
  };
}
