// Compares openSocket and client.subscribe with bare ws, which only parses or serializes Events.
import { once } from 'node:events';

import { openBench } from '@aepkit/bench-kit';
import { openSocket } from '@aepkit/binding-ws/client';
import { connect } from '@aepkit/client';
import { WebSocket } from 'ws';

import { compareSenders, drain, prepareReplay, startRelay } from './lib/clients.mjs';

const bench = openBench('websocket');
const relay = await startRelay();
const url = `${relay.url.replace('http', 'ws')}/socket`;
const identity = { agent: 'claude-code' };

async function openBare(role) {
  const socket = new WebSocket(url, { perMessageDeflate: false, skipUTF8Validation: true });
  await once(socket, 'open');
  socket.send(JSON.stringify({ type: 'hello', versions: ['0.1'], role, identity }));
  await once(socket, 'message');
  return socket;
}

const readers = {
  async openSocket(filter, onEvent) {
    const socket = await openSocket(new WebSocket(url), { role: 'consumer' });
    drain(socket, (item) => item.type === 'event' && onEvent(item.event));
    await socket.subscribe({ filter, from: 'all' });
    return () => socket.close();
  },
  subscribe(filter, onEvent) {
    const client = connect(relay.url);
    drain(client.subscribe({ filter, from: 'all' }), onEvent);
    return () => client.close();
  },
  async ws(filter, onEvent) {
    const socket = await openBare('consumer');
    socket.on('message', (bytes) => onEvent(JSON.parse(bytes.toString())));
    socket.send(JSON.stringify({ type: 'subscribe', id: 's', filter, from: 'all' }));
    return () => {
      socket.close();
      return once(socket, 'close');
    };
  },
};

for (const hasText of [false, true]) {
  const measure = await prepareReplay(relay, { hasText });
  const { ws, ...ours } = await measure(readers);
  const record = (task, time) =>
    bench.compare(hasText ? `${task}, with text` : task, {
      unit: 'µs of CPU',
      ours: time,
      peers: { ws },
    });
  record('Read with `openSocket`', ours.openSocket);
  record('Read with `client.subscribe`', ours.subscribe);
}

const socket = await openSocket(new WebSocket(url), { role: 'emitter', identity });
const bare = await openBare('emitter');
await compareSenders(bench, {
  ours: (events) => socket.send(events),
  // The pong is the receipt.
  async ws(events) {
    for (const message of [...events, { type: 'ping', t: '1' }]) bare.send(JSON.stringify(message));
    const [reply] = await once(bare, 'message');
    if (!reply.includes('"pong"')) throw new Error(String(reply));
  },
});
bare.terminate();
await socket.close();
await relay.stop();
bench.done();
