// What happens as a shared log grows: PostgreSQL as it fills, and JetStream with more collectors,
// with more partitions and without its leader. Neither engine waits for its disk, since NATS
// doesn't by default.
// It needs Linux, PostgreSQL and nats-server 2.10.27 or later.
//
//   node tools/bench/scale.bench.mjs [full] [commits] [partitions] [failover]
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';

import { args, median, openBench, size } from '@aepkit/bench-kit';
import { hasCurrentNats, startNats } from '@aepkit/testkit/nats';
import { hasPostgres, startPostgres } from '@aepkit/testkit/postgres';

import { eventText } from './lib/events.mjs';
import { load, warmUp } from './lib/http-load.mjs';
import { readTreeCpu, startProgram } from './lib/program.mjs';
import { startSlowLink } from './lib/slow-link.mjs';

const NATS_PLUGIN = join(import.meta.dirname, '../../packages/log-nats');
const BATCHES = { perBatch: 100 };
const TABLE_PARTITIONS = size(300, 3);
const COLLECTORS = size(4, 2);
const ROUND_MS = size(1500, 100);
const ROUNDS = size(3, 1);
const KILLS = size(3, 1);
const WARM_UP = { events: size(100_000, 100), ms: 40_000 };
const RETRY_MS = 100;

const BYTES_PER_EVENT = `SELECT sum(pg_total_relation_size(oid)) / (SELECT count(*) FROM aepkit.events)
  FROM pg_class WHERE relkind = 'r' AND relnamespace = 'aepkit'::regnamespace`;

// Each server and collector is ended when this process exits.
process.setMaxListeners(0);
const bench = openBench('scale');
const sum = (values) => values.reduce((total, value) => total + value, 0);
const startMany = (count, start) => Promise.all(Array.from({ length: count }, (_, i) => start(i)));
const warmAll = (collectors) =>
  Promise.all(collectors.map((collector) => warmUp(collector, BATCHES, WARM_UP)));
const stopAll = (collectors) => Promise.all(collectors.map((collector) => collector.stop()));
const startOnPostgres = ({ url, password }) =>
  startProgram('collector', { AEP_STORE: url, PGPASSWORD: password });
const startOnNats = (url) =>
  startProgram('collector', { AEP_STORE: url, AEP_PLUGINS: NATS_PLUGIN });

/** Runs the sides alternately, after a round to warm up. Returns the median of each figure. */
async function inRounds(...sides) {
  const runs = sides.map(() => []);
  for (let round = 0; round <= ROUNDS; round += 1) {
    for (const [index, run] of sides.entries()) runs[index].push(await run());
  }
  return runs.map(([first, ...rest]) =>
    Object.fromEntries(Object.keys(first).map((key) => [key, median(rest.map((run) => run[key]))])),
  );
}

/**
 * Loads all the collectors at once. Returns Events a second, and µs of processor time per Event: of
 * the engine's processes in `pids`, of the collectors, and of the busiest one of either.
 */
async function measure(collectors, shape, pids = [], ms = ROUND_MS) {
  const before = pids.map(readTreeCpu);
  const runs = await Promise.all(
    collectors.map((collector) =>
      load(collector, { ...shape, prefix: `collector${collector.port}` }, ms),
    ),
  );
  const events = sum(runs.map((run) => run.events));
  const inEngine = pids.map((pid, index) => (1e6 * (readTreeCpu(pid) - before[index])) / events);
  const inCollectors = runs.map((run) => (1e6 * run.events) / run.cpu / events);
  return {
    perSecond: sum(runs.map((run) => run.wall)),
    engine: sum(inEngine),
    collectors: sum(inCollectors),
    busiestServer: Math.max(0, ...inEngine),
    busiest: Math.max(...inEngine, ...inCollectors),
  };
}

/**
 * Starts the measured sessions in table partitions of 16 Events, and then skips a whole one of the
 * real size. So they span nearly all partitions, which is the hardest case.
 */
async function fill(server, collector) {
  const send = (perBatch) => load(collector, { perBatch, prefix: `collector${collector.port}` }, 0);
  await server.sql('postgres', 'UPDATE aepkit.head SET partition_size = 16');
  await send(TABLE_PARTITIONS - 2);
  await server.sql('postgres', 'UPDATE aepkit.head SET partition_size = 10000000');
  await send(1);
  await server.sql(
    'postgres',
    'UPDATE aepkit.head SET pos = capacity; INSERT INTO aepkit.commits SELECT pos FROM aepkit.head',
  );
}

async function measureFull() {
  const servers = await startMany(2, () => startPostgres());
  const collectors = await Promise.all(servers.map(startOnPostgres));
  await fill(servers[1], collectors[1]);
  await warmAll(collectors);

  const shapes = { 'in batches': BATCHES, 'one by one': { perBatch: 1, connections: 1 } };
  for (const [name, shape] of Object.entries(shapes)) {
    const [empty, full] = await inRounds(
      ...servers.map((server, index) => () => measure([collectors[index]], shape, [server.pid])),
    );
    bench.row(
      `PostgreSQL: CPU time per Event ${name}, ${TABLE_PARTITIONS} table partitions against one`,
      full.engine / empty.engine,
      {
        atMost: 2,
        note: `${Math.round(full.engine)} against ${Math.round(empty.engine)} µs, and ${Math.round(full.collectors)} µs in the collector`,
      },
    );
  }
  const { stdout } = await servers[0].sql('postgres', BYTES_PER_EVENT);
  bench.row('PostgreSQL: disk per Event', Number(stdout), { unit: 'bytes' });
  await stopAll(collectors);
  await Promise.all(servers.map((server) => server.remove()));
}

/**
 * PostgreSQL's collectors are all next to its primary. JetStream's are spread over the servers,
 * starting with those that don't lead, so most of them pay a second round trip.
 */
async function measureCommits() {
  const postgres = await startPostgres();
  await postgres.startStandby(await startSlowLink(postgres.port));
  const onPostgres = await startMany(COLLECTORS, () => startOnPostgres(postgres));

  const nats = await startNats({ servers: 3, route: startSlowLink });
  await stopAll([await startOnNats(nats.url)]);
  const leader = nats.members.indexOf(await nats.leader());
  const onNats = await startMany(COLLECTORS, (i) =>
    startOnNats(nats.members[(leader + 1 + i) % 3].url),
  );

  // With one sender for each collector, every Event is a commit. With more, both logs group them.
  const cases = [
    { collectors: 1, connections: 1, task: 'Commits through one collector' },
    {
      collectors: COLLECTORS,
      connections: 1,
      task: `Commits through ${COLLECTORS} collectors`,
      atLeast: 2,
    },
    {
      collectors: COLLECTORS,
      connections: 16,
      task: `Events through ${COLLECTORS} collectors, 16 senders each`,
    },
  ];
  for (const { collectors, connections, task, atLeast } of cases) {
    const [ours, theirs] = await inRounds(
      ...[onNats, onPostgres].map(
        (all) => () => measure(all.slice(0, collectors), { perBatch: 1, connections }),
      ),
    );
    bench.row(`${task}: JetStream against PostgreSQL`, ours.perSecond / theirs.perSecond, {
      atLeast,
      note: `${Math.round(ours.perSecond)} against ${Math.round(theirs.perSecond)} a second; 5 ms between servers, and fsync off for both`,
    });
  }
  await stopAll([...onPostgres, ...onNats]);
  await Promise.all([postgres.remove(), nats.remove()]);
}

/** Each partition is a stream with one collector, and all of them share three servers. */
async function measurePartitions() {
  const nats = await startNats({ servers: 3 });
  const collectors = await startMany(COLLECTORS, (index) =>
    startOnNats(`${nats.url}/team-${index}`),
  );
  await warmAll(collectors);
  const pids = nats.members.map(({ pid }) => pid);
  // In a short round, the busiest process is just the one that happened to collect its garbage.
  const ms = 3 * ROUND_MS;
  const [one, many] = await inRounds(
    () => measure(collectors.slice(0, 1), BATCHES, pids, ms),
    () => measure(collectors, BATCHES, pids, ms),
  );
  const describe = ({ busiest, busiestServer }) =>
    `${busiest.toFixed(1)} µs per Event in a ${busiest === busiestServer ? 'server' : 'collector'}`;
  bench.row(
    `JetStream: ${COLLECTORS} partitions against one, by the busiest process's CPU time`,
    one.busiest / many.busiest,
    { atLeast: 3, note: `${describe(many)}, against ${describe(one)}` },
  );
  bench.row('JetStream: CPU time per Event in batches', one.collectors + one.engine, {
    unit: 'µs',
    note: `${Math.round(one.collectors)} in the collector, and ${Math.round(one.engine)} in three servers`,
  });

  const readBytes = async () => (await (await nats.leader('team-0')).monitor('jsz')).bytes;
  const before = await readBytes();
  const { events } = await load(collectors[0], BATCHES, ROUND_MS);
  bench.row('JetStream: disk per Event on each server', ((await readBytes()) - before) / events, {
    unit: 'bytes',
  });
  await stopAll(collectors);
  await nats.remove();
}

/** Sends one Event after another, each until it's acknowledged. Yields each wait, in seconds. */
async function* sendSteadily({ port }) {
  for (let seq = 0; ; seq += 1) {
    const request = {
      method: 'POST',
      headers: { 'aep-version': '0.1', 'content-type': 'application/json' },
      body: eventText(seq, { session: `collector${port}` }),
    };
    const start = performance.now();
    for (;;) {
      const response = await fetch(`http://127.0.0.1:${port}/events`, request);
      const text = await response.text();
      if (response.ok) break;
      if (response.status !== 503) throw new Error(text);
      await setTimeout(RETRY_MS);
    }
    yield (performance.now() - start) / 1000;
  }
}

async function measureFailover() {
  const nats = await startNats({ servers: 3 });
  const collectors = await startMany(2, () => startOnNats(nats.url));
  const waits = [];
  let isOver = false;
  const sending = collectors.map(async (collector) => {
    for await (const wait of sendSteadily(collector)) {
      waits.push(wait);
      if (isOver) return;
    }
  });

  const longest = [];
  for (let kill = 0; kill < KILLS; kill += 1) {
    const leader = await nats.leader();
    await leader.kill();
    await nats.leader();
    // The senders must get through while the old leader is still gone.
    const due = waits.length + 100;
    while (waits.length < due) await setTimeout(RETRY_MS);
    await leader.start();
    await nats.healthy();
    longest.push(waits.splice(0).reduce((a, b) => Math.max(a, b)));
  }
  isOver = true;
  await Promise.all(sending);
  bench.row('JetStream: longest wait when the leader is killed', Math.max(...longest, ...waits), {
    unit: 's',
    atMost: 10,
    note: longest.map((seconds) => seconds.toFixed(1)).join(', '),
  });
  await stopAll(collectors);
  await nats.remove();
}

const PARTS = {
  full: measureFull,
  commits: measureCommits,
  partitions: measurePartitions,
  failover: measureFailover,
};
if (process.platform === 'linux' && hasPostgres && hasCurrentNats) {
  for (const name of args.length > 0 ? args : Object.keys(PARTS)) await PARTS[name]();
} else {
  bench.say('this needs Linux, PostgreSQL and nats-server 2.10.27 or later');
}
bench.done();
