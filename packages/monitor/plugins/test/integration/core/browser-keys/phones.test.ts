import { generateKeyPairSync } from 'node:crypto';
import { writeFile } from 'node:fs/promises';

import { startPlugins } from '@aepkit/endpoint/testing';
import { historyStore } from '@aepkit/history/storage';
import { tempDir } from '@aepkit/testkit';
import { callApi, codeIn, createBrowser, openPairingLink } from '@aepkit/testkit/browser-keys';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it, onTestFinished, vi } from 'vitest';

import {
  apiPlugin,
  browserKeysPlugin,
  createPagePlugin,
  historyApiPlugin,
  settingsPlugin,
} from '../../../../src/core/index.js';

const ORIGIN = 'https://laptop.example';
const THROUGH_TUNNEL = { 'x-forwarded-for': '100.64.0.2' };

type Headers = Readonly<Record<string, string>>;

/** Starts a monitor with a public address, and pairs a phone. */
async function start() {
  const page = await tempDir();
  onTestFinished(() => page.remove());
  await writeFile(page.file('service-worker.js'), 'registration.showNotification()');
  const endpoint = await startPlugins(
    [apiPlugin, settingsPlugin, browserKeysPlugin, historyApiPlugin, createPagePlugin(page.path)],
    { store: historyStore, settings: { 'public-url': [ORIGIN], 'local-read': 'metadata' } },
  );
  onTestFinished(() => endpoint.close());

  async function createLink(headers?: Headers): Promise<string> {
    const route = 'POST /api/browser-keys/phone-codes';
    return (await endpoint.call<{ address: string }>(route, { headers })).body.address;
  }
  const statusOf = async (route: string, headers: Headers) =>
    (await endpoint.call(route, { as: 'anonymous', headers })).status;
  const phone = await openPairingLink(endpoint.url, await createLink(), ORIGIN);
  return {
    endpoint,
    createLink,
    statusOf,
    read: (headers: Headers) => statusOf('GET /api/sessions', headers),
    phone: phone.headers,
  };
}

it('a public address must use https', async () => {
  const { endpoint } = await start();
  await expect(endpoint.configure({ 'public-url': ['http://aep.example'] })).rejects.toThrow(
    'https',
  );
});

it("a public address shuts out callers without a key, and the owner's token from afar", async () => {
  const { endpoint, read, phone } = await start();
  const owner = await endpoint.authorize('owner');
  expect(await read({})).toBe(401);
  expect(await read({ ...owner, ...THROUGH_TUNNEL })).toBe(401);
  expect(await read({ ...phone, ...THROUGH_TUNNEL })).toBe(200);

  await endpoint.configure({ 'public-url': [] });
  expect([await read({}), await read(THROUGH_TUNNEL)]).toEqual([200, 403]);
});

it('a phone loses its rights with the address at which it was paired', async () => {
  const { endpoint, read, phone } = await start();
  await endpoint.configure({ 'public-url': ['https://other.example'] });
  expect(await read({ ...phone, ...THROUGH_TUNNEL })).toBe(401);
});

it("an address that's gone for a minute ends its keys and codes, and no other's", async () => {
  const { endpoint, createLink, read, phone } = await start();
  const forwarded = 'http://127.0.0.1:9000';
  await endpoint.configure({ 'public-url': [ORIGIN, forwarded] });
  const pair = async (origin: string) => {
    const { body } = await endpoint.call<{ path: string }>('POST /api/browser-keys/codes');
    return await openPairingLink(endpoint.url, body.path, origin);
  };
  const desk = await pair(endpoint.url);
  const laptop = await pair(forwarded);
  const link = await createLink();
  const readAll = () => Promise.all([phone, laptop.headers, desk.headers].map(read));
  expect(await readAll()).toEqual([200, 200, 200]);

  async function removeFor(ms: number): Promise<void> {
    const clock = fakeClock();
    await endpoint.configure({ 'public-url': [] });
    await clock.advance(ms);
    await endpoint.configure({ 'public-url': [ORIGIN, forwarded] });
    await clock.advance(60_000);
    vi.useRealTimers();
  }
  await removeFor(2000);
  expect(await readAll()).toEqual([200, 200, 200]);
  await removeFor(60_000);
  await expect.poll(readAll).toEqual([401, 401, 200]);
  expect((await createBrowser(endpoint.url, codeIn(link), ORIGIN)).status).toBe(403);
});

it('a browser that pairs again has one key, which is new only if its rights change', async () => {
  const { endpoint } = await start();
  const createCode = async (headers?: Headers) =>
    codeIn(
      (await endpoint.call<{ path: string }>('POST /api/browser-keys/codes', { headers })).body
        .path,
    );
  const guest = await endpoint.authorize({ scopes: ['observe'] });
  const desk = await createBrowser(endpoint.url, await createCode());
  const { token } = (await desk.signIn(endpoint.url)).body;
  const publicKey = generateKeyPairSync('ec', { namedCurve: 'P-256' })
    .publicKey.export({ type: 'spki', format: 'der' })
    .toString('base64');
  async function pairAgain(code: string, previousToken: string | undefined) {
    const body = { code, publicKey, name: 'Desk', previousToken };
    return (await callApi(endpoint.url, 'POST', 'browser-keys', { body })).body.id;
  }

  expect(await pairAgain(await createCode(), token)).toBe(desk.id);
  // Only a token proves that a key is the caller's.
  const other = await pairAgain(await createCode(guest), desk.id);
  expect((await callApi(endpoint.url, 'GET', 'browser-keys', { token })).body).toMatchObject({
    browserKeys: [{ origin: ORIGIN }, { id: desk.id }, { id: other }],
    current: desk.id,
  });

  const id = await pairAgain(await createCode(guest), token);
  expect((await endpoint.call('GET /api/browser-keys')).body).toMatchObject({
    browserKeys: [{ origin: ORIGIN }, { id: other }, { id }],
  });
});

it('a phone can neither change settings nor pair another phone, even if its proxy hides itself', async () => {
  const { statusOf, phone } = await start();
  for (const route of [
    'GET /api/settings',
    'PUT /api/settings',
    'POST /api/browser-keys/phone-codes',
  ]) {
    expect(await statusOf(route, phone), route).toBe(403);
  }
});

it('a code for a phone works only at the public address, for ten minutes, and ends with the browser that created it', async () => {
  const { endpoint, createLink } = await start();
  const { url } = endpoint;
  const { body } = await endpoint.call<{ path: string }>('POST /api/browser-keys/codes');
  const desk = await openPairingLink(url, body.path);
  const use = async (link: string, origin = ORIGIN) =>
    (await createBrowser(url, codeIn(link), origin)).status;
  expect(await use(await createLink(desk.headers))).toBe(201);
  expect(await use(await createLink(desk.headers), url)).toBe(403);

  const orphan = await createLink(desk.headers);
  await endpoint.call(`DELETE /api/browser-keys/${desk.id}`);
  expect(await use(orphan)).toBe(403);

  const late = await createLink();
  using _clock = vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 600_001);
  expect(await use(late)).toBe(403);
});

it("a new code for a phone ends the previous one, but no browser's link or other token's code", async () => {
  const { endpoint, createLink } = await start();
  const use = async (link: string, origin = ORIGIN) =>
    (await createBrowser(endpoint.url, codeIn(link), origin)).status;
  const { body } = await endpoint.call<{ path: string }>('POST /api/browser-keys/codes');
  const [previous, latest] = [await createLink(), await createLink()];
  const guest = await createLink(await endpoint.authorize({ scopes: ['observe'] }));
  expect([await use(previous), await use(latest), await use(guest)]).toEqual([403, 201, 201]);
  expect(await use(endpoint.url + body.path, endpoint.url)).toBe(201);
});

it("only a phone gets the page's service worker, and a local worker at that path counts as foreign", async () => {
  const { endpoint, read, phone } = await start();
  async function load(path: string, more: Headers): Promise<string> {
    const headers = { 'service-worker': 'script', ...more };
    return (await endpoint.call<string>(`GET ${path}`, { as: 'anonymous', headers })).body;
  }
  expect(await load('/service-worker.js', THROUGH_TUNNEL)).toContain('showNotification');
  expect(await load('/other.js', THROUGH_TUNNEL)).toContain('unregister');
  expect(await read(phone)).toBe(200);
  expect(await load('/service-worker.js', {})).toContain('unregister');
});

it('a foreign worker signs out the browsers at its own origin, and no phone', async () => {
  const { endpoint, read, phone } = await start();
  const { body } = await endpoint.call<{ path: string }>('POST /api/browser-keys/codes');
  const browser = await createBrowser(endpoint.url, codeIn(endpoint.url + body.path));
  await endpoint.call('GET /sw.js', { as: 'anonymous', headers: { 'service-worker': 'script' } });
  expect((await browser.signIn(endpoint.url)).status).toBe(403);
  expect(await read(phone)).toBe(200);
});
