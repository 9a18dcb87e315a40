// The byte budget of the plugin is too large to fill in a test, so these serve their own sockets.
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';

import type { Principal } from '@aepkit/access';
import { FairBudget } from '@aepkit/access/fair-budget';
import { startCollector } from '@aepkit/collector';
import { HubError } from '@aepkit/hub';
import { definePlugin } from '@aepkit/plugin';
import { buildWire, tempDir } from '@aepkit/testkit';
import { connectAsync, type MqttClient } from 'mqtt';
import { afterAll, expect, it, onTestFinished, vi } from 'vitest';

import { type ServerContext, serveSocket } from '../src/connection.js';

const SHARE_BYTES = 300_000;

let parts!: Pick<ServerContext, 'host' | 'values'>;
const spy = definePlugin({
  name: 'spy',
  setup(host, values) {
    parts = { host, values };
  },
});
const dir = await tempDir();
const collector = await startCollector({ port: 0, data: dir.path, plugins: [spy] });
afterAll(async () => {
  await collector.close();
  await dir.remove();
});

/** Starts a server. `hasRoom` is about the share of its clients, who all have no token. */
async function listen() {
  const callers = new FairBudget(10);
  const admit = vi.spyOn(callers, 'take');
  const pendingBytes = new FairBudget(SHARE_BYTES, { minShare: SHARE_BYTES });
  const server = createServer((socket) => {
    socket.on('error', () => socket.destroy());
    void serveSocket(socket, { ...parts, callers, pendingBytes });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const url = `mqtt://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const caller = (): Principal => admit.mock.calls[0]![0];
  return {
    hasRoom: (bytes: number) => pendingBytes.hasRoom(caller(), bytes),
    async open(): Promise<MqttClient> {
      const client = await connectAsync(url, { reconnectPeriod: 0 }, false);
      onTestFinished(() => void client.end(true));
      return client.on('error', () => undefined);
    },
  };
}

const closed = (client: MqttClient) =>
  new Promise<void>((resolve) => client.once('close', resolve));
const event = (id: string, chars: number) =>
  buildWire({ id, session: id }).json + ' '.repeat(chars);

it('unfinished packets of one caller share a budget, and a closed connection frees its part', async () => {
  const { open, hasRoom } = await listen();
  const [first, second] = [await open(), await open()];
  // The start of a PUBLISH of 512 KiB.
  const start = Buffer.concat([Buffer.from([0x30, 0x80, 0x80, 0x20]), Buffer.alloc(200_000)]);
  first.stream.write(start);
  await expect.poll(() => hasRoom(100_000)).toBe(false);
  second.stream.write(start);
  await closed(second);
  expect(first.connected).toBe(true);

  first.stream.destroy();
  await expect.poll(() => hasRoom(SHARE_BYTES)).toBe(true);
});

it('messages that wait for a slow hub end their connection when the budget is full', async () => {
  const { open, hasRoom } = await listen();
  const commit = Promise.withResolvers<never>();
  const ingest = vi.spyOn(parts.host.hub, 'ingest').mockReturnValue(commit.promise);
  onTestFinished(() => ingest.mockRestore());
  const client = await open();
  client.publish('aep/events', event('first', 280_000));
  await expect.poll(() => ingest).toHaveBeenCalled();
  // Their payloads alone would fit.
  for (let count = 0; count < 20; count += 1) client.publish('aep/events', '');
  await closed(client);

  commit.reject(new HubError('unavailable', 'the disk is full'));
  await expect.poll(() => hasRoom(SHARE_BYTES)).toBe(true);
  expect(ingest).toHaveBeenCalledOnce();
});

it('a message that may succeed later gets no PUBACK, and later ones do not overtake it', async () => {
  const ingest = vi.spyOn(parts.host.hub, 'ingest');
  ingest.mockRejectedValueOnce(new HubError('unavailable', 'the disk is full'));
  onTestFinished(() => ingest.mockRestore());
  const client = await (await listen()).open();
  const acknowledged = vi.fn();
  client.on('packetreceive', acknowledged);
  for (const id of ['first', 'later']) client.publish('aep/events', event(id, 0), { qos: 1 });
  await closed(client);
  expect(acknowledged).not.toHaveBeenCalled();
  expect(ingest).toHaveBeenCalledOnce();
});

it('stored messages no longer count towards the budget', async () => {
  const client = await (await listen()).open();
  const before = collector.stats().ingested;
  for (const id of ['a', 'b', 'c']) {
    await client.publishAsync('aep/events', event(id, 200_000), { qos: 1 });
  }
  expect(collector.stats().ingested).toBe(before + 3);
});
