import { createServer, type IncomingMessage, type Server } from 'node:http';

import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { expect } from 'vitest';

import { it } from '../browser/support/fixtures.js';
import { TestMonitor } from '../browser/support/monitor.js';
import { link } from '../browser/support/page.js';

skipUnless(hasChromium, NO_CHROMIUM);

/**
 * The page of the other program. It looks for secrets, and leaves a service worker that answers in
 * place of the monitor.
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

/** Listens on the port of a monitor that is not running, and records the requests of browsers. */
async function listenAs(port: number, sent: string[]): Promise<Server> {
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
  return server;
}

it('the page says that an address was used before, and shows names and numbers only', async ({
  monitor,
  page,
}) => {
  await monitor.send('first', 'run.started', { prompt: 'Say hello' });
  await page.goto(`${monitor.url}/#code=used`);
  await page.getByText('This link has expired or was already used').waitFor();
  await link(page.getByRole('listitem'), /first|Session/).waitFor();
  expect(await page.getByText('Say hello').count()).toBe(0);
});

it('pairing again keeps one key, and removing it locks every tab', async ({
  monitor,
  page,
  open,
}) => {
  await monitor.send('first', 'run.started', { prompt: 'Say hello' });
  const tabs = [page, await page.context().newPage()];
  await open('/sessions');
  await page.getByText('Say hello').waitFor();
  await tabs[1]?.goto(`${monitor.url}/sessions${new URL(await monitor.signInAddress()).hash}`);
  await tabs[1]?.getByText('Say hello').waitFor();

  const { browserKeys } = await monitor.api.call('GET /api/browser-keys');
  expect(browserKeys).toHaveLength(1);
  await monitor.api.call('DELETE /api/browser-keys/{id}', { id: browserKeys[0]!.id });
  for (const tab of tabs) await tab.getByText('Say hello').waitFor({ state: 'detached' });
});

it.for([{ 'local-read': 'off' }, { 'public-url': ['https://laptop.example'] }] as const)(
  'with %j, a browser without a key is asked to pair, and told why its link failed',
  async (settings, { home, page }) => {
    await using monitor = await TestMonitor.start(home, settings);
    await page.goto(`${monitor.url}/#code=used`);
    await page.getByRole('heading', { name: 'Pair this browser' }).waitFor();
    expect(await page.getByRole('alert').textContent()).toContain('already used');
  },
);

it('a program that takes the port of the page gets nothing that it can use later, and its service worker is removed', async ({
  monitor,
  page,
}) => {
  const { url, port } = monitor;
  await monitor.send('first', 'run.started', { prompt: 'Say hello' });
  await page.goto(await monitor.signInAddress());
  await page.getByText('Say hello').waitFor();
  expect(page.url()).not.toContain('#');

  const sent: string[] = [];
  await monitor.restart(async () => {
    await using impostor = await listenAs(port, sent);
    // The page that is open asks for changes again.
    await expect.poll(() => sent.length).toBeGreaterThan(2);
    await page.goto(url);
    await page.waitForFunction("document.title.startsWith('refused')");
    // No code and no token: both have 22 characters or more.
    expect(await page.title()).not.toMatch(/[\w-]{22}/);
    impostor.closeAllConnections();
  });

  for (const token of sent.filter((each) => each.startsWith('Bearer '))) {
    expect((await fetch(`${url}/api/sessions`, { headers: { authorization: token } })).status).toBe(
      401,
    );
  }
  await page.goto(url);
  expect(await page.title()).toBe('still fake');
  await page.getByText('This browser is view-only').waitFor();
  expect(
    await page.evaluate('navigator.serviceWorker.getRegistrations().then((all) => all.length)'),
  ).toBe(0);
  // A new address lets the browser in again.
  await page.goto(await monitor.signInAddress());
  await page.getByText('Say hello').waitFor();
});
