import { isDeepStrictEqual } from 'node:util';

import type { EndpointValues, Resolved, Settings } from '@aepkit/config';

/** Settings that `Endpoint.reload` applies, besides those with `live: true`. */
const RELOADED_SETTINGS = ['token', 'rate-limit', 'max-memory-mb', 'min-free-mb'] as const;

export type ReloadedValues = Pick<EndpointValues, (typeof RELOADED_SETTINGS)[number]>;

/** Returns the settings that have changed since startup, and that only a restart applies. */
export function findRestartKeys(
  { settings, values }: Pick<Resolved<Settings>, 'values'> & { readonly settings: Settings },
  next: Resolved<Settings>['values'],
): string[] {
  const reloadedKeys: readonly string[] = ['log-level', ...RELOADED_SETTINGS];
  return Object.keys(settings)
    .filter((key) => settings[key]?.live !== true && !reloadedKeys.includes(key))
    .filter((key) => !isDeepStrictEqual(next[key], values[key]));
}
