// Compares weida over QUIC with HTTP/2 and NATS, both with TLS, and watches the memory of a slow
// reader. Run after a build and `npm run build:quic`:
//
//   node bench/quic.bench.mjs [--json] [--smoke] [words of a case]
import { setTimeout } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

import { openBench, size } from '@aepkit/bench-kit';
import { isAvailable } from '@aepkit/quic';

import { connect, createIdentity, serve } from '../dist/index.js';
import {
  compareLibraries,
  inFlight,
  KIB,
  pieces,
  serveIfAsked,
  SMALL,
  SUBSCRIBERS,
} from './compare.mjs';
import { LIBRARIES } from './peers/network.mjs';

const MIB = 1_048_576;
const LARGER_REQUEST = Buffer.alloc(8192);

const requests = (width) => ({
  run: (client, count) => inFlight(width, count, () => client.request(KIB)),
  targets: { 'HTTP/2': 0.8 },
});
const pushes = (width) => ({
  run: (client, count) => inFlight(width, count, () => client.push(SMALL)),
  bytes: SMALL.length,
});

const CASES = [
  {
    title: 'QUIC: request of 1 KiB, one at a time',
    count: size(500, 2),
    warmUp: 10,
    ...requests(1),
  },
  { title: 'QUIC: request of 1 KiB, 100 in flight', count: size(3000, 2), ...requests(100) },
  {
    title: 'QUIC: request of 8 KiB, 100 in flight',
    count: size(1000, 2),
    run: (client, count) => inFlight(100, count, () => client.request(LARGER_REQUEST)),
  },
  { title: 'QUIC: push of 64 bytes, one at a time', count: size(1000, 2), ...pushes(1) },
  {
    title: 'QUIC: push of 64 bytes, 100 in flight',
    count: size(6000, 2),
    ...pushes(100),
    targets: { 'HTTP/2': 1.7 },
  },
  {
    title: 'QUIC: one MiB of a large push',
    count: size(8, 1),
    bytes: MIB,
    run: (client, count) => client.upload(pieces(count * MIB)),
    without: [],
    targets: { 'bare UDP': 0.3 },
  },
  { title: 'QUIC: copy to 256, in bursts', count: size(32, 2) * SUBSCRIBERS },
  { title: 'QUIC: copy to 256, one publication', count: SUBSCRIBERS },
].map((each) => ({ without: ['bare UDP'], ...each }));

await serveIfAsked(LIBRARIES, CASES);
const bench = openBench('weida/quic');

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc');

/** Returns the memory that is in use, in MiB. `external` includes that of WebAssembly. */
async function usedMemory() {
  collectGarbage();
  // Buffers are freed in the background.
  await setTimeout(size(50, 0));
  collectGarbage();
  const { heapUsed, external } = process.memoryUsage();
  return (heapUsed + external) / MIB;
}

/** Offers 40 endless pushes to a puller that reads one of them slowly. */
async function watchSlowReader() {
  const server = await serve('weida://127.0.0.1:0', { identity: createIdentity() });
  const peer = connect(server.addresses[0]);
  const controller = new AbortController();
  const options = { signal: controller.signal, timeoutMs: Infinity };
  const messages = server.pull('/slow');
  for (let i = 0; i < 40; i++) peer.push('/slow', pieces(Infinity), options).catch(() => undefined);

  const quarterBytes = size(8 * MIB, MIB / 4);
  const samples = [];
  let bytes = 0;
  for await (const chunk of (await messages.next()).value) {
    bytes += chunk.length;
    await setTimeout(size(5, 0));
    if (bytes >= (samples.length + 1) * quarterBytes) samples.push(await usedMemory());
    if (samples.length === 4) break;
  }
  controller.abort();
  bench.say(`MiB in use after each quarter: ${samples.map((each) => each.toFixed(1)).join(', ')}`);
  bench.row('slow reader: memory at the end against after a quarter', samples[3] / samples[0], {
    atMost: 1.1,
  });
  for (const each of [peer, server]) await each.drain(0);
}

if (isAvailable()) {
  await compareLibraries(bench, LIBRARIES, CASES, 'QUIC: 200 MB streamed to a subscriber');
  await watchSlowReader();
} else bench.say("QUIC isn't measured. Run npm run build:quic");
bench.done();
