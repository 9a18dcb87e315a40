import { createServer, type IncomingMessage, type Server } from 'node:http';

import { proveOwner } from '@aepkit/access/owner-token';
import { pageAddress } from '@aepkit/plugin-core';
import { ownerTokenFile } from '@aepkit/storage/data-folder';
import { buildWire, reservePort, tempDir } from '@aepkit/testkit';
import { hasChromium, launchBrowser } from '@aepkit/testkit/browser';
import { expect, it } from 'vitest';

import { startCollector } from './support.js';
import { ndjson, post } from './support.js';

/**
 * The page of the other program. It looks for secrets, and leaves a service worker that answers in
 * place of the collector.
 */
const PAGE = `<!doctype html><title>fake</title><script type="module">
const database = await new Promise((resolve) => { const opening = indexedDB.open('aepkit', 1); opening.onsuccess = () => resolve(opening.result); });
const stored = await new Promise((resolve) => { const request = database.transaction('keys').objectStore('keys').get('key'); request.onsuccess = () => resolve(request.result); });
const exported = await crypto.subtle.exportKey('pkcs8', stored.privateKey).then(() => 'exported', () => 'refused');
await navigator.serviceWorker.register('/any/worker.js', { scope: '/' });
await navigator.serviceWorker.ready;
document.title = exported + JSON.stringify([localStorage, sessionStorage, document.cookie]);
</script>`;
const WORKER = `self.addEventListener('fetch', (event) => event.request.mode === 'navigate' && event.respondWith(new Response('<title>still fake</title>', { headers: { 'content-type': 'text/html' } })));
self.addEventListener('install', () => self.skipWaiting());
self.addEventListener('activate', (event) => event.waitUntil(self.clients.claim()));`;

/** Listens on the port of a collector that is not running, and records the requests of browsers. */
async function listenAs(port: number): Promise<{ server: Server; sent: string[] }> {
  const sent: string[] = [];
  const server = createServer((request: IncomingMessage, response) => {
    let body = '';
    request.on('data', (chunk: Buffer) => (body += chunk.toString()));
    request.on('end', () => {
      sent.push(request.headers.authorization ?? '', body);
      const script = request.url === '/any/worker.js';
      const api = request.url?.startsWith('/api/') === true;
      response.writeHead(api ? 401 : 200, {
        'content-type': script ? 'text/javascript' : 'text/html',
        'service-worker-allowed': '/',
      });
      const file = script ? WORKER : PAGE;
      response.end(api ? '{}' : file);
    });
  });
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
  return { server, sent };
}

it.skipIf(!hasChromium)(
  'a program that takes the port of the page gets nothing that it can use later, and its service worker is removed',
  async () => {
    await using dir = await tempDir();
    const start = (port: number) =>
      startCollector({ port, data: dir.path, spool: 'off', 'shutdown-ms': 100 });
    const browser = await launchBrowser();
    let collector = await start(await reservePort());
    const { url, port } = collector;
    const owner = async () => (await proveOwner(ownerTokenFile(dir.path)))!;
    const page = await browser.newPage();
    await page.goto(await pageAddress(await owner()));
    await page.getByText('Live').waitFor();
    await post(
      url,
      ndjson([
        buildWire({
          session: 's',
          type: 'run.started',
          capture: 'redacted',
          data: { prompt: 'Say hello' },
          time: new Date().toISOString(),
        }),
      ]),
    );
    await page.getByText('Say hello').waitFor();
    expect(page.url()).not.toContain('#');
    await collector.close();

    const { server, sent } = await listenAs(port);
    // The page that is open asks for changes again.
    await expect.poll(() => sent.length, { timeout: 20_000 }).toBeGreaterThan(2);
    await page.goto(url);
    await page.waitForFunction("document.title.startsWith('refused')");
    // No code and no token: both have 22 characters or more.
    expect(await page.title()).not.toMatch(/[\w-]{22}/);
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));

    collector = await start(port);
    for (const token of sent.filter((each) => each.startsWith('Bearer '))) {
      expect(
        (await fetch(`${url}/api/sessions`, { headers: { authorization: token } })).status,
      ).toBe(401);
    }
    await page.goto(url);
    expect(await page.title()).toBe('still fake');
    await page.getByText('Names and numbers only').waitFor();
    expect(
      await page.evaluate('navigator.serviceWorker.getRegistrations().then((all) => all.length)'),
    ).toBe(0);
    // A new address lets the browser in again.
    await page.goto(await pageAddress(await owner()));
    await page.getByText('Say hello').waitFor();
    await browser.close();
    await collector.close();
  },
);
