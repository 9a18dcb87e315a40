// The collector on files: storing Events, beside bare Node and the OpenTelemetry Collector, and
// finding a few of them, beside bare Node and `grep | jq`. It needs Linux.
//
//   OTELCOL=/path/to/otelcol node collector.bench.mjs [words of a job, such as text]
import { readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';

import { args, median, openBench, size } from '@aepkit/bench-kit';
import { openFileLog } from '@aepkit/log-jsonl';

import { hasJq, hasOtelcol, startBareNode, startOtelcol } from './lib/collectors.mjs';
import { createOutputs, eventText, ID_PREFIX } from './lib/events.mjs';
import { post } from './lib/http-load.mjs';
import { AEP, createHome, readPeakMb, runTimed, startProgram } from './lib/program.mjs';
import { openStream } from './lib/relays.mjs';
import { measure } from './lib/turns.mjs';

const BARE = 'bare Node';
const GREP = 'grep and jq';
const OTELCOL = 'otelcol JSON';
const WATCHED = 'aepkit with a consumer';
const SENDERS = size(16, 2);
const CONSUMER_TIMEOUT_MS = 30_000;
const SEARCH_ROUNDS = size(3, 1);
const STORE_MB = size(300, 1);
const EVENTS_PER_FAILURE = 1000;
/** No side's encoding gets an Event below this. */
const MIN_STORED_BYTES = 500;

/**
 * Each sender posts `requests` in a round. A goal is the most processor time that we may use, as a
 * multiple of otelcol's on JSON.
 */
const LOADS = [
  { task: 'Batches with text', perBatch: 20, requests: 20, hasText: true, goal: 0.5 },
  { task: 'Batches of 100', perBatch: 100, requests: 20, goal: 0.5 },
  { task: 'Batches of short sessions', perBatch: 100, perSession: 5, requests: 20, goal: 0.7 },
  { task: 'Single Events', perBatch: 1, requests: 200, goal: 1.5 },
];
const MEMORY_GOAL_MB = 150;
/**
 * A scan only parses the lines with `text`, whose quote rules out nearly all tool output. These
 * goals are multiples of bare Node.
 */
const SEARCHES = [
  { attribute: 'type', value: 'tool.failed', text: 'failed"', goal: 0.5 },
  { attribute: 'severity', value: 'error', text: 'error"', goal: 1 },
];

const startCollector = (folder) =>
  startProgram('collector', { AEP_STORE: folder, AEP_LOCAL_READ: 'full' });
const SERVERS = {
  aepkit: startCollector,
  ...(hasOtelcol && {
    [OTELCOL]: (folder) => startOtelcol(folder, 'json'),
    'otelcol protobuf': (folder) => startOtelcol(folder, 'protobuf'),
  }),
  [BARE]: startBareNode,
};

async function startWatchedCollector(folder) {
  const collector = await startCollector(folder);
  return { ...collector, consumer: await openStream(collector.port, '/stream?capture=full') };
}

const isWanted = (task) => args.every((word) => task.includes(word));
const describeMultiple = (ours, theirs, name) => `${(ours / theirs).toFixed(1)}× ${name}`;
const sumBytes = (folder) =>
  readdirSync(folder).reduce((sum, name) => sum + statSync(join(folder, name)).size, 0);

async function expectEvents(consumer, count) {
  const timer = setTimeout(consumer.close, CONSUMER_TIMEOUT_MS);
  await consumer.until(count);
  clearTimeout(timer);
  if (consumer.count() > count) throw new Error(`a consumer got ${consumer.count()} of ${count}`);
}

/** Returns a job that sends the same Events to every server, and counts them in its `events`. */
function store({ requests, hasText, ...shape }) {
  const outputs = hasText && Array.from({ length: size(1600, 10) }, createOutputs());
  let sessions = 0;
  return (server) => {
    const names = Array.from({ length: SENDERS }, () => `s${100 + sessions++}`);
    const events = SENDERS * size(requests, 2) * shape.perBatch;
    let used = 0;
    const own = {
      ...shape,
      createText: outputs ? () => outputs[used++ % outputs.length] : undefined,
    };
    return async () => {
      await Promise.all(names.map((name) => post(server, name, own, size(requests, 2))));
      server.events += events;
      if (server.consumer) await expectEvents(server.consumer, server.events);
      return events;
    };
  };
}

async function compareStoring({ task, goal, ...load }) {
  const starts = { ...SERVERS, ...(load.hasText && { [WATCHED]: startWatchedCollector }) };
  const servers = [];
  for (const [name, start] of Object.entries(starts)) {
    const folder = createHome();
    servers.push({ name, folder, events: 0, ...(await start(folder)) });
  }
  const times = await measure(servers, { job: store(load), warmUp: 7 });

  const memory = {};
  for (const { name, folder, events, consumer, ...server } of servers) {
    if (name !== WATCHED) memory[name] = readPeakMb(server);
    consumer?.close();
    await server.stop();
    if (sumBytes(folder) < events * MIN_STORED_BYTES) throw new Error(`${name} has lost Events`);
    rmSync(folder, { recursive: true });
  }
  const { aepkit: ours, [WATCHED]: watched, ...peers } = times;
  bench.cost(task, { unit: 'µs', ours, peers, goals: { [OTELCOL]: goal } });
  if (!load.hasText) return;

  const note = describeMultiple(watched, ours, 'without');
  bench.cost(`${task}, with a live consumer`, { unit: 'µs', ours: watched, note });
  const { aepkit: peak, ...peaks } = memory;
  bench.cost('Peak memory with text', {
    unit: 'MB',
    ours: peak,
    peers: peaks,
    atMost: MEMORY_GOAL_MB,
  });
}

/** Stores sessions with one failure each, and returns how many. A fifth of the Events have text. */
async function fillStore(path) {
  const createText = createOutputs();
  const log = await openFileLog({ path });
  let sessions = 0;
  for (; log.bytes() < STORE_MB * 1e6; sessions += 1) {
    const lines = Array.from({ length: EVENTS_PER_FAILURE }, (_, seq) =>
      eventText(seq, {
        session: `s${sessions}`,
        result: seq % 5 === 0 ? createText() : undefined,
        ...(seq === 501 && { type: 'tool.failed', severity: 'error' }),
      }),
    );
    const events = lines.map((json) => ({ json, event: JSON.parse(json) }));
    while (events.length > 0) await log.append(events.splice(0, 20));
  }
  await log.close();
  return sessions;
}

/** Adds a server's processor time to that of its client. */
async function withServer(server, ask) {
  const before = await server.used();
  const { stdout, cpu } = await ask(`http://127.0.0.1:${server.port}`);
  return { stdout, cpu: cpu + (await server.used()).cpu - before.cpu };
}

const get = (server, path) =>
  withServer(server, async (url) => ({ stdout: await (await fetch(url + path)).text(), cpu: 0 }));

/** Runs the searches in turns, and returns each one's median processor time in milliseconds. */
async function timeSearches(searches, expected) {
  const runs = Object.entries(searches).map(([name, search]) => ({ name, search, times: [] }));
  for (let round = 0; round < SEARCH_ROUNDS; round += 1) {
    for (const { name, search, times } of runs) {
      const { stdout, cpu } = await search();
      const count = stdout.split(`"id":"${ID_PREFIX}`).length - 1;
      if (count !== expected) throw new Error(`${name} found ${count} of ${expected} Events`);
      times.push(1000 * cpu);
    }
  }
  return Object.fromEntries(runs.map(({ name, times }) => [name, median(times)]));
}

async function compareSearching() {
  const folder = createHome();
  const failures = await fillStore(folder);
  const collector = await startCollector(folder);
  const bare = await startBareNode(folder);

  for (const { attribute, value, text, goal } of SEARCHES) {
    const filter = JSON.stringify({ [attribute]: value });
    const query = new URLSearchParams({ filter, from: 'all', live: '0', capture: 'full' });
    const tail = [process.execPath, AEP, 'tail', '--filter', filter, '--json', '--until', '0s'];
    const grep = `grep -hF '${text}' "$0"/*.jsonl | jq -c 'select(.${attribute} == "${value}")'`;
    const searches = {
      server: () => get(collector, `/stream?${query}`),
      command: () => withServer(collector, () => runTimed(tail, collector.env)),
      [BARE]: () => get(bare, `/?${new URLSearchParams({ text, attribute, value })}`),
      ...(hasJq && { [GREP]: () => runTimed(['sh', '-c', grep, folder], collector.env) }),
    };
    const { server, command, ...peers } = await timeSearches(searches, failures);
    const [task, unit] = [`Search by ${attribute}`, 'ms'];
    bench.cost(task, { unit, ours: server, peers, goals: { [BARE]: goal } });
    const note = hasJq ? describeMultiple(command, peers[GREP], 'grep') : undefined;
    bench.cost(`${task}, with aep tail`, { unit, ours: command, note });
  }
  await Promise.all([collector.stop(), bare.stop()]);
}

const bench = openBench('collector');
if (process.platform === 'linux') {
  if (!hasOtelcol) bench.say("OTELCOL isn't set, so the OpenTelemetry Collector is left out");
  for (const load of LOADS) if (isWanted(load.task)) await compareStoring(load);
  if (isWanted('Search')) await compareSearching();
}
bench.done();
