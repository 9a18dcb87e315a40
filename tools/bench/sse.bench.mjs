// Compares our SSE parser with eventsource-parser, and readStream with eventsource. The parsers
// turn bytes into each message's data. The clients also parse that, and only ours validates it.
import { StringDecoder } from 'node:string_decoder';

import { findPeer, openBench } from '@aepkit/bench-kit';
import { readStream } from '@aepkit/binding-sse/client';
import { sseReader } from '@aepkit/binding-sse/internal/client';

import { createTraffic, drain, measure, prepareReplay, startRelay } from './lib/clients.mjs';

const CHUNK_BYTES = 65_536;
const MAX_MESSAGE_BYTES = 4_194_304;
/** One pass would be too short to time. */
const PASSES = 5;

const { compare, done } = openBench('sse');
const { createParser } = findPeer('eventsource-parser') ?? {};
const { EventSource } = findPeer('eventsource') ?? {};

function createPeerParser(onEvent) {
  const parser = createParser({ onEvent });
  // In Node, this is faster than a TextDecoder with `stream`.
  const decoder = new StringDecoder();
  return (chunk) => parser.feed(decoder.write(chunk));
}

function toChunks(messages, { isLive }) {
  const encoder = new TextEncoder();
  if (isLive) return messages.map((message) => encoder.encode(message));
  const bytes = encoder.encode(messages.join(''));
  return Array.from({ length: Math.ceil(bytes.length / CHUNK_BYTES) }, (_, index) =>
    bytes.subarray(index * CHUNK_BYTES, (index + 1) * CHUNK_BYTES),
  );
}

for (const [task, options] of Object.entries({
  'Parse in bulk': { hasText: false },
  'Parse in bulk, with text': { hasText: true },
  'Parse one Event in each chunk': { hasText: false, isLive: true },
})) {
  const messages = createTraffic(options).lines.map((json) => {
    const { type, session, seq } = JSON.parse(json);
    return `event: ${type}\ndata: ${json}\nid: ${session}:0:${seq}\n\n`;
  });
  const chunks = toChunks(messages, options);
  const events = PASSES * messages.length;
  const toRound = (create) => {
    let count;
    const feed = create(() => void (count += 1));
    return () => {
      count = 0;
      for (let pass = 0; pass < PASSES; pass += 1) for (const chunk of chunks) feed(chunk);
      if (count !== events) throw new Error(`${task}: ${count} messages`);
    };
  };
  const { ours, ...peers } = await measure(events, {
    ours: toRound((onMessage) => sseReader(MAX_MESSAGE_BYTES, { onMessage })),
    ...(createParser && { 'eventsource-parser': toRound(createPeerParser) }),
  });
  compare(task, { unit: 'µs of CPU', ours, peers });
}

const relay = await startRelay();
const url = `${relay.url}/stream`;

function openOurs(filter, onEvent) {
  const stop = new AbortController();
  drain(readStream(url, { filter, from: 'all', signal: stop.signal }), ({ event }) =>
    onEvent(event),
  );
  return () => stop.abort();
}

function openPeer(filter, onEvent) {
  const query = new URLSearchParams({ filter: JSON.stringify(filter), from: 'all' });
  const source = new EventSource(`${url}?${query}`);
  source.addEventListener('tool.completed', ({ data }) => onEvent(JSON.parse(data)));
  return () => source.close();
}

for (const hasText of [false, true]) {
  const measureReaders = await prepareReplay(relay, { hasText });
  const { ours, ...peers } = await measureReaders({
    ours: openOurs,
    ...(EventSource && { eventsource: openPeer }),
  });
  const task = hasText ? 'Read with `readStream`, with text' : 'Read with `readStream`';
  compare(task, { unit: 'µs of CPU', ours, peers });
}
await relay.stop();
done();
