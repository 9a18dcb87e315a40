import { type Endpoint, type GivenValues, startEndpoint } from '@aepkit/endpoint';
import { PROTOCOLS } from '@aepkit/endpoint/plugins';
import type { Logger } from '@aepkit/plugin';

import { postgresPlugin } from './provided-log.js';
import { collectorStore } from './store.js';

/** The collector: an endpoint that stores Events in a folder, PostgreSQL or a plugin's log. */
export const COLLECTOR = {
  role: 'collector',
  store: collectorStore,
  plugins: [...PROTOCOLS.plugins, postgresPlugin],
  optional: PROTOCOLS.optional,
} as const;

/** Overrides for any of the collector's settings. */
export type CollectorSettings = GivenValues<typeof COLLECTOR>;

/**
 * Starts a collector. Without a `store`, Events go to `events` in its `data` folder.
 *
 * @throws ConfigError if a setting is invalid.
 * @throws AccessConfigError if the address requires a token or TLS.
 * @throws EndpointError if the address, the store or a plugin is unusable.
 *
 * @example
 * ```ts
 * const collector = await startCollector({ port: 0, data: './aep' });
 * console.log(collector.url);
 * await collector.close();
 * ```
 */
export function startCollector(
  settings: CollectorSettings = {},
  { logger }: { readonly logger?: Logger | undefined } = {},
): Promise<Endpoint> {
  return startEndpoint({ ...COLLECTOR, sources: { options: settings }, logger });
}
