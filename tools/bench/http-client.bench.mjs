// Compares postEvents with fetch and undici, which serialize the same Events but validate nothing.
import { findPeer, openBench } from '@aepkit/bench-kit';
import { postEvents } from '@aepkit/binding-http/client';

import { compareSenders, POST_HEADERS, startRelay } from './lib/clients.mjs';

const bench = openBench('http-client');
const relay = await startRelay();
const url = `${relay.url}/events`;

const toRequest = (events) => ({
  method: 'POST',
  headers: POST_HEADERS,
  body: events.map((event) => JSON.stringify(event)).join('\n'),
});

function checkStatus(status) {
  if (status !== 202) throw new Error(`the relay answered ${status}`);
}

const senders = {
  ours: (events) => postEvents(url, events),
  async fetch(events) {
    const response = await fetch(url, toRequest(events));
    checkStatus(response.status);
    await response.json();
  },
};
// Loading undici would otherwise replace the dispatcher of Node's own `fetch`.
await senders.fetch([]).catch(() => undefined);
const undici = findPeer('undici');
const connection = undici && new undici.Client(relay.url);
if (connection !== undefined) {
  senders.undici = async (events) => {
    const response = await connection.request({ path: '/events', ...toRequest(events) });
    checkStatus(response.statusCode);
    await response.body.json();
  };
}

await compareSenders(bench, senders);
await connection?.close();
await relay.stop();
bench.done();
