import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';

import { localUrl } from '@aepkit/access/internal/owner-token';
import {
  definePlugin,
  defineService,
  type Empty,
  optional,
  type Plugin,
  RouteError,
} from '@aepkit/plugin';
import { SERVICE_WORKERS } from '@aepkit/plugin/internal';
import type { Context } from 'hono';
import { getMimeType } from 'hono/utils/mime';

/** Agent text can be hostile, so the page only runs its own scripts and talks to the monitor. */
const POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  "worker-src 'self'",
  "manifest-src 'self'",
  "style-src 'self'",
  "font-src 'self'",
  "img-src 'self'",
  "connect-src 'self'",
  "base-uri 'self'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  "require-trusted-types-for 'script'",
].join('; ');

/** The demo runs SQLite as WebAssembly. It shows only its own sample text. */
const DEMO_POLICY = POLICY.replace("script-src 'self'", "$& 'wasm-unsafe-eval'");

const HEADERS = {
  // A site that opens the page in a window must not keep control of that window.
  'cross-origin-opener-policy': 'same-origin',
  'cache-control': 'no-cache',
  'x-content-type-options': 'nosniff',
  'referrer-policy': 'no-referrer',
  vary: 'accept-encoding',
};

/**
 * The page's entry paths and their HTML files. A proxy can mount the page under any path, so each
 * file points to the root with a relative `<base>`.
 */
const VIEWS = {
  '/': 'index.html',
  '/sessions': 'index.html',
  '/insights': 'index.html',
  // `/events` belongs to the HTTP binding.
  '/inspect': 'index.html',
  '/welcome': 'index.html',
  '/settings': 'index.html',
  '/s/:key': 'nested.html',
};
/** Allows only one dot and known folders, which prevents path traversal. */
const FILE_NAME = /^(?:demo\/)?(?:assets\/)?[\w-]+\.\w+$/;
export const DEMO_PATHS: readonly string[] = ['/demo/', '/demo/assets/:name'];
const WORKER = 'service-worker.js';
const METHODS = ['GET', 'HEAD'];

/**
 * Returns what the user types for `aep`, such as `npx @aepkit/cli`. The page shows it in advice.
 */
export const COMMAND_NAME = defineService<() => Promise<string>>('@aepkit/monitor/command-name');

/** Creates the plugin that serves the built page in a folder. Its routes need no token. */
export function createPagePlugin(folder: string): Plugin<Empty> {
  return definePlugin({
    name: 'page',
    needs: { commandName: optional(COMMAND_NAME), workers: SERVICE_WORKERS },
    setup(host, _values, { commandName, workers }) {
      let listenUrl: URL | undefined;
      for (const [path, file] of Object.entries(VIEWS)) {
        host.route(
          path,
          METHODS,
          'open',
          async (c) =>
            redirectToAddress(c, listenUrl) ?? serveFile(c, folder, file, await commandName?.()),
        );
      }
      host.route('/assets/:name', METHODS, 'open', (c) =>
        serveFile(c, folder, `assets/${c.req.param('name') ?? ''}`),
      );
      for (const path of DEMO_PATHS) host.route(path, METHODS, 'open', (c) => serveDemo(c, folder));
      // A service worker's scope is its script's folder, so it can't live in `assets`.
      host.route(`/${WORKER}`, METHODS, 'open', (c) => serveFile(c, folder, WORKER));
      workers.allow(`/${WORKER}`);
      return {
        start(url) {
          listenUrl = new URL(localUrl(url));
        },
      };
    },
  });
}

/** Returns a file of the demo, which is in the page's folder. Throws `not-found`. */
export function serveDemo(c: Context, folder: string): Promise<Response> {
  const asset = c.req.param('name');
  return serveFile(c, folder, asset === undefined ? 'demo/index.html' : `demo/assets/${asset}`);
}

/**
 * Redirects `localhost` to our IP address. Another user could be listening on the same port at a
 * different loopback address, and `localhost` could send the page's requests there. With HTTPS, the
 * certificate already prevents that.
 */
function redirectToAddress(c: Context, listenUrl: URL | undefined): Response | undefined {
  const url = new URL(c.req.url);
  if (listenUrl?.protocol !== 'http:' || url.host !== `localhost:${listenUrl.port}`) {
    return undefined;
  }
  url.hostname = listenUrl.hostname;
  return new Response(null, { status: 302, headers: { location: url.href } });
}

/**
 * Returns a file of the page. Throws `not-found`.
 *
 * @param command the command that runs `aep`, for an HTML file
 */
async function serveFile(
  c: Context,
  folder: string,
  name: string,
  command = 'aep',
): Promise<Response> {
  const type = FILE_NAME.test(name) ? getMimeType(name) : undefined;
  const path = join(folder, name);
  if (type === undefined || !existsSync(path)) {
    throw new RouteError(404, 'not-found', 'nothing is served under this path');
  }

  // Larger files are precompressed by the build.
  const acceptedEncodings = c.req.header('accept-encoding')?.split(/, */) ?? [];
  const encoding = ['br', 'gzip'].find(
    (each) =>
      command === 'aep' && acceptedEncodings.includes(each) && existsSync(`${path}.${each}`),
  );
  const contents = await readFile(encoding === undefined ? path : `${path}.${encoding}`);
  const bytes = command === 'aep' ? contents : withCommand(contents, command);

  const etag = `"${hash('sha256', bytes, 'base64url')}"`;
  const headers: Record<string, string> = { ...HEADERS, 'content-type': type, etag };
  headers['content-security-policy'] = name.startsWith('demo/') ? DEMO_POLICY : POLICY;
  if (encoding !== undefined) headers['content-encoding'] = encoding;
  if (c.req.header('if-none-match') === etag) return new Response(null, { status: 304, headers });
  return new Response(bytes, { headers });
}

/** The page reads the command from the root element's `data-aep` attribute. */
function withCommand(page: Buffer, command: string): Buffer<ArrayBuffer> {
  const value = command.replaceAll('&', '&amp;').replaceAll('"', '&quot;');
  return Buffer.from(page.toString().replace('<html', () => `<html data-aep="${value}"`));
}
