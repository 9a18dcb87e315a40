import type { OwnerToken } from '@aepkit/access/owner-token';

const TIMEOUT_MS = 5000;

/**
 * Returns the address of the page, with a one-time code that lets a browser sign in. Rejects if the
 * collector does not respond.
 */
export async function pageAddress({
  url,
  token,
}: Pick<OwnerToken, 'url' | 'token'>): Promise<string> {
  const response = await fetch(new URL('/api/browser-keys/codes', url), {
    method: 'POST',
    headers: { authorization: `Bearer ${token}` },
    redirect: 'error',
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  const { path } = (await response.json()) as { readonly path?: unknown };
  if (typeof path !== 'string') throw new Error(`the collector answered ${response.status}`);
  return new URL(path, url).href;
}
