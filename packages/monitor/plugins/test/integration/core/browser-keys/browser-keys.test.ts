import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { type AddressInfo, connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';

import { proveOwner } from '@aepkit/access/internal/owner-token';
import type { TestEndpoint } from '@aepkit/endpoint/testing';
import { ownerTokenFile } from '@aepkit/history/storage/data-folder';
import { stateFile } from '@aepkit/plugin/internal/state-files';
import { reservePort, tempDir } from '@aepkit/testkit';
import { callApi as call, codeIn, createBrowser } from '@aepkit/testkit/browser-keys';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it, onTestFinished, vi } from 'vitest';

import { auditPlugin, browserKeysPlugin, pageAddress } from '../../../../src/core/index.js';
import { startHistory } from '../../../core/support.js';

const PHONE_ORIGIN = 'https://laptop.example';

function startMonitor(settings: Record<string, unknown>): Promise<TestEndpoint> {
  return startHistory(settings, [browserKeysPlugin]);
}

async function codeOf(url: string, token: string): Promise<string> {
  return codeIn(await pageAddress({ url, token }));
}

async function ownerOf(data: string): Promise<string> {
  return (await proveOwner(ownerTokenFile(data)))?.token ?? '';
}

it('a browser trades a code for a key once, signs in after a restart, and loses rights and streams when its key is removed', async () => {
  await using dir = await tempDir();
  const start = (port: number): Promise<TestEndpoint> => startMonitor({ port, data: dir.path });
  let monitor = await start(await reservePort());
  const { url, port } = monitor;
  const code = await codeOf(url, await ownerOf(dir.path));
  const browser = await createBrowser(url, code);
  expect([
    browser.status,
    (await createBrowser(url, code)).status,
    (await createBrowser(url, 'x')).status,
  ]).toEqual([201, 403, 403]);
  const first = (await browser.signIn(url)).body.token;
  expect((await call(url, 'GET', 'browser-keys', { token: first })).body.browserKeys).toMatchObject(
    [{ id: browser.id, name: 'Firefox on Linux' }],
  );
  // It could otherwise make keys that outlast its own.
  expect((await call(url, 'POST', 'browser-keys/codes', { token: first })).status).toBe(403);
  await monitor.close();

  monitor = await start(port);
  expect((await call(url, 'GET', 'browser-keys', { token: first })).status).toBe(401);
  const again = await browser.signIn(url);
  expect((await call(url, 'GET', 'browser-keys', { token: again.body.token })).status).toBe(200);
  expect((await browser.signIn(url, { nonce: again.nonce })).status).toBe(403);
  expect(await readFile(stateFile(dir.path, 'browser-keys'), 'utf8')).not.toMatch(
    new RegExp([code, first, again.body.token].join('|')),
  );
  const headers = { authorization: `Bearer ${again.body.token ?? ''}` };
  const streams = await Promise.all(
    ['stream', 'api/changes'].map((path) => fetch(`${url}/${path}`, { headers })),
  );
  expect(
    (await call(url, 'DELETE', `browser-keys/${browser.id}`, { token: await ownerOf(dir.path) }))
      .status,
  ).toBe(200);
  expect([
    (await call(url, 'GET', 'browser-keys', { token: again.body.token })).status,
    (await browser.signIn(url)).status,
  ]).toEqual([401, 403]);
  for (const stream of streams) await expect(stream.text()).rejects.toThrow();
  await monitor.close();
});

it('the key of a browser works for no monitor at another address, even if another program passes on its signature', async () => {
  await using dir = await tempDir();
  const first = await startMonitor({ port: 0, data: dir.path });
  const code = await codeOf(first.url, await ownerOf(dir.path));
  const browser = await createBrowser(first.url, code);
  await first.close();
  const second = await startMonitor({ port: 0, data: dir.path });
  for (const origin of [first.url, second.url]) {
    expect((await browser.signIn(second.url, { origin })).status).toBe(403);
  }
  await second.close();
});

it('a browser has the rights of the token that let it in, while the monitor knows that token', async () => {
  await using dir = await tempDir();
  const token = 'a-configured-token-0123456789';
  const port = await reservePort();
  const first = await startMonitor({ port, data: dir.path, token });
  const code = await codeOf(first.url, token);
  const browser = await createBrowser(first.url, code);
  const { body } = await browser.signIn(first.url);
  expect([
    (await call(first.url, 'GET', 'sessions', { token: body.token })).status,
    (await call(first.url, 'GET', 'browser-keys', { token: body.token })).status,
  ]).toEqual([200, 403]);
  await first.close();
  const second = await startMonitor({
    port,
    data: dir.path,
    token: 'another-token-with-the-same-name',
  });
  expect((await second.call('GET /api/browser-keys')).body).toEqual({ browserKeys: [] });
  expect((await browser.signIn(second.url)).body).toMatchObject({ error: 'unknown-key' });
  await second.close();
});

it.each([
  ['with its address keeps a phone', [PHONE_ORIGIN], 60_000, true],
  ['without its address keeps a phone for a moment', [], 2000, true],
  ['without its address unpairs a phone after a minute', [], 60_000, false],
])('a start on another port %s, and keeps a local browser', async (_, urls, ms, isKept) => {
  await using dir = await tempDir();
  const settings = { port: await reservePort(), data: dir.path, 'public-url': [PHONE_ORIGIN] };
  const first = await startMonitor(settings);
  const pair = async (page: string) =>
    createBrowser(first.url, await codeOf(first.url, await ownerOf(dir.path)), page);
  const [desk, phone] = [await pair(first.url), await pair(PHONE_ORIGIN)];
  expect(phone.status).toBe(201);
  await first.close();

  const port = await reservePort();
  const clock = fakeClock();
  const second = await startMonitor({ port, data: dir.path, 'public-url': urls });
  await clock.advance(ms);
  await second.close();
  await clock.advance(60_000);
  vi.useRealTimers();

  await using last = await startMonitor(settings);
  const { body } = await last.call('GET /api/browser-keys');
  const kept = isKept ? [desk, phone] : [desk];
  expect(body).toMatchObject({ browserKeys: kept.map(({ id }) => ({ id })) });
});

it('neither a stranger on the network nor a guest with many browsers can sign the owner out', async () => {
  await using dir = await tempDir();
  const token = 'a-configured-token-0123456789';
  const monitor = await startMonitor({ port: 0, data: dir.path, token });
  const { url } = monitor;
  const browser = await createBrowser(url, await codeOf(url, await ownerOf(dir.path)));
  await fetch(url, { headers: { 'service-worker': 'script', 'x-forwarded-for': '192.0.2.1' } });
  for (let count = 0; count < 100; count++) await createBrowser(url, await codeOf(url, token));
  const { body } = await browser.signIn(url);
  expect(
    (await call(url, 'GET', 'browser-keys', { token: body.token })).body.browserKeys,
  ).toHaveLength(100);
  await monitor.close();
});

it("a read-only token that asks for many codes cancels neither the owner's code nor its log entry", async () => {
  await using monitor = await startHistory({}, [auditPlugin, browserKeysPlugin]);
  const code = await codeOf(monitor.url, await ownerOf(monitor.data));
  for (let count = 0; count < 120; count++) {
    await monitor.call('POST /api/browser-keys/codes', { as: { scopes: ['observe'] } });
  }
  const { body } = await monitor.call<{ entries: { by: string }[] }>('GET /api/audit');
  expect(new Set(body.entries.map(({ by }) => by)).size).toBe(2);
  expect((await createBrowser(monitor.url, code)).status).toBe(201);
});

it('a phone that the owner lets in can read, but is not the owner, even if a proxy hides itself', async () => {
  await using dir = await tempDir();
  const origin = 'https://aep.example';
  const monitor = await startMonitor({
    port: 0,
    data: dir.path,
    token: 't'.repeat(32),
    'tls-proxy': true,
    'public-url': [origin],
  });
  const { url } = monitor;
  const phone = await createBrowser(url, await codeOf(url, await ownerOf(dir.path)), origin);
  const { token } = (await phone.signIn(url, { origin })).body;
  expect([
    (await call(url, 'GET', 'sessions', { token })).status,
    (await call(url, 'GET', 'browser-keys', { token })).status,
  ]).toEqual([200, 403]);
  await monitor.close();
});

it('a browser on another forwarded port gets the right ssh command, and its code stays valid', async () => {
  await using dir = await tempDir();
  await using monitor = await startMonitor({ port: 0, data: dir.path });
  const { url, port } = monitor;
  const code = await codeOf(url, await ownerOf(dir.path));
  const tunnel = createServer((socket) =>
    pipeline(socket, connect(port, '127.0.0.1'), socket, () => undefined),
  );
  await once(tunnel.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void tunnel.close());

  const origin = `http://127.0.0.1:${(tunnel.address() as AddressInfo).port}`;
  const response = await fetch(`${origin}/api/browser-keys`, {
    method: 'POST',
    headers: { origin, 'content-type': 'application/json' },
    body: JSON.stringify({ code, name: 'Firefox', publicKey: 'AA==' }),
  });
  expect(response.status).toBe(403);
  expect(await response.text()).toContain(`ssh -L ${port}:127.0.0.1:${port} `);
  expect((await createBrowser(url, code)).status).toBe(201);
});
