import { closedError } from '@aepkit/client/resume';
import { resolveLimits } from '@aepkit/utils';
import { bearer, endpointUrl } from '@aepkit/utils/http';

import { ClientSubscription } from './client-subscription.js';
import { type ClientOptions, LIMITS, type SubscribeOptions } from './options.js';

/** A client of one producer. `await using` closes it. */
export class SubscriptionClient implements AsyncDisposable {
  readonly #url: URL;
  readonly #options: ClientOptions & typeof LIMITS;
  readonly #stop = new AbortController();

  constructor(url: string | URL, options: ClientOptions) {
    this.#url = toSocketUrl(url);
    this.#options = { ...options, ...resolveLimits(options, LIMITS) };
    // Throws if the token does not fit into a header.
    bearer(options.token);
  }

  /**
   * Subscribes to events, on a dedicated connection.
   * @throws ClientError `closed`; FilterError for an invalid filter
   */
  subscribe(options: SubscribeOptions = {}): ClientSubscription {
    const closers = [this.#stop.signal, this.#options.signal ?? []].flat();
    if (closers.some(({ aborted }) => aborted)) throw closedError();
    const url = new URL(this.#url);
    if (options.capture !== undefined) url.searchParams.set('capture', options.capture);
    const signal = AbortSignal.any(closers.concat(options.signal ?? []));
    return new ClientSubscription({ ...this.#options, ...options, url, signal });
  }

  /** Ends all subscriptions. */
  close(): Promise<void> {
    this.#stop.abort();
    return Promise.resolve();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/**
 * Creates a client. `url` is the base URL of an aepkit collector, or the `ws:` or `wss:` URL of any
 * producer. Throws `RangeError` or `TypeError` for an invalid URL or option.
 *
 * @example
 * const client = connect('http://127.0.0.1:8787', { token });
 * for await (const message of client.subscribe({ filter: { types: 'tool.*' } })) store(message);
 */
export function connect(url: string | URL, options: ClientOptions = {}): SubscriptionClient {
  return new SubscriptionClient(url, options);
}

function toSocketUrl(given: string | URL): URL {
  const url = endpointUrl(given, ['http', 'https', 'ws', 'wss']);
  if (url.protocol.startsWith('http')) {
    url.pathname = url.pathname.replace(/(?:\/subscriptions)?\/?$/, '/subscriptions');
  }
  return url;
}
