import { bearer } from '@aepkit/utils/http';

import type { ClientOptions } from './client.js';

/** Returns the headers of the options in lower case. None of them can replace the token. */
export function requestHeaders({ headers = {}, token }: ClientOptions): Record<string, string> {
  const given = Object.entries(headers).map(
    ([name, value]) => [name.toLowerCase(), value] as const,
  );
  return { ...Object.fromEntries(given), ...bearer(token) };
}
