import { get } from 'node:http';

import type { Principal } from '@aepkit/access';
import { connectionInfo, type RouteError } from '@aepkit/binding';
import { dataSettings } from '@aepkit/config';
import { memoryLog } from '@aepkit/hub';
import { definePlugin } from '@aepkit/plugin';
import { expect, it } from 'vitest';

import type { StateTable } from '../src/definition.js';
import { httpPlugin } from '../src/index.js';
import { subscriptionsPlugin } from '../src/plugins/index.js';
import { startPlugins, type TestEndpoint } from '../src/testing.js';

const TOKEN = 'issued-by-another-replica';
const BROWSER: Principal = { name: 'browser', scopes: new Set(['observe']), authenticated: true };

const keysPlugin = definePlugin({
  name: 'keys',
  async setup({ access, state }) {
    const schema = (value: unknown): value is string[] => Array.isArray(value);
    const keys = await state.open({ name: 'keys', shared: true, schema, ifLost: '' });
    access.addTokens((token) => (keys.value?.includes(token) === true ? BROWSER : undefined));
  },
});

function requestStatus(url: string, headers: Record<string, string> = {}): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const request = get(url, { headers }).on('error', reject);
    request.on('response', ({ statusCode }) => {
      resolve(statusCode);
      request.destroy();
    });
    request.on('upgrade', (_response, socket) => {
      resolve(200);
      socket.destroy();
    });
  });
}

const UPGRADE = {
  authorization: `Bearer ${TOKEN}`,
  connection: 'upgrade',
  upgrade: 'websocket',
  'sec-websocket-version': '13',
  'sec-websocket-key': 'AAAAAAAAAAAAAAAAAAAAAA==',
};

it.for<[string, (endpoint: TestEndpoint) => Promise<unknown>]>([
  ['a route', ({ url }) => requestStatus(`${url}/metrics`, { authorization: `Bearer ${TOKEN}` })],
  ['a stream', ({ url }) => requestStatus(`${url}/stream?access_token=${TOKEN}`)],
  ['a WebSocket', ({ url }) => requestStatus(`${url}/socket`, UPGRADE)],
  ['a subscription', ({ url }) => requestStatus(`${url}/subscriptions`, UPGRADE)],
  [
    'a binding without HTTP',
    ({ host }) =>
      host.backend
        .admit(connectionInfo({ token: TOKEN, remoteAddress: '127.0.0.1', encrypted: false }))
        .then(
          () => 200,
          (error: unknown) => (error as RouteError).status,
        ),
  ],
])('%s knows at once what another replica has issued and revoked', async ([, connect]) => {
  let json: string | undefined = '[]';
  const states: StateTable = {
    read: () =>
      json === undefined
        ? Promise.reject(new Error('the database is down'))
        : Promise.resolve([{ name: 'keys', version: json, json }]),
    write: () => Promise.resolve(false),
  };
  await using endpoint = await startPlugins([httpPlugin, subscriptionsPlugin, keysPlugin], {
    settings: { subscriptions: true },
    store: { settings: dataSettings, open: () => ({ id: 'test', events: memoryLog(), states }) },
  });

  json = JSON.stringify([TOKEN]);
  expect(await connect(endpoint)).toBe(200);
  json = undefined;
  expect(await connect(endpoint)).toBe(503);
  json = '[]';
  expect(await connect(endpoint)).toBe(401);
});
