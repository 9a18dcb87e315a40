// Compares two processes of ours with two on weida's Rust crates. It needs Linux and cargo, whose
// first build takes minutes. Run after a build and `npm run build:quic`:
//
//   node bench/rust.bench.mjs [--json] [--smoke]
import { setTimeout } from 'node:timers/promises';

import { median, openBench, size, smoke } from '@aepkit/bench-kit';
import { isAvailable } from '@aepkit/quic';
import { tempDir } from '@aepkit/testkit';

import { buildRust, hasCargo } from '../interop/build-rust.mjs';
import { launchNodePeer, launchRustPeer } from '../interop/peers.mjs';
import { readCpu } from './compare.mjs';

const WARM_UP_ROUNDS = size(2, 0);
const ROUNDS = size(3, 1);

/** Each case returns how many units have arrived. */
const CASES = {
  'request, one at a time': (pair) => request(pair, size(3000, 2), 1),
  'request, 64 in flight': (pair) => request(pair, size(100, 1), 64),
  'push, 64 in flight': ({ server, client, at }) =>
    countArrivals(server, () => client.run(`pushes ${at}/pull @100 ${size(125, 1)} 64`)),
  // On a socket, Rust drops the copies beyond a burst of eight.
  async 'publication, 8 at a time'({ server, client, at }) {
    if ((await server.run('subscribers')) === '0') await client.run(`subscribe ${at}/news #`);
    return countArrivals(client, () => server.run(`publish-bursts @100 ${size(500, 20)} 8 4`));
  },
  async '100 KB echoed'({ client, at }) {
    const times = size(500, 2);
    await client.run(`requests ${at}/echo @100000 ${times} 1`);
    return times;
  },
  async 'one MiB of a stream'({ client, at }) {
    const mebibytes = size(100, 1);
    await client.run(`stream ${at}/read ${mebibytes * 16}`);
    return mebibytes;
  },
};

async function request({ client, at }, times, lanes) {
  await client.run(`requests ${at}/read @100 ${times} ${lanes}`);
  return times * lanes;
}

async function countArrivals(receiver, send) {
  const before = await receiver.run('count');
  await send();
  await setTimeout(200);
  return (await receiver.run('count')) - before;
}

/** Returns each implementation's median processor time per unit. They take turns. */
async function measure(launchers, transport, work) {
  const folder = await tempDir();
  const pairs = launchers.map((launch) => ({ server: launch(), client: launch(), costs: [] }));
  const cpuOf = ({ server, client }) => readCpu(server.child.pid) + readCpu(client.child.pid);
  try {
    for (const [index, pair] of pairs.entries()) {
      const place = transport === 'QUIC' ? '127.0.0.1:0' : folder.file(`${index}.sock`);
      pair.at = await pair.server.run(`serve ${place}`);
    }
    for (let round = -WARM_UP_ROUNDS; round < ROUNDS; round += 1) {
      for (const pair of pairs) {
        const before = cpuOf(pair);
        const units = await work(pair);
        if (round >= 0) pair.costs.push((cpuOf(pair) - before) / units);
      }
    }
    return pairs.map(({ costs }) => median(costs));
  } finally {
    await Promise.all(pairs.flatMap(({ server, client }) => [server.stop(), client.stop()]));
    await folder.remove();
  }
}

const bench = openBench('rust');
if (process.platform === 'linux') {
  const launchers = [launchNodePeer];
  if (hasCargo && !smoke) {
    const programs = buildRust({ release: true });
    launchers.push(() => launchRustPeer(programs));
  }
  for (const transport of isAvailable() ? ['QUIC', 'Socket'] : ['Socket']) {
    for (const [title, work] of Object.entries(CASES)) {
      const [ours, Rust] = await measure(launchers, transport, work);
      const peers = Rust === undefined ? {} : { Rust };
      bench.compare(`${transport}: ${title}`, { unit: 'µs of CPU', ours, peers });
    }
  }
} else bench.say('This benchmark needs Linux');
bench.done();
