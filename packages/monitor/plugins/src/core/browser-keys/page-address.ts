import type { OwnerToken } from '@aepkit/access/internal/owner-token';
import { resolveBelow, responseObject } from '@aepkit/utils/http';

const TIMEOUT_MS = 5000;

/** Returns the page's URL with a one-time pairing code. Rejects if the monitor doesn't respond. */
export async function pageAddress({
  url,
  token,
}: Pick<OwnerToken, 'url' | 'token'>): Promise<string> {
  const response = await fetch(resolveBelow(url, '/api/browser-keys/codes'), {
    method: 'POST',
    headers: { authorization: `Bearer ${token}` },
    redirect: 'error',
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  const { path } = await responseObject(response);
  if (typeof path !== 'string') throw new Error(`the monitor responded with ${response.status}`);
  return resolveBelow(url, path);
}
