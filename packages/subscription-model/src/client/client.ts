import type { AddressLookup } from '@aepkit/client/http';
import { closedError, resolveTarget, Warnings } from '@aepkit/client/internal';
import { checkOptionNames, resolveLimits } from '@aepkit/utils';
import { bearer, endpointUrl } from '@aepkit/utils/http';

import type { AttemptSettings } from './attempt.js';
import { ClientSubscription } from './client-subscription.js';
import {
  CLIENT_OPTIONS,
  type ClientOptions,
  LIMITS,
  SUBSCRIBE_OPTIONS,
  type SubscribeOptions,
} from './options.js';

/** A client for one producer. Supports `await using`. */
export class SubscriptionClient implements AsyncDisposable {
  readonly #target: AttemptSettings['target'];
  readonly #options: ClientOptions & typeof LIMITS;
  readonly #warnings = new Warnings();
  readonly #stop = new AbortController();

  /** @internal */
  constructor(url: string | URL | AddressLookup, options: ClientOptions) {
    this.#target = resolveTarget(url, options, ({ url: base, token }) => {
      // Fail early if the token isn't a valid header value.
      bearer(token);
      return { url: toSocketUrl(base), token };
    });
    this.#options = { ...options, ...resolveLimits(options, LIMITS) };
  }

  /**
   * Subscribes to events on a dedicated connection.
   *
   * @throws {@link ClientError} if the client is closed
   * @throws FilterError if the filter is invalid
   */
  subscribe(options: SubscribeOptions = {}): ClientSubscription {
    checkOptionNames('subscribe', options, SUBSCRIBE_OPTIONS);
    const closeSignals = [this.#stop.signal, this.#options.signal];
    if (closeSignals.some((signal) => signal?.aborted)) throw closedError();
    const signal = AbortSignal.any(
      [...closeSignals, options.signal].filter((each) => each !== undefined),
    );
    const settings = { ...this.#options, ...options, target: this.#target, signal };
    return new ClientSubscription(settings, this.#warnings);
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
 * Creates a client for an aepkit collector's base URL, or for any producer's `ws:` or `wss:` URL.
 * If the URL or token can change, pass a function, which is called before each connection.
 *
 * A relay or collector that says `nothing is served under this path` was started without
 * `--subscriptions`.
 *
 * @throws TypeError if the URL or token is invalid
 * @throws RangeError if a limit is invalid
 * @example
 * ```ts
 * const client = connect('http://127.0.0.1:8787', { token });
 * for await (const message of client.subscribe({ filter: { types: 'tool.*' } })) store(message);
 * ```
 */
export function connect(
  url: string | URL | AddressLookup,
  options: ClientOptions = {},
): SubscriptionClient {
  checkOptionNames('connect', options, CLIENT_OPTIONS);
  return new SubscriptionClient(url, options);
}

function toSocketUrl(address: string | URL): URL {
  const url = endpointUrl(address, ['http', 'https', 'ws', 'wss']);
  if (url.protocol.startsWith('http')) {
    url.pathname = url.pathname.replace(/(?:\/subscriptions)?\/?$/, '/subscriptions');
  }
  return url;
}
