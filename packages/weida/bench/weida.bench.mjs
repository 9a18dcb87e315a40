// Compares two processes on a Unix socket with zeromq.js (ipc), with nats.js and a local server,
// and with bare sockets. Run after a build: node bench/weida.bench.mjs [--json] [--smoke] [words of
// a case]. With `node --cpu-prof`, each process writes a profile.
import { fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';

import { args, median, openBench, size, smoke } from '@aepkit/bench-kit';

import { LIBRARIES } from './peers/libraries.mjs';

const SUBSCRIBERS = size(256, 2);
const CALLS = size(500, 5);
/** Far more than the eight connections that a subscriber has parked in advance. */
const BURST = size(64, 2);
const [SMALL, KIB] = [Buffer.alloc(64), Buffer.alloc(1024)];

async function runServer({ name, place }) {
  let pushes = 0;
  const publish = await LIBRARIES[name].serve(
    place,
    () => ++pushes % CALLS === 0 && process.send('pulled'),
  );
  process.on('message', async (count) => {
    for (let i = 0; i < count; i++) await publish(SMALL, SUBSCRIBERS);
  });
  process.on('disconnect', () => process.exit());
  process.send('ready');
}

/** Resolves to the port of a new nats-server, or to `undefined` if the program is missing. */
function startNats() {
  const server = spawn('nats-server', ['--addr', '127.0.0.1', '--port', '-1']);
  process.on('exit', () => server.kill());
  return new Promise((resolve) => {
    server.on('error', () => resolve()).on('exit', () => resolve());
    server.stderr.on('data', (text) => {
      const [, port] = /127\.0\.0\.1:(\d+)/.exec(text) ?? [];
      if (port !== undefined) resolve(Number(port));
    });
  });
}

/** Starts both sides of a library. Returns a function for each case. */
async function start(name, place) {
  const server = fork(import.meta.filename, [
    '--serve',
    JSON.stringify({ name, place }),
    ...(smoke ? ['--smoke'] : []),
  ]);
  await once(server, 'message');
  const client = await LIBRARIES[name].connect(place);
  let missing = 0;
  let onAll;
  for (let i = 0; i < SUBSCRIBERS; i++) await client.subscribe(() => --missing === 0 && onAll());
  return {
    async request() {
      for (let i = 0; i < CALLS; i++) await client.request(KIB);
    },
    async push() {
      const pulled = once(server, 'message');
      for (let i = 0; i < CALLS; i++) await client.push(SMALL);
      await pulled;
    },
    publish(count) {
      missing = count * SUBSCRIBERS;
      server.send(count);
      return new Promise((resolve) => (onAll = resolve));
    },
  };
}

const CASES = [
  {
    title: 'requests of 1 KiB, one at a time',
    count: CALLS,
    warmUp: 12,
    run: (side) => side.request(),
  },
  {
    title: 'fan-out to 256, sustained',
    count: BURST * SUBSCRIBERS,
    warmUp: 1,
    rounds: 3,
    pauseMs: 400,
    run: (side) => side.publish(BURST),
  },
  {
    title: 'fan-out to 256, one publication',
    count: SUBSCRIBERS,
    rounds: 21,
    run: (side) => side.publish(1),
  },
  { title: 'pushes of 64 bytes', count: CALLS, run: (side) => side.push() },
];

/** Returns the median time per message of each library, in microseconds. */
async function measure(sides, { count, run, warmUp = 2, rounds = 7, pauseMs = 100 }) {
  const times = sides.map(() => []);
  for (let round = size(-warmUp, 0); round < size(rounds, 1); round++) {
    for (const [index, side] of sides.entries()) {
      // Let the previous library finish its background work.
      await setTimeout(size(pauseMs, 0));
      const begin = performance.now();
      await run(side);
      if (round >= 0) times[index].push(((performance.now() - begin) * 1000) / count);
    }
  }
  return times.map(median);
}

async function compare() {
  const bench = openBench('weida');
  const place = {
    folder: mkdtempSync(join(tmpdir(), 'weida-')),
    port: smoke ? undefined : await startNats(),
  };
  process.on('exit', () => rmSync(place.folder, { recursive: true }));
  const peers = smoke
    ? []
    : ['zeromq.js', 'nats.js'].filter(
        (name) => LIBRARIES[name] && (name !== 'nats.js' || place.port),
      );
  const missing = ['zeromq.js', 'nats.js'].filter((name) => !peers.includes(name)).join(' and ');
  const note = missing ? `not compared with ${missing}` : undefined;
  if (note) {
    bench.say(
      `${note}. Run npm install --prefix packages/weida/bench/peers, and put nats-server (Debian or conda-forge) on the PATH`,
    );
  }
  const names = ['ours', 'bare', ...peers];
  const sides = [];
  for (const name of names) sides.push(await start(name, place));
  // zeromq does not confirm subscriptions.
  await setTimeout(size(1000, 0));
  for (const each of CASES.filter(({ title }) => args.every((word) => title.includes(word)))) {
    const times = await measure(sides, each);
    const [ours, bare, ...others] = times;
    bench.say(
      `µs per message: ${names.map((name, index) => `${name} ${times[index].toFixed(1)}`).join(', ')}`,
    );
    const libraries = Object.fromEntries(peers.map((name, index) => [name, others[index]]));
    bench.compare(`weida: ${each.title}`, {
      unit: 'µs',
      ours,
      peers: { ...libraries, 'bare sockets': bare },
      note,
    });
  }
  bench.done();
  process.stdout.write('', () => process.exit());
}

await (args[0] === '--serve' ? runServer(JSON.parse(args[1])) : compare());
