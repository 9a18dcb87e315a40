import type { EndpointValues } from '@aepkit/config';

/** Settings that `Endpoint.reload` applies, besides those with `live: true`. */
export const RELOADED_SETTINGS = ['token', 'rate-limit', 'max-memory-mb', 'min-free-mb'] as const;

export type ReloadedValues = Pick<EndpointValues, (typeof RELOADED_SETTINGS)[number]>;
