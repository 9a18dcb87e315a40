// Compares weida on a Unix socket with zeromq.js (ipc), with nats.js and a local server, and with
// bare sockets. Run after a build: node bench/weida.bench.mjs [--json] [--smoke] [words of a case]
import { openBench, size } from '@aepkit/bench-kit';

import { compareLibraries, inFlight, KIB, serveIfAsked, SMALL, SUBSCRIBERS } from './compare.mjs';
import { LIBRARIES } from './peers/local.mjs';

/** Far more than the eight connections that a subscriber has parked in advance. */
const BURST = size(32, 2);

const CASES = [
  {
    title: 'Unix socket: request of 1 KiB, one at a time',
    count: size(500, 5),
    warmUp: 10,
    run: (client, count) => inFlight(1, count, () => client.request(KIB)),
  },
  {
    title: 'Unix socket: push of 64 bytes, one at a time',
    count: size(3000, 5),
    bytes: SMALL.length,
    run: (client, count) => inFlight(1, count, () => client.push(SMALL)),
  },
  { title: 'Unix socket: copy to 256, in bursts', count: BURST * SUBSCRIBERS },
  { title: 'Unix socket: copy to 256, one publication', count: SUBSCRIBERS },
];

await serveIfAsked(LIBRARIES, CASES);
const bench = openBench('weida');
await compareLibraries(bench, LIBRARIES, CASES);
bench.done();
