import { weidaPlugin } from '@aepkit/binding-weida/plugin';
import { type Endpoint, type GivenValues, httpPlugin, startEndpoint } from '@aepkit/endpoint';
import {
  identityPlugin,
  redactPlugin,
  subscriptionsPlugin,
  upstreamPlugin,
} from '@aepkit/endpoint/plugins';
import type { Log } from '@aepkit/plugin';

import { postgresPlugin } from './provided-log.js';
import { relayStore } from './store.js';

/**
 * The relay: an endpoint that stores Events in memory, in files, in PostgreSQL or in a plugin's
 * log.
 */
export const RELAY = {
  role: 'relay',
  store: relayStore,
  plugins: [
    // Plugins close in reverse order, and a socket's last Events still have to be redacted.
    redactPlugin,
    httpPlugin,
    identityPlugin,
    weidaPlugin,
    subscriptionsPlugin,
    upstreamPlugin,
    postgresPlugin,
  ],
  optional: ['identity', 'redact', 'subscriptions', 'upstream', 'weida'],
} as const;

/** Overrides for any of the relay's settings. */
export type RelaySettings = GivenValues<typeof RELAY>;

/**
 * Starts a relay.
 *
 * @throws ConfigError if a setting is invalid.
 * @throws AccessConfigError if the address requires a token or TLS.
 * @throws EndpointError if the address, the store or a plugin is unusable.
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
  { log }: { readonly log?: Log | undefined } = {},
): Promise<Endpoint> {
  return startEndpoint({ ...RELAY, sources: { options: settings }, log });
}
