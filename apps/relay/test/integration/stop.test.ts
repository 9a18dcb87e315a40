import { once } from 'node:events';

import type { Endpoint } from '@aepkit/endpoint';
import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { type RelaySettings, startRelay } from '../../src/relay.js';
import { seqs, stream } from '../support.js';

/** Stops the relay, and sends an Event that crosses its `closing` frame. */
async function sendAfterGoodbye(relay: Endpoint, role: string): Promise<void> {
  const socket = new WebSocket(`${relay.url}/socket`);
  await once(socket, 'open');
  const identity = { agent: 'a1' };
  socket.send(JSON.stringify({ type: 'hello', versions: ['0.1'], role, identity }));
  await once(socket, 'message');
  const { json } = buildWire({ seq: 0, capture: 'full' });
  socket.addEventListener('message', () => socket.send(json));
  await relay.close();
}

async function expectStored(settings: RelaySettings): Promise<void> {
  const relay = await startRelay(settings);
  onTestFinished(() => relay.close());
  const replay = await fetch(`${relay.url}/stream?from=all&live=0`);
  expect(await replay.text()).toContain('"seq":0');
}

it("an Event that crosses a relay's goodbye is stored, and its consumers still get it", async () => {
  await using dir = await tempDir();
  const settings = { port: 0, store: dir.file('events') };
  const relay = await startRelay(settings);
  const consumer = await stream(relay.url);
  await sendAfterGoodbye(relay, 'emitter');
  expect(seqs(await consumer.until((lines) => lines.length > 0))).toContain(0);
  await expectStored(settings);
});

it('a relay redacts and stores the last Events of a peer that also consumes', async () => {
  await using dir = await tempDir();
  const settings = { port: 0, store: dir.file('events'), 'redact-at': 'ingest' } as const;
  const relay = await startRelay(settings);
  await sendAfterGoodbye(relay, 'both');
  await expectStored(settings);
});
