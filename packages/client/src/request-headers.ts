import { bearer } from '@aepkit/utils/http';

import type { ClientOptions } from './client.js';

/** Lowercases custom header names, so that none of them can override the token. */
export function requestHeaders({ headers = {}, token }: ClientOptions): Record<string, string> {
  const entries = Object.entries(headers).map(
    ([name, value]) => [name.toLowerCase(), value] as const,
  );
  return { ...Object.fromEntries(entries), ...bearer(token) };
}
