import mqtt from '@aepkit/binding-mqtt/plugin';
import { connect } from '@aepkit/client/http';
import { startCollector } from '@aepkit/collector';
import type { Hub } from '@aepkit/hub';
import { definePlugin } from '@aepkit/plugin';
import { reservePort, tempDir } from '@aepkit/testkit';
import { afterAll, onTestFinished, vi } from 'vitest';

import type { Refusal } from './proxy.js';

export const token = 'a-token-for-these-tests-only';
export const FAST = { minBackoffMs: 2, maxBackoffMs: 10 };
export const RATE_LIMIT = { status: 429, headers: { 'retry-after': '40' } };

/** What proxies answer while the server behind them is being replaced. */
export const DEPLOYMENTS: Record<string, Refusal> = {
  '502': { status: 502 },
  '503': { status: 503 },
  '404 for a missing route': { status: 404 },
  'a maintenance page': { status: 200 },
  'a redirect': { status: 302, headers: { location: '/maintenance' } },
};

/** Starts a collector with every binding, for the length of a test file. */
export async function startEndpoint() {
  let hub: Hub;
  const spy = definePlugin({ name: 'spy', setup: (host) => void ({ hub } = host) });
  const dir = await tempDir();
  const mqttPort = await reservePort();
  const collector = await startCollector({
    port: 0,
    token,
    data: dir.path,
    plugins: [mqtt, spy],
    'mqtt-port': mqttPort,
    weida: [dir.file('weida')],
    subscriptions: true,
    'shutdown-ms': 0,
  });
  afterAll(async () => {
    await collector.close();
    await dir.remove();
  });

  return {
    url: collector.url,
    mqtt: `mqtt://127.0.0.1:${mqttPort}`,
    weida: dir.file('weida'),
    /** Returns the stored Events of a session. */
    async read(session: string) {
      await using client = connect(collector.url, { token });
      return await Array.fromAsync(
        client.subscribe({ filter: { session }, from: 'all', live: false }),
      );
    },
    /** Reports that Events were lost on their way to the endpoint. */
    loseEvents: () => hub.missed({ name: 'link', scopes: new Set(), authenticated: true }),
    /** Lets a test make the hub fail. */
    spyOnIngest() {
      const ingest = vi.spyOn(hub, 'ingest');
      onTestFinished(() => ingest.mockRestore());
      return ingest;
    },
  };
}
