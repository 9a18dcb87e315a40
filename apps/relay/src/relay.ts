import { type Endpoint, type GivenValues, startEndpoint } from '@aepkit/endpoint';
import { PROTOCOLS } from '@aepkit/endpoint/plugins';
import type { Logger } from '@aepkit/plugin';

import { relayStore } from './store.js';

/** The relay: an endpoint that passes Events on, from a buffer in memory. */
export const RELAY = { role: 'relay', store: relayStore, ...PROTOCOLS } as const;

/** Overrides for any of the relay's settings. */
export type RelaySettings = GivenValues<typeof RELAY>;

/**
 * Starts a relay.
 *
 * @throws ConfigError if a setting is invalid.
 * @throws AccessConfigError if the address requires a token or TLS.
 * @throws EndpointError if the address or a plugin is unusable.
 *
 * @example
 * ```ts
 * const relay = await startRelay({ port: 0, upstream: ['http://127.0.0.1:8787'] });
 * console.log(relay.url);
 * await relay.close();
 * ```
 */
export function startRelay(
  settings: RelaySettings = {},
  { logger }: { readonly logger?: Logger | undefined } = {},
): Promise<Endpoint> {
  return startEndpoint({ ...RELAY, sources: { options: settings }, logger });
}
