// Tailscale itself is a stand-in here: it needs an account and a network.
import { readFile, writeFile } from 'node:fs/promises';

import { startPlugins } from '@aepkit/endpoint/testing';
import { historyStore } from '@aepkit/history/storage';
import type { Plugin } from '@aepkit/plugin';
import { tempDir } from '@aepkit/testkit';
import { openPairingLink } from '@aepkit/testkit/browser-keys';
import { fakeTailscale, TAILNET_HOST } from '@aepkit/testkit/phone';
import { needs, stubHome } from '@aepkit/testkit/system';
import { expect, it, onTestFinished, vi } from 'vitest';

import { apiPlugin, browserKeysPlugin } from '../../../src/core/index.js';
import tailscalePlugin from '../../../src/tailscale/index.js';

const ORIGIN = `https://${TAILNET_HOST}`;

async function start(more: readonly Plugin[] = []) {
  // On macOS, the real app would be found.
  needs('the programs of Linux');
  const home = await tempDir();
  onTestFinished(() => home.remove());
  const config = home.file('config.toml');
  await writeFile(config, '', { mode: 0o600 });
  const tailscale = fakeTailscale(home.file('bin'));
  stubHome(home.path);
  vi.stubEnv('PATH', home.file('bin'));
  onTestFinished(() => void vi.unstubAllEnvs());

  const options = { store: historyStore, sources: { config } };
  const endpoint = await startPlugins([apiPlugin, tailscalePlugin, ...more], options);
  onTestFinished(() => endpoint.close());
  return {
    endpoint,
    tailscale,
    send: async (method: string) => (await endpoint.call(`${method} /api/tailscale`)).body,
    readConfig: () => readFile(config, 'utf8'),
  };
}

it('serves on a port that is neither in use nor a funnel, and takes that back', async () => {
  const { endpoint, tailscale, send, readConfig } = await start();
  tailscale.set('serve.json', {
    TCP: { 443: {} },
    AllowFunnel: { [`${TAILNET_HOST}:8443`]: true },
  });

  expect(await send('PUT')).toMatchObject({ url: `${ORIGIN}:10000` });
  expect(await send('PUT')).toMatchObject({ url: `${ORIGIN}:10000` });
  expect(tailscale.findTarget(10_000)).toBe(endpoint.url);
  expect(await readConfig()).toContain(`public-url = [ "${ORIGIN}:10000" ]`);

  await send('DELETE');
  expect(tailscale.findTarget(10_000)).toBeUndefined();
  expect(await readConfig()).not.toContain('public-url');
});

it('repairing a tunnel keeps its phones, and closing it unpairs them', async () => {
  const { endpoint, tailscale, send } = await start([browserKeysPlugin]);
  const list = async () => (await endpoint.call('GET /api/browser-keys')).body;
  await send('PUT');
  const { body } = await endpoint.call<{ address: string }>('POST /api/browser-keys/phone-codes');
  const { id } = await openPairingLink(endpoint.url, body.address, ORIGIN);
  tailscale.set('serve.json', {});
  await send('PUT');
  expect(await list()).toMatchObject({ browserKeys: [{ id }] });

  await send('DELETE');
  await send('PUT');
  expect(await list()).toEqual({ browserKeys: [] });
});

it('a repair that fails keeps the address', async () => {
  const { tailscale, send, readConfig } = await start();
  tailscale.set('serve.json', { TCP: { 443: {} } });
  await send('PUT');
  tailscale.set('serve.json', {});
  tailscale.set('denied', {});
  expect(await send('PUT')).toHaveProperty('error');
  expect(await readConfig()).toContain(`${ORIGIN}:8443`);
});

it('leaves its address alone if that leads to another program by now', async () => {
  const { tailscale, send } = await start();
  await send('PUT');
  tailscale.set('serve.json', {
    Web: { [`${TAILNET_HOST}:443`]: { Handlers: { '/': { Proxy: 'mine' } } } },
  });
  await send('DELETE');
  expect(tailscale.findTarget()).toBe('mine');
});

it.each([
  ['status.json', { BackendState: 'Stopped' }, 'tailscale up'],
  ['status.json', { BackendState: 'Running', CertDomains: null }, 'HTTPS certificates'],
  ['denied', {}, '--operator'],
] as const)(
  'names the remedy and changes nothing if Tailscale has %s %j',
  async (name, content, remedy) => {
    const { tailscale, send, readConfig } = await start();
    tailscale.set(name, content);
    expect(await send('PUT')).toMatchObject({ detail: expect.stringContaining(remedy) as string });
    expect(await readConfig()).not.toContain('public-url');
    expect(await send('GET')).toEqual({ installed: true, url: null });
  },
);

it.each(['PUT', 'DELETE'])('refuses %s from anyone but the owner', async (method) => {
  const { endpoint, tailscale } = await start();
  for (const as of ['anonymous', 'owner-file', { scopes: ['observe', 'control'] }] as const) {
    expect((await endpoint.call(`${method} /api/tailscale`, { as })).status).toBe(403);
  }
  expect(tailscale.findTarget()).toBeUndefined();
});
