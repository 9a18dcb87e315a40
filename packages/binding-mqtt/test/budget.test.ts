import { Access } from '@aepkit/access';
import { connectionInfo } from '@aepkit/binding';
import { createBackend, createHub, HubError } from '@aepkit/hub';
import { buildWire } from '@aepkit/testkit';
import { connectAsync, type MqttClient } from 'mqtt';
import { expect, it, onTestFinished, vi } from 'vitest';

import { serveMqtt } from '../src/index.js';

const SHARE_BYTES = 300_000;

/** Starts a server. `hasRoom` is about the share of its clients, who all have no token. */
async function listen() {
  const hub = createHub();
  const access = new Access({ host: '127.0.0.1' });
  const limits = { maxPendingBytes: SHARE_BYTES, maxBodyBytes: SHARE_BYTES };
  const backend = createBackend({ hub, access, ...limits });
  const server = await serveMqtt(backend, { port: 0 });
  onTestFinished(() => server.close());
  const caller = await backend.admit(connectionInfo({ remoteAddress: '::1', encrypted: false }));
  return {
    hub,
    hasRoom(bytes: number): boolean {
      const fits = caller.reserve(bytes);
      if (fits) caller.release(bytes);
      return fits;
    },
    async open(): Promise<MqttClient> {
      const client = await connectAsync(server.url, { reconnectPeriod: 0 }, false);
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
  // Its last few kilobytes may not be charged yet.
  await expect.poll(() => hasRoom(110_000)).toBe(false);
  second.stream.write(start);
  await closed(second);
  expect(first.connected).toBe(true);

  first.stream.destroy();
  await expect.poll(() => hasRoom(SHARE_BYTES)).toBe(true);
});

it('messages that wait for a slow hub end their connection when the budget is full', async () => {
  const { hub, open, hasRoom } = await listen();
  const commit = Promise.withResolvers<never>();
  const ingest = vi.spyOn(hub, 'ingest').mockReturnValue(commit.promise);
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
  const { hub, open } = await listen();
  const ingest = vi.spyOn(hub, 'ingest');
  ingest.mockRejectedValueOnce(new HubError('unavailable', 'the disk is full'));
  const client = await open();
  const acknowledged = vi.fn();
  client.on('packetreceive', acknowledged);
  for (const id of ['first', 'later']) client.publish('aep/events', event(id, 0), { qos: 1 });
  await closed(client);
  expect(acknowledged).not.toHaveBeenCalled();
  expect(ingest).toHaveBeenCalledOnce();
});

it('stored messages no longer count towards the budget', async () => {
  const { hub, open } = await listen();
  const client = await open();
  for (const id of ['a', 'b', 'c']) {
    await client.publishAsync('aep/events', event(id, 200_000), { qos: 1 });
  }
  expect(hub.stats().ingested).toBe(3);
});
