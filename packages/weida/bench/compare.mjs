// Runs the same cases with several libraries, in turns. Each has a client and a server in processes
// of their own, and is charged the processor time of both, and of its broker if it needs one.
//
// A library's `serve(place, onBytes)` returns an `address` and `publish`, and reports the pushed
// bytes that arrive. Its `connect(place, address)` returns the calls of a client.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';

import { args, cpuSince, median, size, smoke } from '@aepkit/bench-kit';
import { startNats } from '@aepkit/testkit/nats';
import { selfSigned } from '@aepkit/testkit/self-signed';

export const SUBSCRIBERS = size(256, 2);
export const SMALL = Buffer.alloc(64);
export const KIB = Buffer.alloc(1024);

const PIECE = Buffer.alloc(65_536);
const FILE_BYTES = size(200_000_000, 400_000);
const ROUNDS = size(7, 1);
/** Time for acknowledgments and other late work, which count too. */
const SETTLE_MS = size(50, 0);

/** Makes `count` calls, `width` at a time. */
export function inFlight(width, count, call) {
  let left = count;
  const keepCalling = async () => {
    while (left > 0) {
      left -= 1;
      await call();
    }
  };
  return Promise.all(Array.from({ length: width }, keepCalling));
}

export async function* pieces(bytes) {
  for (let left = bytes; left > 0; left -= PIECE.length) yield PIECE.subarray(0, left);
}

/** Counts down to what has been announced with `expect`. */
function createCounter() {
  let missing = 0;
  let onAll;
  return {
    add(amount = 1) {
      missing -= amount;
      if (missing <= 0) onAll?.();
    },
    expect(amount) {
      missing = amount;
    },
    async untilAll() {
      if (missing <= 0) return;
      await new Promise((resolve) => {
        onAll = resolve;
      });
    },
  };
}

/** Lets the first process call `methods`. */
function offer(methods, greeting) {
  const all = { ...methods, cpu: () => cpuSince(), peakKib: () => process.resourceUsage().maxRSS };
  process.on('message', async ([name, value]) => process.send([await all[name](value)]));
  process.on('disconnect', () => process.exit());
  process.send([greeting]);
}

async function runServer(library, { place }) {
  const { add, expect, untilAll } = createCounter();
  const { address, publish, stream } = await library.serve(place, add);
  const publishAll = async (count) => {
    for (let i = 0; i < count; i++) await publish(SMALL, SUBSCRIBERS);
  };
  offer({ expect, untilAll, publishAll, stream: (bytes) => stream(pieces(bytes)) }, address);
}

async function runClient(library, { place, address }, cases) {
  const { add, expect, untilAll } = createCounter();
  const client = await library.connect(place, address);
  const subscribe = async () => {
    for (let i = 0; i < SUBSCRIBERS; i++) await client.subscribe(() => add());
  };
  const run = async (index) => {
    await cases[index].run(client, cases[index].count);
  };
  const download = () => client.download(add);
  const upload = (bytes) => client.upload(pieces(bytes));
  offer({ expect, untilAll, subscribe, run, download, upload });
}

async function launch(role, config) {
  const child = fork(process.argv[1], [
    role,
    JSON.stringify(config),
    ...(smoke ? ['--smoke'] : []),
  ]);
  const onExit = () => {
    throw new Error(`a process of ${config.name} has ended`);
  };
  const reply = async () => (await once(child, 'message'))[0][0];
  child.on('exit', onExit);
  return {
    greeting: await reply(),
    call(name, value) {
      child.send([name, value]);
      return reply();
    },
    stop: () => child.off('exit', onExit).kill('SIGKILL'),
  };
}

/** Returns the processor time of a Linux process, in microseconds. */
export function readCpu(pid) {
  const read = (thread) => readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8');
  const threads = readdirSync(`/proc/${pid}/task`);
  return threads.reduce((sum, thread) => sum + Number.parseInt(read(thread), 10) / 1000, 0);
}

async function startBroker({ folder, key, cert }, broker) {
  const [keyFile, certFile] = [join(folder, 'key.pem'), join(folder, 'cert.pem')];
  writeFileSync(keyFile, key);
  writeFileSync(certFile, cert);
  const tls = `tls { key_file: "${keyFile}", cert_file: "${certFile}", timeout: 30 }`;
  return startNats({ config: broker === 'tls' ? tls : '' });
}

async function startSide(name, { broker }, shared) {
  const nats = broker && (await startBroker(shared, broker));
  const [member] = nats?.members ?? [];
  const place = { ...shared, port: member?.port };
  const server = await launch('--server', { name, place });
  const client = await launch('--client', { name, place, address: server.greeting });
  const cpu = async () =>
    (await server.call('cpu')) + (await client.call('cpu')) + (member ? readCpu(member.pid) : 0);
  const stop = async () => {
    client.stop();
    server.stop();
    await nats?.remove();
  };
  return { name, server, client, cpu, stop };
}

/** Returns the processor time per message, in microseconds. */
async function runRound({ server, client, cpu }, { count, bytes = 0, run }, index) {
  await (run ? server.call('expect', count * bytes) : client.call('expect', count));
  const before = await cpu();
  await (run ? client.call('run', index) : server.call('publishAll', count / SUBSCRIBERS));
  await (run ? server : client).call('untilAll');
  await setTimeout(SETTLE_MS);
  return ((await cpu()) - before) / count;
}

async function measure(sides, each, index) {
  const times = sides.map(() => []);
  for (let round = size(-(each.warmUp ?? 3), 0); round < ROUNDS; round++) {
    for (const [at, side] of sides.entries()) {
      const time = await runRound(side, each, index);
      if (round >= 0) times[at].push(time);
    }
  }
  return sides.map(({ name }, at) => [name, median(times[at])]);
}

async function subscribeAll(sides) {
  for (const side of sides) {
    side.subscribed ??= await side.client.call('subscribe').then(() => true);
  }
  // ZeroMQ doesn't confirm subscriptions.
  await setTimeout(1000);
}

/** Streams a file to one subscriber, in turns with a push of the same size. Only weida can. */
async function compareStreamWithPush(bench, title, { server, client, cpu }) {
  async function transfer(sender, method, receiver, bytes) {
    await receiver.call('expect', bytes);
    const [cpuBefore, startedAt] = [await cpu(), performance.now()];
    const result = await sender.call(method, bytes);
    if (result?.dropped > 0) throw new Error(`${title}: the subscriber was dropped`);
    await receiver.call('untilAll');
    return { time: performance.now() - startedAt, cpu: (await cpu()) - cpuBefore };
  }
  const stream = (bytes) => transfer(server, 'stream', client, bytes);
  const peakKib = async () => (await server.call('peakKib')) + (await client.call('peakKib'));

  await client.call('download');
  await stream(FILE_BYTES / 2);
  const halfwayKib = await peakKib();
  await stream(FILE_BYTES);
  const growth = (await peakKib()) / halfwayKib;
  bench.row(`${title}: peak memory against half the size`, growth, { atMost: 1.2 });

  const [streams, pushes] = [[], []];
  for (let round = 0; round < size(3, 1); round++) {
    streams.push(await stream(FILE_BYTES));
    pushes.push(await transfer(client, 'upload', server, FILE_BYTES));
  }
  for (const [key, name] of Object.entries({ time: 'time', cpu: 'processor time' })) {
    const [ours, theirs] = [streams, pushes].map((all) => median(all.map((each) => each[key])));
    bench.row(`${title}: ${name} against a push`, ours / theirs, { atMost: 1.5 });
  }
  bench.say(`${title}: ${Math.round(median(streams.map(({ time }) => time)))} ms`);
}

/** Runs this process as a client or server, and never returns, if it was started as one. */
export async function serveIfAsked(libraries, cases) {
  const role = { '--server': runServer, '--client': runClient }[args[0]];
  if (role === undefined) return;
  const config = JSON.parse(args[1]);
  await role(libraries[config.name], config, cases);
  await once(process, 'disconnect');
}

/**
 * Compares the first of `libraries` with the others that are installed. Arguments on the command
 * line select the cases whose titles contain them.
 *
 * A case has a `title` and a `count` of messages. The client sends them with `run`, and the server
 * has to receive `bytes` for each. Without `run`, they're copies of publications. The libraries in
 * `without` sit a case out. `streamTitle` names the last case, a streamed publication.
 */
export async function compareLibraries(bench, libraries, cases, streamTitle) {
  const folder = mkdtempSync(join(tmpdir(), 'weida-'));
  process.once('exit', () => rmSync(folder, { recursive: true }));
  const shared = { folder, ...selfSigned() };
  const sides = [];
  for (const [name, library] of Object.entries(libraries)) {
    if (library) sides.push(await startSide(name, library, shared));
    else bench.say(`${name} is left out. tools/bench/README.md says how to install it`);
  }

  for (const [index, each] of cases.entries()) {
    const { title, run, without = [], targets } = each;
    if (!args.every((word) => title.includes(word))) continue;
    const playing = sides.filter(({ name }) => !without.includes(name));
    if (run === undefined) await subscribeAll(playing);
    const [[, ours], ...peers] = await measure(playing, each, index);
    bench.compare(title, { unit: 'µs of CPU', ours, peers: Object.fromEntries(peers), targets });
  }
  for (const side of sides) await side.stop();

  if (!args.every((word) => streamTitle.includes(word))) return;
  // New processes, whose peak memory owes nothing to the other cases.
  const side = await startSide('weida', libraries.weida, shared);
  await compareStreamWithPush(bench, streamTitle, side);
  await side.stop();
}
