// Compares QUIC with a Unix socket, and watches the memory of a slow reader. Both ends run in this
// process, so its processor time is their cost. Run after a build and `npm run build:quic`:
// node bench/quic.bench.mjs [--json] [--smoke]
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

import { cpuSince, median, openBench, size } from '@aepkit/bench-kit';
import { isAvailable } from '@aepkit/quic';

import { connect, createIdentity, serve, unixAddress } from '../dist/index.js';

const MIB = 1_048_576;
const KIB = Buffer.alloc(1024);
const bench = openBench('weida/quic');

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc');

async function requestInTurn(peer, count) {
  for (let i = 0; i < count; i++) await (await peer.request('/echo', KIB)).bytes();
}

async function pushTogether(peer, count) {
  for (let sent = 0; sent < count; sent += 100) {
    await Promise.all(Array.from({ length: 100 }, () => peer.push('/sink', KIB.subarray(0, 64))));
  }
}

async function pushLarge(peer, count) {
  await peer.push('/sink', Buffer.alloc(count * MIB));
}

/** Returns the median processor time per unit of each peer, in microseconds. */
async function measure(peers, run, count) {
  const times = peers.map(() => []);
  // The first rounds warm up the compiler.
  for (let round = size(-4, 0); round < size(7, 1); round++) {
    for (const [index, peer] of peers.entries()) {
      const before = process.cpuUsage();
      await run(peer, count);
      if (round >= 0) times[index].push(cpuSince(before) / count);
    }
  }
  return times.map(median);
}

async function discardAll(messages) {
  for await (const message of messages) {
    for await (const chunk of message) void chunk;
  }
}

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
async function watchSlowReader(server, peer) {
  const piece = Buffer.alloc(65_536);
  async function* endless() {
    for (;;) yield piece;
  }
  const controller = new AbortController();
  const options = { signal: controller.signal, timeoutMs: Infinity };
  const messages = server.pull('/slow');
  for (let i = 0; i < 40; i++) peer.push('/slow', endless(), options).catch(() => undefined);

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
}

async function compare(folder) {
  const addresses = [unixAddress(join(folder, 'w.sock'))];
  if (isAvailable()) addresses.push('weida://127.0.0.1:0');
  else bench.say('QUIC is not measured. Run npm run build:quic');
  const identity = createIdentity();
  const server = await serve(addresses, {
    identity,
    clients: [identity.fingerprint],
    idleTimeoutMs: 600_000,
  });
  server.reply('/echo', (request) => request.bytes());
  void discardAll(server.pull('/sink'));
  const peers = server.addresses.map((address) => connect(address, { identity }));

  for (const [title, run, count, atMost] of [
    ['request of 1 KiB', requestInTurn, size(1000, 2), 1.5],
    ['push of 64 bytes, 100 at a time', pushTogether, size(1000, 1)],
    ['MiB of a large push', pushLarge, size(4, 1)],
  ]) {
    const [unix, quic] = await measure(peers, run, count);
    bench.row(`${title}: processor time over a Unix socket`, unix, { unit: 'µs' });
    if (quic === undefined) continue;
    bench.row(`${title}: QUIC against the Unix socket`, quic / unix, { atMost });
  }
  if (isAvailable()) await watchSlowReader(server, peers[1]);
  for (const each of [...peers, server]) await each.drain(0);
}

const folder = mkdtempSync(join(tmpdir(), 'weida-'));
await compare(folder).finally(() => rmSync(folder, { recursive: true }));
bench.done();
