import type { ClientOptions } from './client.js';
import { ClientError } from './errors.js';

/** Where an endpoint is, and its token. */
export interface Address {
  /** Base URL. */
  readonly url: string | URL;
  /** Default: the option `token`. */
  readonly token?: string | undefined;
}

/**
 * Returns the address before each connection attempt or request, for a token or port that can
 * change. If it rejects, the attempt fails with that error's message, and is retried.
 */
export type AddressLookup = () => Promise<Address>;

/**
 * Derives a client's target from a base URL: at once if it's fixed, so that a mistake throws, or
 * else at each call of the returned function, which rejects with {@link ClientError} `network`.
 */
export function resolveTarget<Target extends object>(
  base: string | URL | AddressLookup,
  options: ClientOptions,
  toTarget: (address: Address) => Target,
): Target | (() => Promise<Target>) {
  if (typeof base !== 'function') return toTarget({ url: base, token: options.token });
  return async () => {
    try {
      const { url, token = options.token } = await base();
      return toTarget({ url, token });
    } catch (error) {
      throw new ClientError('network', error instanceof Error ? error.message : 'no address');
    }
  };
}
