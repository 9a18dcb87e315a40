import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';

import { localUrl, type OwnerToken } from '@aepkit/access/owner-token';
import { consoleFolder } from '@aepkit/console';
import { type Plugin, RouteError } from '@aepkit/endpoint';
import type { Context } from 'hono';
import { getMimeType } from 'hono/utils/mime';

/**
 * Text of agents can be hostile, so the page runs only its own scripts, and connects only to the
 * collector.
 */
const POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  "worker-src 'none'",
  "style-src 'self'",
  "font-src 'self'",
  "img-src 'self'",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  "require-trusted-types-for 'script'",
].join('; ');

const HEADERS = {
  'content-security-policy': POLICY,
  // A site that opens the page in a window must not keep control of that window.
  'cross-origin-opener-policy': 'same-origin',
  'cache-control': 'no-cache',
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
  vary: 'accept-encoding',
};

/** Serves the page of the collector. */
export const consolePage: Plugin = ({ route }) => {
  let own: URL | undefined;
  const page = async (c: Context): Promise<Response> => {
    const url = new URL(c.req.url);
    // Another user may listen on the same port of another loopback address. `localhost` can lead
    // there, so the page could send its requests to that user. A redirect from `localhost` to our
    // IP address prevents that. With HTTPS, the certificate does.
    if (own?.protocol !== 'http:' || url.host !== `localhost:${own.port}`) {
      return await file(c, 'index.html');
    }
    url.hostname = own.hostname;
    return new Response(null, { status: 302, headers: { location: url.href } });
  };
  // `open`: these routes need no token.
  for (const path of ['/', '/s/:key', '/find', '/trends', '/setup']) {
    route(path, ['GET', 'HEAD'], 'open', page);
  }
  route('/assets/:name', ['GET', 'HEAD'], 'open', (c) =>
    file(c, `assets/${c.req.param('name') ?? ''}`),
  );
  return {
    start(url) {
      own = new URL(localUrl(url));
    },
  };
};

/** Returns a file of the page. Throws RouteError `not-found`. */
async function file(c: Context, name: string): Promise<Response> {
  // A name has no second dot and no other folder, so no request can leave the folder of the page.
  const type = /^(?:assets\/)?[\w-]+\.\w+$/.test(name) ? getMimeType(name) : undefined;
  const path = join(consoleFolder(), name);
  if (type === undefined || !existsSync(path)) {
    throw new RouteError(404, 'not-found', 'nothing is served under this path');
  }
  // The build has compressed the larger files.
  const encoding = ['br', 'gzip'].find(
    (each) =>
      c.req.header('accept-encoding')?.split(/, */).includes(each) === true &&
      existsSync(`${path}.${each}`),
  );
  const bytes = await readFile(encoding === undefined ? path : `${path}.${encoding}`);
  const etag = `"${hash('sha256', bytes, 'base64url')}"`;
  const headers = {
    ...HEADERS,
    'content-type': type,
    etag,
    ...(encoding === undefined ? {} : { 'content-encoding': encoding }),
  };
  return c.req.header('if-none-match') === etag
    ? new Response(null, { status: 304, headers })
    : new Response(bytes, { headers });
}

const TIMEOUT_MS = 5000;

/**
 * Returns the address of the page, with a one-time code that lets a browser sign in. Rejects if the
 * collector does not answer.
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
