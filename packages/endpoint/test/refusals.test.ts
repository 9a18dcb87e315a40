import type { Principal } from '@aepkit/access';
import { definePlugin } from '@aepkit/plugin';
import { buildEvent, watchLogger } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { httpError } from '../src/http-statuses.js';
import { httpPlugin } from '../src/index.js';
import { subscriptionsPlugin } from '../src/plugins/subscriptions/index.js';
import { Refusals } from '../src/refusals.js';
import { type Caller, startPlugins } from '../src/testing.js';

const UPGRADE = {
  connection: 'upgrade',
  upgrade: 'websocket',
  'sec-websocket-version': '13',
  'sec-websocket-key': 'AAAAAAAAAAAAAAAAAAAAAA==',
};

const routes = definePlugin({
  name: 'routes',
  setup(host) {
    host.route('/large', ['POST'], 'emit', () => new Response('', { status: 413 }));
    host.route('/fine', ['GET'], 'observe', () => new Response(''));
    host.route('/absent', ['GET'], 'observe', () => {
      throw httpError('unknown-consumer', 'there is none');
    });
  },
});

async function start() {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const { logger, messages } = watchLogger();
  const endpoint = await startPlugins([httpPlugin, subscriptionsPlugin, routes], {
    settings: { subscriptions: true },
    logger,
  });
  onTestFinished(() => endpoint.close());
  return {
    endpoint,
    logged: () =>
      messages.flatMap(([, { status, caller }]) => (status ? `${status} ${caller}` : [])),
    counted: async () =>
      (await endpoint.call<string>('GET /metrics')).body.match(
        /(?<=^aep_token_refusals_total).*/gm,
      ),
  };
}

it.each<[string, Record<string, string>?]>([
  ['POST /events'],
  ['GET /stream'],
  ['GET /fine'],
  ['GET /socket', UPGRADE],
  ['GET /subscriptions', UPGRADE],
])("%s names each throttled token once, and one doesn't hide another", async (route, headers) => {
  const { endpoint, logged, counted } = await start();
  for (const name of ['noisy', 'quiet']) {
    const as: Caller = { name, scopes: ['emit', 'observe'], rate: 1 };
    for (let count = 0; count < 10; count += 1) await endpoint.call('GET /fine', { as });
    await endpoint.call(route, { as, headers });
    if (name === 'noisy') await endpoint.call(route, { as, headers });
  }
  expect(logged()).toEqual(['429 noisy', '429 quiet']);
  expect(await counted()).toEqual([
    '{token="noisy",status="429"} 2',
    '{token="quiet",status="429"} 1',
  ]);
});

it.each<[string, number, Record<string, string>?]>([
  ['GET /stream', 403],
  ['GET /metrics', 403],
  ['POST /large', 413],
  ['GET /subscriptions', 403, UPGRADE],
])('%s names each token that gets %i', async (route, status, headers) => {
  const { endpoint, logged, counted } = await start();
  for (const name of ['a', 'b']) {
    await endpoint.call(route, { as: { name, scopes: ['emit'] }, headers });
  }
  expect(logged()).toEqual([`${status} a`, `${status} b`]);
  expect(await counted()).toEqual(['a', 'b'].map((n) => `{token="${n}",status="${status}"} 1`));
});

it('a WebSocket that has to wait for its rate limit is named', async () => {
  const { endpoint, logged, counted } = await start();
  const headers = await endpoint.authorize({ name: 'ws', scopes: ['emit'], rate: 1 });
  const request = {
    header: (name: string) => ({ host: new URL(endpoint.url).host, ...headers })[name],
    remoteAddress: '127.0.0.1',
    encrypted: false,
  };
  const principal = endpoint.host.access.admit(request, 'emit');
  const send = (length: number) =>
    endpoint.host.hub.ingest(
      Array.from({ length }, (_, seq) => buildEvent({ id: `e${seq}`, seq })),
      { principal, via: 'connection', connection: { id: 'c', principal } } as never,
    );
  await send(20);
  await expect(send(1)).rejects.toMatchObject({ code: 'overloaded' });
  expect([logged(), await counted()]).toEqual([['429 ws'], ['{token="ws",status="429"} 1']]);
});

it("a stranger gets no series, and a route's ordinary error no warning", async () => {
  const { endpoint, logged, counted } = await start();
  await endpoint.call('GET /absent', { as: { name: 'a', scopes: ['observe'] } });
  expect(logged()).toEqual([]);
  for (const route of ['POST /events', 'GET /fine', 'GET /socket']) {
    const headers = {
      authorization: `Bearer ${'x'.repeat(40)}`,
      ...(route.endsWith('t') && UPGRADE),
    };
    expect((await endpoint.call(route, { as: 'anonymous', headers })).status).toBe(401);
  }
  expect(await counted()).toEqual(['{token="a",status="404"} 1']);
});

it.each([
  { ownSessions: true },
  { only: { session: ['s'] } },
  { only: { agent: ['x'] } },
  { only: { sessionPrefixes: ['c'] } },
])("a token that's limited to %j can't read who was refused", async (limit) => {
  const { endpoint } = await start();
  const as = { name: 'a', scopes: ['observe', 'metrics'], ...limit } as Caller;
  expect((await endpoint.call('GET /metrics', { as })).status).toBe(403);
});

it('the series are bounded, and a rotated token keeps its own', () => {
  const refusals = new Refusals(watchLogger().logger);
  const refuse = (name: string, id: number) => {
    const principal = { name, tokenId: `${name}#${id}` } as Principal;
    refusals.add('mqtt', { status: 429, error: 'rate-limited', detail: '' }, principal);
  };
  for (let index = 0; index < 3000; index += 1) {
    refuse('rotated', index);
    refuse(`t${index}`, 0);
  }
  const series = [...refusals.list()];
  expect(series).toHaveLength(2000);
  expect(series).toContainEqual({ labels: { token: 'rotated', status: 429 }, count: 3000 });
});
