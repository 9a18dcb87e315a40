import { once } from 'node:events';

import type { Endpoint } from '@aepkit/endpoint';
import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { type CollectorSettings, startCollector } from '../src/collector.js';

/** Stops the collector, and sends an Event that crosses its `closing` frame. */
async function sendAfterGoodbye(collector: Endpoint, role: string): Promise<void> {
  const socket = new WebSocket(`${collector.url}/socket`);
  await once(socket, 'open');
  const identity = { agent: 'a1' };
  socket.send(JSON.stringify({ type: 'hello', versions: ['0.1'], role, identity }));
  await once(socket, 'message');
  const { json } = buildWire({ seq: 0, capture: 'full' });
  socket.addEventListener('message', () => socket.send(json));
  await collector.close();
}

async function expectStored(settings: CollectorSettings): Promise<void> {
  const collector = await startCollector(settings);
  onTestFinished(() => collector.close());
  const replay = await fetch(`${collector.url}/stream?from=all&live=0`);
  expect(await replay.text()).toContain('"seq":0');
}

it("an Event that crosses a collector's goodbye is stored, and its consumers still get it", async () => {
  await using dir = await tempDir();
  const settings = { port: 0, 'local-read': 'metadata', data: dir.path } as const;
  const collector = await startCollector(settings);
  const consumer = await fetch(`${collector.url}/stream`);
  await sendAfterGoodbye(collector, 'emitter');
  expect(await consumer.text()).toContain('"seq":0');
  await expectStored(settings);
});

it('a collector redacts and stores the last Events of a peer that also consumes', async () => {
  await using dir = await tempDir();
  const settings = {
    port: 0,
    'local-read': 'metadata',
    data: dir.path,
    'redact-at': 'ingest',
  } as const;
  const collector = await startCollector(settings);
  await sendAfterGoodbye(collector, 'both');
  await expectStored(settings);
});
