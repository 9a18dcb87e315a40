import { createClient, type FetchInit } from '@aepkit/model/api/client';

import { ROOT } from '../lib/route.js';
import { accessToken, forgetToken, hasBrowserKey, loadBrowserKey } from './browser-key.js';
import { preferences } from './preferences.js';
import type { Source } from './source.js';

/**
 * Creates a source for the monitor that served the page. `ready` resolves once we know whether
 * this browser is paired.
 */
export function connectToMonitor(): { source: Source; ready: Promise<void> } {
  const ready = loadBrowserKey();
  let version: string | null | undefined;
  const source: Source = {
    ...createClient({
      url: ROOT,
      fetch: (url, init) => ready.then(() => fetchWithToken(withPerson(url), init)),
    }),
    isPaired: hasBrowserKey,
    name: () => `aepkit ${hasBrowserKey() ? 'key' : 'open'}`,
    async isOutdated() {
      const { headers } = await fetch('assets/main.mjs', { method: 'HEAD', cache: 'no-store' });
      version ??= headers.get('etag');
      return headers.get('etag') !== version;
    },
  };
  return { source, ready };
}

/** Adds the global person filter to a request. Routes that don't support it ignore it. */
function withPerson(url: string): string {
  const { person } = preferences.peek();
  const address = new URL(url);
  if (person !== '' && !address.searchParams.has('person')) {
    address.searchParams.set('person', person);
  }
  return address.href;
}

async function fetchWithToken(url: string, init: FetchInit): Promise<Response> {
  const send = (bearer: string | undefined): Promise<Response> => {
    const headers = new Headers(init.headers);
    if (bearer !== undefined) headers.set('authorization', `Bearer ${bearer}`);
    return fetch(url, { ...init, headers, credentials: 'omit' });
  };
  const token = await accessToken();
  const response = await send(token);
  if (response.status !== 401 || token === undefined) return response;

  // The monitor has restarted, or this browser key was revoked. The retry signs in again, or
  // falls back to an anonymous request.
  forgetToken(token);
  return send(await accessToken());
}
