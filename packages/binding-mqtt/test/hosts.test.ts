import { startCollector } from '@aepkit/collector';
import { definePlugin, type Ignored } from '@aepkit/plugin';
import { startRelay } from '@aepkit/relay';
import { createServer } from '@aepkit/server';
import { buildSession, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { connect } from '../src/client/index.js';
import { serveMqtt } from '../src/index.js';
import plugin from '../src/plugin.js';

const token = 'a-token-of-this-test';
const settings = { port: 0, token, 'max-batch': 2, plugins: [plugin], 'mqtt-port': 0 };

async function findAddress(endpoint: { url: string; close(): Promise<void> }): Promise<string> {
  onTestFinished(() => endpoint.close());
  const discovery = await (await fetch(`${endpoint.url}/events`)).json();
  return (discovery as { endpoints: { mqtt: string } }).endpoints.mqtt;
}

const HOSTS = {
  relay: async () => findAddress(await startRelay(settings)),
  async collector() {
    const dir = await tempDir();
    onTestFinished(dir.remove);
    return findAddress(await startCollector({ ...settings, data: dir.path }));
  },
  async createServer() {
    const aep = createServer({ token, maxBatchEvents: 2 });
    const server = await serveMqtt(aep.backend, { port: 0 });
    onTestFinished(() => aep.close().then(() => server.close()));
    return server.url;
  },
};

it.each(Object.entries(HOSTS))('in %s, the binding has its tokens and limits', async (_, start) => {
  const url = await start();
  const events = buildSession(4);
  await using stranger = connect(url);
  await expect(stranger.send(events)).rejects.toMatchObject({ code: 'unauthorized' });

  await using client = connect(url, { token });
  // The first request is too large, so it's split in two.
  expect(await client.send(events)).toEqual({ accepted: 4, requests: 3 });
  const replay = await Array.fromAsync(client.subscribe({ from: 'all', live: false }));
  expect(replay.map(({ id }) => id)).toEqual(events.map(({ event }) => event.id));
});

it('other plugins can list what the binding has rejected', async () => {
  let ignored: Ignored | undefined;
  const other = definePlugin({ name: 'other', setup: (host) => void (ignored = host.ignored) });
  const url = await findAddress(await startRelay({ ...settings, plugins: [plugin, other] }));
  await using client = connect(url, { token });
  await client.send(buildSession(3));
  expect(ignored?.list()).toMatchObject([
    { sender: 'default', origin: '127.0.0.1 over mqtt', reason: 'rejected: too-many-lines' },
  ]);
});
