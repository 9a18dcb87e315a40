import { connectionInfo } from '@aepkit/binding';
import { httpPlugin } from '@aepkit/endpoint';
import { startPlugins } from '@aepkit/endpoint/testing';
import { historyStore } from '@aepkit/history/storage';
import { callbackSink } from '@aepkit/hub';
import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { apiPlugin, ignoredPlugin } from '../../../src/core/index.js';

it('aep doctor says what was ignored and from whom, and warns only if something was lost', async () => {
  await using endpoint = await startPlugins([apiPlugin, ignoredPlugin]);
  const { authorization = '' } = await endpoint.authorize('owner-file');
  const monitor = { url: endpoint.url, token: authorization.slice('Bearer '.length) };
  const doctor = () => Array.fromAsync(ignoredPlugin.doctor!({} as never, { monitor }));
  expect(await doctor()).toMatchObject([{ level: 'ok' }]);

  const { ignored } = endpoint.host;
  const spans = { origin: 'shop-bot', unit: 'span', count: 2, example: 'weather.tool' };
  ignored.add({ ...spans, sender: 'laptop', reason: 'ignored: unknown', remedy: 'Name them.' });
  ignored.add({ sender: 'laptop', unit: 'request', reason: 'discarded: metrics' });
  const findings = await doctor();
  expect(findings).toHaveLength(2);
  expect(findings).toContainEqual({
    level: 'warning',
    text: expect.stringMatching(/^2 spans from shop-bot \(laptop\) ignored: unknown.*weather.tool/),
    remedy: 'Name them.',
  });
  expect(findings).toContainEqual({
    level: 'ok',
    text: expect.stringMatching(/^1 request from laptop/),
  });
});

it('an Event that reuses an id is listed, but not one that is resent', async () => {
  await using home = await tempDir();
  const settings = { data: home.path };
  await using endpoint = await startPlugins([httpPlugin], { store: historyStore, settings });
  const headers = { 'aep-version': '0.1' };
  const post = (body: string) => endpoint.call('POST /events', { as: 'owner', headers, body });
  const resent = buildWire({ id: 'same', agent: 'resender' }).json;
  await post(resent);
  await post(resent);

  // A check can be skipped while the previous one is running.
  async function reuseId() {
    await post(buildWire({ id: 'same', agent: 'reuser', seq: 1 }).json);
    return endpoint.host.ignored.list();
  }
  await expect.poll(reuseId).toMatchObject([{ origin: 'reuser', remedy: expect.any(String) }]);
});

it('connections are listed with their commands and claims, apart from those of plugins', async () => {
  await using endpoint = await startPlugins([apiPlugin, ignoredPlugin]);
  const { backend, hub } = endpoint.host;
  const sink = callbackSink(() => undefined);
  hub.connect({ sink, principal: { name: 'plugin', scopes: new Set(), authenticated: true } });
  const { authorization = '' } = await endpoint.authorize({ name: 'laptop', scopes: ['emit'] });
  const token = authorization.slice('Bearer '.length);
  const request = connectionInfo({ token, remoteAddress: '127.0.0.1', encrypted: false });
  const control = { accepts: ['control.cancel'] };
  const hello = { role: 'emitter', agent: 'bot', capabilities: { control } } as const;
  const connection = (await backend.admit(request)).connect({ ...hello, send: () => false }, sink);
  await connection.ingest([buildWire()]);

  const list = async () => (await endpoint.call('GET /api/connections')).body;
  const peer = { sender: 'laptop', origin: 'bot at 127.0.0.1', authenticated: true, claims: 1 };
  expect(await list()).toMatchObject({ total: 1, connections: [{ ...peer, ...control }] });
  connection.close();
  expect(await list()).toEqual({ total: 0, connections: [] });
});

it.each([
  ['may only emit', { scopes: ['emit' as const] }],
  ['is limited to one agent', { scopes: ['observe' as const], only: { agent: ['codex'] } }],
  ['is limited to its own sessions', { scopes: ['observe' as const], ownSessions: true }],
])('a token that %s cannot see what others have sent, or who is connected', async (_what, as) => {
  await using endpoint = await startPlugins([apiPlugin, ignoredPlugin]);
  expect((await endpoint.call('GET /api/ignored', { as })).status).toBe(403);
  expect((await endpoint.call('GET /api/connections', { as })).status).toBe(403);
});
