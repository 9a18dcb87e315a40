// Runs a monitor at half of its capacity while consumers come and go. Its memory, handles and
// latency must not grow.
//
//   node tools/bench/soak.bench.mjs [MINUTES]
//
// The default is 1 minute. The history takes about 1 GB for a million Events
import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { request } from 'node:http';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

import { args, median, openBench, size } from '@aepkit/bench-kit';

import { eventText } from './lib/events.mjs';

const SOAK_MS = size(Number(args[0] ?? 1) * 60_000, 400);
const CAPACITY_MS = size(15_000, 100);
const VISIT_MS = size(2000, 50);
const SAMPLES = size(20, 4);
const BATCH_EVENTS = 10;
const SESSION_EVENTS = 1000;

const bench = openBench('soak');
const home = mkdtempSync(join(tmpdir(), 'aepkit-soak-'));
const token = randomUUID();
const monitor = spawn(
  process.execPath,
  [join(import.meta.dirname, '../../apps/cli/bin/aep.js'), 'monitor', '--port', '0'],
  { env: { HOME: home, USERPROFILE: home, AEP_TOKEN: token } },
);
process.once('SIGINT', () => process.exit(130));
process.once('exit', () => {
  monitor.kill('SIGKILL');
  rmSync(home, { recursive: true, force: true });
});
const url = await new Promise((resolve) => {
  createInterface(monitor.stderr).on('line', (line) => {
    const ready = /ready at ([^\s,]+)/.exec(line);
    if (ready === null) bench.say(line);
    else resolve(ready[1]);
  });
});

const emitters = Array.from({ length: 8 }, () => ({ session: randomUUID(), seq: 0 }));
let latencies = [];
let sent = 0;
let visits = 0;

async function open(path, body) {
  const headers = {
    authorization: `Bearer ${token}`,
    'aep-version': '0.1',
    'content-type': 'application/x-ndjson',
  };
  const [response] = await once(
    request(`${url}${path}`, { method: body === undefined ? 'GET' : 'POST', headers }).end(body),
    'response',
  );
  if (response.statusCode >= 300) throw new Error(`${path}: ${await text(response)}`);
  return response;
}

/** Sends Events at a rate, or as fast as possible. Returns the rate that was reached. */
async function emit(ms, perSecond = Infinity) {
  const start = performance.now();
  const before = sent;
  const pauseMs = (1000 * BATCH_EVENTS * emitters.length) / perSecond;
  const sending = emitters.map(async (emitter) => {
    for (
      let due = start + Math.random() * pauseMs;
      performance.now() < start + ms;
      due += pauseMs
    ) {
      const waitMs = due - performance.now();
      if (waitMs > 0) await sleep(waitMs);
      if (emitter.seq >= SESSION_EVENTS) Object.assign(emitter, { session: randomUUID(), seq: 0 });
      const lines = Array.from({ length: BATCH_EVENTS }, () =>
        eventText(emitter.seq++, { session: emitter.session }),
      );
      const posted = performance.now();
      await text(await open('/events', lines.join('\n')));
      latencies.push(performance.now() - posted);
      sent += BATCH_EVENTS;
    }
  });
  await Promise.all(sending);
  return (1000 * (sent - before)) / (performance.now() - start);
}

async function visitStream(path, { reads = true } = {}) {
  const response = await open(path);
  if (reads) response.resume();
  await sleep(Math.random() * VISIT_MS * (reads ? 1 : 10));
  response.destroy();
}

async function visitSocket(subscription) {
  const socket = new WebSocket(`${url}/socket?access_token=${token}`);
  const closed = once(socket, 'close');
  await once(socket, 'open');
  socket.send(JSON.stringify({ type: 'hello', versions: ['0.1'], role: 'consumer' }));
  socket.send(JSON.stringify({ type: 'subscribe', id: 'soak', ...subscription }));
  await sleep(Math.random() * VISIT_MS);
  socket.close();
  await closed;
}

const CONSUMERS = [
  () => visitStream('/stream'),
  () => visitStream('/stream', { reads: false }),
  () => visitStream('/api/changes'),
  ({ session }) =>
    visitStream(`/stream?from=all&capture=none&filter=${JSON.stringify({ session })}`),
  ({ session }) => visitSocket({ filter: { session } }),
  ({ session }) => visitSocket({ filter: { session }, from: [{ session, epoch: 0, seq: 0 }] }),
];

async function readMetrics() {
  const metrics = await text(await open('/metrics'));
  return Object.fromEntries(
    [...metrics.matchAll(/^(\w\S*) (\S+)$/gm)].map(([, name, value]) => [name, Number(value)]),
  );
}

/** Returns the figures of one stretch of the run. */
async function sample(perSecond) {
  latencies = [];
  const before = await readMetrics();
  const rate = await emit(SOAK_MS / SAMPLES, perSecond);
  const metrics = await readMetrics();
  const files = `/proc/${monitor.pid}/fd`;
  return {
    'Events/s': rate,
    'memory MB': metrics.aep_memory_bytes / 2 ** 20,
    'RSS MB': metrics.process_resident_memory_bytes / 2 ** 20,
    'heap MB': metrics.nodejs_heap_size_used_bytes / 2 ** 20,
    handles: metrics.nodejs_active_resources + (existsSync(files) ? readdirSync(files).length : 0),
    'median ms': median(latencies),
    'p99 ms': latencies.toSorted((a, b) => a - b)[Math.floor(latencies.length * 0.99)],
    'µs/Event':
      (1e6 * (metrics.process_cpu_seconds_total - before.process_cpu_seconds_total)) /
      (latencies.length * BATCH_EVENTS),
    load: loadavg()[0],
  };
}

let isOver = false;
const visiting = CONSUMERS.map(async (visit, index) => {
  for (; !isOver; visits++) await visit(emitters[index]);
});
// The first run is a warm-up.
await emit(CAPACITY_MS);
const capacity = await emit(CAPACITY_MS);
bench.row(`capacity with consumers, ${BATCH_EVENTS} Events per POST`, capacity, {
  unit: 'Events/s',
});

const samples = [];
while (samples.length < SAMPLES) {
  const figures = await sample(capacity / 2);
  samples.push(figures);
  if (samples.length === 1) {
    bench.say(
      Object.keys(figures)
        .map((name) => name.padStart(11))
        .join(''),
    );
  }
  bench.say(
    Object.values(figures)
      .map((value) => value.toFixed(1).padStart(11))
      .join(''),
  );
}
isOver = true;
await Promise.all(visiting);

// In the first quarter, caches fill. On a busy machine, latency follows the column `load`, and
// processor time says more.
for (const name of ['memory MB', 'handles', 'median ms', 'p99 ms', 'µs/Event']) {
  const [early, late] = [1, 3].map((quarter) =>
    median(
      samples
        .slice((quarter * SAMPLES) / 4, ((quarter + 1) * SAMPLES) / 4)
        .map((figures) => figures[name]),
    ),
  );
  bench.row(`${name}, last quarter against the second`, late / early, {
    atMost: 1.1,
    note: `${early.toFixed(1)} → ${late.toFixed(1)}`,
  });
}
await sleep(VISIT_MS);
const metrics = await readMetrics();
bench.row(
  'Events sent but not stored',
  sent - metrics['aep_ingested_events_total{outcome="stored"}'],
  { unit: 'Events', atMost: 0, note: `of ${sent}` },
);
bench.row('connections left open', metrics.aep_connections, {
  unit: 'connections',
  atMost: 0,
  note: `${visits} consumers came and went`,
});
bench.done();
monitor.kill();
