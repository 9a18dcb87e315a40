import { once } from 'node:events';
import { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { buffer } from 'node:stream/consumers';

import { Access } from '@aepkit/access';
import { connectionInfo } from '@aepkit/binding';
import type { WireEvent } from '@aepkit/envelope';
import { createBackend, createHub } from '@aepkit/hub';
import { buildSession, buildWire, selfSigned } from '@aepkit/testkit';
import { connectAsync } from 'mqtt';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { type MqttOptions, serveMqtt } from '../src/index.js';
import * as packetStreams from '../src/packet-stream.js';

/** Together they take several reads, so most are still in a buffer when the sender leaves. */
const EVENTS = buildSession(500);
const IDS = EVENTS.map(({ event }) => event.id);
const WILL = buildWire({ id: 'will', session: 'other' });
const DISCONNECT = Buffer.from([0xe0, 0]);

/** A PUBLISH with QoS 0, of 128 to 16,383 bytes. */
function toPacket({ json }: WireEvent): Buffer {
  const body = Buffer.from(`\0\naep/events${json}`);
  return Buffer.concat([Buffer.from([0x30, 0x80 | (body.length % 128), body.length >> 7]), body]);
}

/** Sends the Events to a hub that stores nothing until `stored` is called. */
async function sendBurst(options: MqttOptions, ...lastPackets: Buffer[]) {
  const hub = createHub();
  const ids: string[] = [];
  const commit = Promise.withResolvers<undefined>();
  const ingest = hub.ingest.bind(hub);
  vi.spyOn(hub, 'ingest').mockImplementation(async (events, from) => {
    await commit.promise;
    ids.push(...(events as WireEvent[]).map(({ event }) => event.id));
    return ingest(events, from);
  });
  const access = new Access({ host: '127.0.0.1' });
  const backend = createBackend({
    hub,
    access,
    maxPendingBytes: 4_000_000,
    maxBodyBytes: 4_000_000,
  });
  const server = await serveMqtt(backend, { ...options, port: 0 });
  onTestFinished(() => server.close());

  const opened = vi.spyOn(packetStreams, 'packetStream');
  const will = { topic: 'aep/events', payload: WILL.json };
  const client = await connectAsync(
    server.url,
    { reconnectPeriod: 0, rejectUnauthorized: false, will },
    false,
  );
  onTestFinished(() => void client.end(true));
  client.on('error', () => undefined);
  const [accepted] = opened.mock.lastCall!;
  const packets = opened.mock.results.at(-1)!.value as Duplex;

  const burst = Buffer.concat([...EVENTS.map(toPacket), ...lastPackets]);
  const bytes = accepted.bytesRead + burst.length;
  client.stream.write(burst);
  await expect.poll(() => accepted.bytesRead).toBe(bytes);
  return {
    sender: client.stream,
    accepted,
    /** Resolves with what's stored once the connection is closed, and nothing is pending. */
    async stored(): Promise<string[]> {
      await once(accepted, 'close').catch(() => undefined);
      commit.resolve(undefined);
      await expect.poll(() => packets.destroyed).toBe(true);
      const caller = await backend.admit(
        connectionInfo({ remoteAddress: '::1', encrypted: false }),
      );
      await expect.poll(() => caller.reserve(backend.limits.maxPendingBytes)).toBe(true);
      return ids;
    },
  };
}

describe.each([
  ['TCP', {}],
  ['TLS', { tls: { host: '127.0.0.1', ...selfSigned() } }],
])('a sender over %s', (_, options) => {
  it('loses no Events when it says goodbye, and its last will is dropped', async () => {
    const { sender, stored } = await sendBurst(options, DISCONNECT);
    sender.end();
    expect(await stored()).toEqual(IDS);
  });

  it('loses no Events if the connection is reset after its goodbye', async () => {
    const { accepted, stored } = await sendBurst(options, DISCONNECT);
    accepted.destroy(new Error('ECONNRESET'));
    expect(await stored()).toEqual(IDS);
  });

  it('has its last will stored after its Events if it leaves without a goodbye', async () => {
    const { sender, stored } = await sendBurst(options);
    sender.end();
    expect(await stored()).toEqual([...IDS, 'will']);
  });
});

it('the broker reads what a reset socket had buffered, even if it was far behind', async () => {
  const socket = new Socket();
  const packets = packetStreams.packetStream(socket, Infinity);
  const sent = buildSession(2000).map(toPacket);
  for (const packet of sent) socket.push(packet);
  await once(socket, 'pause');
  socket.destroy(new Error('ECONNRESET'));
  await once(socket, 'error');
  expect((await buffer(packets.iterator())).equals(Buffer.concat(sent))).toBe(true);
});
