// The kit cannot check ordinary MQTT clients, or hostile ones.
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { connect as connectTcp } from 'node:net';

import { type CollectorSettings, startCollector } from '@aepkit/collector';
import type { Host } from '@aepkit/plugin';
import {
  buildSession,
  buildWire,
  reservePort,
  selfSigned,
  tempDir,
  watchLogger,
} from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { connectAsync, type IClientOptions, type MqttClient } from 'mqtt';
import { afterAll, expect, it, onTestFinished, vi } from 'vitest';

import { connect } from '../../src/client/index.js';
import plugin from '../../src/plugin.js';

const dir = await tempDir();
const { logger, messages: logged } = watchLogger();
const start = (name: string, settings: CollectorSettings = {}) =>
  startCollector(
    {
      port: 0,
      'local-read': 'metadata',
      data: dir.file(name),
      plugins: [plugin],
      'mqtt-port': 0,
      ...settings,
    },
    { logger },
  );
const collector = await start('data', { 'max-connections': 40 });
const ofPlugins = collector.stats().connections;
const discovery = await (await fetch(`${collector.url}/events`)).json();
const url = (discovery as { endpoints: { mqtt: string } }).endpoints.mqtt;
afterAll(async () => {
  await collector.close();
  await dir.remove();
});

/** Connects a plain client, which collects its messages. It waits for a free connection. */
async function open(options: IClientOptions = {}, address = url) {
  let client!: MqttClient;
  await expect
    .poll(async () => {
      client = await connectAsync(address, { reconnectPeriod: 0, ...options }, false);
    })
    .toBeUndefined();
  const messages: Record<string, unknown>[] = [];
  client.on('message', (_, payload) => messages.push(JSON.parse(payload.toString()) as never));
  onTestFinished(() => void client.end(true));
  return { client, messages };
}

const event = (session: string) =>
  buildWire({ id: session, session, capture: 'full', type: 'run.started', data: { prompt: 'hi' } });

it('a plain client gets Events only through the hub, even with the id of another client', async () => {
  const reader = await open({ clientId: 'same' });
  for (const topic of ['#', '$SYS/#', 'aep/events', 'aep/stream/#', 'aep/stream/fliter=%7B%7D']) {
    await expect(reader.client.subscribeAsync(topic)).rejects.toThrow();
  }
  await reader.client.subscribeAsync('aep/stream/filter={"session":"plain"}');

  const writer = await open({ clientId: 'same' });
  await writer.client.publishAsync('aep/events', event('plain').json, { qos: 2, retain: true });
  // A caller without a token reads no text.
  await expect.poll(() => reader.messages).toMatchObject([{ id: 'plain', capture: 'metadata' }]);
});

it('an UNSUBSCRIBE takes effect even if it arrives together with its SUBSCRIBE', async () => {
  const { client, messages } = await open();
  const topic = (session: string) => `aep/stream/filter={"session":"${session}"}`;
  await Promise.all([
    client.subscribeAsync(topic('old')),
    client.unsubscribeAsync(topic('old')),
    client.subscribeAsync(topic('new')),
  ]);
  await client.publishAsync('aep/events', `${event('old').json}\n${event('new').json}`, { qos: 1 });
  await expect.poll(() => messages).toMatchObject([{ id: 'new' }]);
});

it('without local-read, a client without a token can send, and is told how to read', async () => {
  await using closed = await start('closed', { 'local-read': 'off' });
  const { endpoints } = (await (await fetch(`${closed.url}/events`)).json()) as {
    endpoints: { mqtt: string };
  };
  await using client = connect(endpoints.mqtt);
  await client.send(event('sent'));
  await expect(Array.fromAsync(client.subscribe())).rejects.toThrow('--local-read');
});

it('a client without a token is told that its Events have no text', async () => {
  const { client, messages } = await open();
  await client.subscribeAsync('aep/status');
  await client.subscribeAsync('aep/stream/filter={"session":"none"}');
  await expect.poll(() => messages).toEqual([{ type: 'withheld' }]);
});

it.each([
  ['invalid-event', 'aep/events', `${event('first').json}\n{"torn`],
  ['not-found', 'aep/status', event('astray').json],
  ['too-large', 'aep/events', 'x'.repeat(1_048_577)],
  ['too-large', 'aep/events', 'x'.repeat(5_000_000)],
])(
  'a message that is %s is acknowledged and dropped, so it blocks nothing',
  async (code, topic, bad) => {
    const { client, messages } = await open();
    await client.subscribeAsync('aep/status');
    const before = collector.stats().ingested;
    for (const qos of [0, 1, 2] as const) {
      await Promise.all([
        client.publishAsync(topic, bad, { qos }),
        client.publishAsync('aep/events', event('later').json, { qos: 1 }),
      ]);
    }
    expect(messages).toMatchObject(Array.from({ length: 3 }, () => ({ type: 'error', code })));
    expect(collector.stats().ingested).toBe(before + 3);
    expect(logged).toContainEqual([
      'a request was rejected',
      expect.objectContaining({ binding: 'mqtt', error: code }),
    ]);
  },
);

it('a wildcard in the topic of a message ends the connection, and is logged', async () => {
  const { client } = await open();
  client.publish('aep/#', event('wild').json);
  await new Promise<void>((resolve) => client.once('close', resolve));
  expect(JSON.stringify(logged)).toContain('invalid-topic');
});

it('a burst with QoS 2 gets through on one connection', async () => {
  const { client } = await open();
  const burst = buildSession(200, { session: 'burst' });
  const sent = burst.map(({ json }) => client.publishAsync('aep/events', json, { qos: 2 }));
  const closed = new Promise((resolve) => client.once('close', () => resolve('closed')));
  expect(await Promise.race([Promise.all(sent).then(() => 'sent'), closed])).toBe('sent');
});

it('our client replays more than fits its buffer, and ends with live: false', async () => {
  await using client = connect(url);
  await client.send(buildSession(200, { session: 'long' }));
  const replay = client.subscribe({ filter: { session: 'long' }, from: 'all', live: false });
  expect(await Array.fromAsync(replay)).toHaveLength(200);
});

it('our client names a refused port', async () => {
  await using client = connect(`mqtt://127.0.0.1:${await reservePort()}`, { maxAttempts: 1 });
  await expect(client.send(event('lost'))).rejects.toThrow('nothing is listening');
  const { value } = await client.subscribe().items().next();
  expect(value).toMatchObject({ detail: expect.stringContaining('nothing is listening') });
});

it.each<[string, IClientOptions]>([
  ['3.1', { protocolId: 'MQIsdp', protocolVersion: 3 }],
  ['3.1.1', { protocolVersion: 4 }],
])('a client of MQTT %s can publish with QoS 2', async (version, options) => {
  const before = collector.stats().ingested;
  const { client } = await open(options);
  await client.publishAsync('aep/events', event(`v${version}`).json, { qos: 2 });
  expect(collector.stats().ingested).toBe(before + 1);
});

it('a client of MQTT 5 is told that its version is not supported', async () => {
  const connecting = connectAsync(url, { reconnectPeriod: 0, protocolVersion: 5 }, false);
  await expect(connecting).rejects.toThrow(/version/i);
});

it('the last will of a client is stored as an Event', async () => {
  const before = collector.stats().ingested;
  const { client } = await open({ will: { topic: 'aep/events', payload: event('will').json } });
  client.stream.destroy();
  await expect.poll(() => collector.stats().ingested).toBe(before + 1);
});

it('a packet of 256 MiB ends its connection long before its end', async () => {
  const socket = connectTcp(Number(new URL(url).port), '127.0.0.1').on('error', () => undefined);
  await once(socket, 'connect');
  socket.write(Buffer.from([0x10, 0xff, 0xff, 0xff, 0x7f]));
  const chunk = Buffer.alloc(1_048_576);
  let megabytes = 0;
  for (; !socket.destroyed && megabytes < 100; megabytes += 1) {
    await new Promise((resolve) => socket.write(chunk, resolve));
  }
  expect(megabytes).toBeLessThan(100);
});

it('one caller cannot take all connections, and a closed one leaves nothing in the hub', async () => {
  const clients = await Promise.all(Array.from({ length: 30 }, () => open()));
  await clients[0]?.client.subscribeAsync('aep/stream');
  await expect(connectAsync(url, { reconnectPeriod: 0 }, false)).rejects.toMatchObject({ code: 3 });

  for (const { client } of clients) client.stream.destroy();
  await expect.poll(() => collector.stats().connections).toBe(ofPlugins);
  await open();
});

it('MQTT uses TLS if the endpoint has a certificate', async () => {
  const { cert, key } = selfSigned();
  await writeFile(dir.file('cert'), cert);
  await writeFile(dir.file('key'), key, { mode: 0o600 });
  const advertised: string[] = [];
  const spy = {
    name: 'spy',
    setup: (host: Host) => ({
      ready: () => void advertised.push(host.endpoints('/').mqtt ?? ''),
    }),
  };
  const secure = await start('tls', {
    'tls-cert': dir.file('cert'),
    'tls-key': dir.file('key'),
    plugins: [plugin, spy],
  });
  onTestFinished(() => secure.close());

  expect(advertised[0]).toMatch(/^mqtts:/);
  const { client } = await open({ rejectUnauthorized: false }, advertised[0]);
  await client.publishAsync('aep/events', event('tls').json, { qos: 1 });
  expect(secure.stats().ingested).toBe(1);
});

it('a reader that pauses for minutes stays connected, and then gets every Event', async () => {
  const reader = await open({ keepalive: 0 });
  await reader.client.subscribeAsync('aep/stream/filter={"session":"paused"}');
  const clock = fakeClock();
  reader.client.stream.pause();
  const events = buildSession(200, { session: 'paused', subject: 'x'.repeat(100_000) });
  const headers = { 'aep-version': '0.1', 'content-type': 'application/json' };
  for (const { json: body } of events) {
    await (await fetch(`${collector.url}/events`, { method: 'POST', headers, body })).text();
  }
  await clock.advance(300_000);
  vi.useRealTimers();
  expect(collector.stats().behind).toBe(1);
  reader.client.stream.resume();
  await expect.poll(() => reader.messages.length).toBe(events.length);
});
