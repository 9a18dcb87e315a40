import { isDeepStrictEqual } from 'node:util';

import type { Settings } from '@aepkit/config';

/**
 * Throws if one of `settings` is set together with `store`, where it would silently do nothing. A
 * session's hook calls must be numbered by a single process, so collectors that share a database
 * don't follow agents. Turning a feature off is always allowed.
 */
export function checkSharedStore(
  settings: Settings,
  values: Readonly<Record<string, unknown>>,
): void {
  if (values.store === undefined) return;
  for (const [key, setting] of Object.entries(settings)) {
    const value = values[key];
    if (value === false || value === 'off' || isDeepStrictEqual(value, setting.default)) continue;
    throw new Error(
      `${key} has no effect together with store, because collectors that share a database take no hook calls. Set it on the machines where your agents run`,
    );
  }
}
