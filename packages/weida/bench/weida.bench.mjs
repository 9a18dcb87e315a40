// Compares weida on a Unix socket with zeromq.js (ipc), with nats.js and a local server, and with
// bare sockets. Run after a build: node bench/weida.bench.mjs [--json] [--smoke] [words of a case]
import { openBench, size } from '@aepkit/bench-kit';

import { compareLibraries, inFlight, KIB, serveIfAsked, SMALL, SUBSCRIBERS } from './compare.mjs';
import { LIBRARIES } from './peers/local.mjs';

/** Far more than the eight connections that a subscriber has parked in advance. */
const BURST = size(32, 2);

const WIDTHS = Object.entries({ 'one at a time': 1, '100 in flight': 100 });

const CASES = [
  ...WIDTHS.map(([label, width]) => ({
    title: `Unix socket: request of 1 KiB, ${label}`,
    count: size(1000, 5),
    warmUp: 10,
    run: (client, count) => inFlight(width, count, () => client.request(KIB)),
  })),
  ...WIDTHS.map(([label, width]) => ({
    title: `Unix socket: push of 64 bytes, ${label}`,
    count: size(3000, 5),
    bytes: SMALL.length,
    run: (client, count) => inFlight(width, count, () => client.push(SMALL)),
  })),
  { title: 'Unix socket: copy to 256, in bursts', count: BURST * SUBSCRIBERS },
  { title: 'Unix socket: copy to 256, one publication', count: SUBSCRIBERS },
];

await serveIfAsked(LIBRARIES, CASES);
const bench = openBench('weida');
await compareLibraries(bench, LIBRARIES, CASES, 'Unix socket: 200 MB streamed to a subscriber');
bench.done();
