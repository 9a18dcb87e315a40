// The push service is a stand-in, which decrypts and verifies what it gets.
import { redactPlugin } from '@aepkit/endpoint/plugins';
import { type Caller, startPlugins, type TestEndpoint } from '@aepkit/endpoint/testing';
import { historyStore } from '@aepkit/history/storage';
import { buildWire, type TempDir, tempDir } from '@aepkit/testkit';
import { openPairingLink } from '@aepkit/testkit/browser-keys';
import { type PushService, startPushService } from '@aepkit/testkit/phone';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';

import { apiPlugin, browserKeysPlugin, historyApiPlugin } from '../../../src/core/index.js';
import { notifyPlugin } from '../../../src/notify/index.js';
import webPushPlugin from '../../../src/web-push/index.js';

const ORIGIN = 'https://laptop.example';

let data: TempDir;
let service: PushService;
let endpoint: TestEndpoint;

async function start(): Promise<void> {
  const plugins = [
    apiPlugin,
    browserKeysPlugin,
    historyApiPlugin,
    redactPlugin,
    notifyPlugin,
    webPushPlugin,
  ];
  const settings = {
    data: data.path,
    'public-url': [ORIGIN],
    'push-services': [service.origin],
    'notify-delay-ms': 0,
  };
  endpoint = await startPlugins(plugins, { store: historyStore, settings });
}

beforeEach(async () => {
  data = await tempDir();
  service = await startPushService();
  await start();
});

afterEach(async () => {
  await endpoint.close();
  service[Symbol.dispose]();
  await data.remove();
});

async function pairPhone(as?: Caller) {
  const route = 'POST /api/browser-keys/phone-codes';
  const link = (await endpoint.call<{ address: string }>(route, { as })).body.address;
  const phone = await openPairingLink(endpoint.url, link, ORIGIN);
  const headers = { ...phone.headers, 'x-forwarded-for': '100.64.0.2' };
  return {
    ...phone,
    send: async (method: string, body?: object) =>
      (await endpoint.call<Record<string, string>>(`${method} /api/push`, { headers, body })).body,
  };
}

async function sendTest(): Promise<unknown> {
  const route = 'POST /api/notifications/test?channel=push';
  return (await endpoint.call<{ results: unknown }>(route)).body.results;
}

it('a phone gets encrypted notifications, also after a restart, until its key is removed', async () => {
  const phone = await pairPhone();
  const { publicKey } = await phone.send('GET');
  await phone.send('PUT', service.subscription);
  const question = buildWire({
    type: 'attention.requested',
    capture: 'redacted',
    data: { kind: 'input', prompt: 'Which password?' },
    time: new Date().toISOString(),
  });
  await endpoint.emit([question.event]);

  const push = await vi.waitUntil(() => service.pushes[1], 30_000);
  expect(push).toMatchObject({ sender: publicKey, headers: { urgency: 'high' } });
  expect(push.text).toContain(`${ORIGIN}/s/`);
  expect(push.text).not.toContain('password');

  await endpoint.close();
  await start();
  expect(await sendTest()).toMatchObject([{ device: 'Firefox on Linux', error: null }]);
  expect(service.pushes.at(-1)?.sender).toBe(publicKey);
  await endpoint.call(`DELETE /api/browser-keys/${phone.id}`);
  expect(await sendTest()).toEqual([]);
});

it('unsubscribing one phone leaves the other subscribed', async () => {
  const [first, second] = [await pairPhone(), await pairPhone()];
  const { subscription } = service;
  await first.send('PUT', subscription);
  await second.send('PUT', { ...subscription, endpoint: `${subscription.endpoint}2` });
  await first.send('DELETE');
  expect((await endpoint.call('GET /api/push/browsers')).body).toEqual({ ids: [second.id] });
});

it('a subscription that its service no longer knows is removed', async () => {
  await (await pairPhone()).send('PUT', service.subscription);
  service.status = 410;
  expect(await sendTest()).toMatchObject([{ error: expect.stringContaining('410') as string }]);
  expect(await sendTest()).toEqual([]);
});

it("a phone can't make the monitor post to another host, or store keys that don't work", async () => {
  const phone = await pairPhone();
  using inner = await startPushService();
  const broken = { ...service.subscription, keys: { p256dh: 'a', auth: 'b' } };
  for (const body of [inner.subscription, broken]) {
    expect(await phone.send('PUT', body)).toMatchObject({ error: 'push-failed' });
  }
  expect([inner.pushes, await sendTest()]).toEqual([[], []]);
});

it("a phone behind a proxy that hides itself can't subscribe", async () => {
  const { headers } = await pairPhone();
  expect((await endpoint.call('GET /api/push', { headers })).status).toBe(403);
});

it("a guest's phone gets no notifications, because they cover everyone's sessions", async () => {
  const phone = await pairPhone({ scopes: ['observe', 'control'] });
  expect(await phone.send('PUT', service.subscription)).toMatchObject({ error: 'no-push' });
});
