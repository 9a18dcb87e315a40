import { watchLogger } from '@aepkit/testkit';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { httpPlugin } from '../src/index.js';
import { subscriptionsPlugin } from '../src/plugins/subscriptions/index.js';
import { startPlugins } from '../src/testing.js';

const UPGRADE = {
  connection: 'upgrade',
  upgrade: 'websocket',
  'sec-websocket-version': '13',
  'sec-websocket-key': 'AAAAAAAAAAAAAAAAAAAAAA==',
};
const ROUTES: [route: string, headers?: Record<string, string>][] = [
  ['POST /events'],
  ['GET /events'],
  ['GET /stream'],
  ['GET /metrics'],
  ['GET /socket', UPGRADE],
  ['GET /subscriptions', UPGRADE],
];

async function start() {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const { logger, messages } = watchLogger();
  const settings = { subscriptions: true, 'private-discovery': true };
  const endpoint = await startPlugins([httpPlugin, subscriptionsPlugin], { settings, logger });
  onTestFinished(() => endpoint.close());
  return { endpoint, messages };
}

describe.each(ROUTES)('%s', (route, headers) => {
  it('each expired token is logged once, by its name alone, and every attempt is counted', async () => {
    const { endpoint, messages } = await start();
    for (const name of ['ci', 'ci', 'nightly']) {
      const as = { name, scopes: ['emit', 'observe'], expiresAt: 1000 } as const;
      expect((await endpoint.call(route, { as, headers })).status).toBe(401);
    }

    const refusal = { binding: expect.any(String), status: 401, error: 'unauthorized' };
    expect(messages.map(([, info]) => info).filter(({ status }) => status === 401)).toEqual(
      ['ci', 'nightly'].map((caller) => ({ ...refusal, code: 'expired-token', caller })),
    );
    expect((await endpoint.call('GET /metrics')).body).toContain('{status="401"} 3\n');
  });
});

describe.each<(typeof ROUTES)[number]>([...ROUTES, ['OPTIONS /events'], ['OPTIONS /stream']])(
  '%s',
  (route, headers) => {
    it('a refused origin is logged with its remedy, once for any number of origins', async () => {
      const { endpoint, messages } = await start();
      for (const origin of ['http://localhost:5173', 'https://other.example']) {
        expect((await endpoint.call(route, { headers: { ...headers, origin } })).status).toBe(403);
      }
      expect(messages.filter(([text]) => text.includes('--allowed-origin'))).toMatchObject([
        [expect.anything(), { origin: 'http://localhost:5173' }],
      ]);
    });
  },
);

it('a refused host is logged with its remedy, and headers are shortened and made harmless', async () => {
  const { endpoint, messages } = await start();
  const headers = { host: 'aep.example', origin: `a\u009b${'b'.repeat(5000)}` };
  await endpoint.call('GET /livez', { headers });
  expect(messages).toContainEqual([
    expect.stringContaining('--public-url'),
    { code: 'host-not-allowed', host: 'aep.example', origin: `a ${'b'.repeat(198)}` },
  ]);
});
