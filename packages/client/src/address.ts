import { isInstance } from '@aepkit/utils';

import type { ClientOptions } from './client.js';
import { ClientError } from './errors.js';

/** An endpoint's base URL and token. */
export interface Address {
  readonly url: string | URL;
  /** @defaultValue the client's `token` option */
  readonly token?: string | undefined;
}

/**
 * Called before each connection attempt or request, for a token or port that can change. If it
 * rejects, the attempt fails with that error's message and is retried.
 */
export type AddressLookup = () => Address | Promise<Address>;

/**
 * Resolves a fixed URL eagerly, so that mistakes throw right away. For a lookup, returns a function
 * that resolves it on each call, and reports failures as `network` errors.
 */
export function resolveTarget<Target extends object>(
  base: string | URL | AddressLookup,
  options: ClientOptions,
  toTarget: (address: Address) => Target,
): Target | (() => Promise<Target>) {
  if (typeof options.token === 'function') {
    throw new TypeError(
      'token must be a string. If it changes, use connect(() => ({ url, token }))',
    );
  }
  if (typeof base !== 'function') return toTarget({ url: base, token: options.token });
  return async () => {
    try {
      const { url, token = options.token } = await base();
      return toTarget({ url, token });
    } catch (error) {
      throw new ClientError(
        'network',
        isInstance(error, Error) ? error.message : 'the address lookup failed',
      );
    }
  };
}
