import { once } from 'node:events';

import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { startRelay } from '../../src/index.js';
import { seqs, stream } from '../support.js';

it("an Event that crosses a relay's goodbye is stored, and its consumers still get it", async () => {
  await using dir = await tempDir();
  const settings = { port: 0, store: dir.file('events') };
  const relay = await startRelay(settings);
  const consumer = await stream(relay.url);
  const socket = new WebSocket(`${relay.url}/socket`);
  await once(socket, 'open');
  socket.send('{"type":"hello","versions":["0.1"],"role":"emitter","identity":{"agent":"a1"}}');
  await once(socket, 'message');
  // The next message is `closing`.
  socket.addEventListener('message', () => socket.send(buildWire({ seq: 0 }).json));
  await relay.close();
  expect(seqs(await consumer.until((lines) => lines.length > 0))).toContain(0);

  const restarted = await startRelay(settings);
  const replay = await stream(restarted.url, { from: 'all' });
  await restarted.close();
  expect(seqs(await replay.until((lines) => lines.length > 0))).toContain(0);
});
