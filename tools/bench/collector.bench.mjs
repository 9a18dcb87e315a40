// The collector on files: storing Events, beside bare Node and the OpenTelemetry Collector, and
// finding a few of them, beside bare Node and `grep | jq`. It needs Linux.
//
//   OTELCOL=/path/to/otelcol node collector.bench.mjs
import { readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';

import { median, openBench, size } from '@aepkit/bench-kit';
import { openFileLog } from '@aepkit/log-jsonl';

import { hasJq, hasOtelcol, startBareNode, startOtelcol } from './lib/collectors.mjs';
import { createOutputs, eventText, ID_PREFIX } from './lib/events.mjs';
import { load } from './lib/http-load.mjs';
import { AEP, createHome, runTimed, startProgram } from './lib/program.mjs';

const BARE = 'bare Node';
const GREP = 'grep and jq';
const FLAGGED = 'aepkit, with the flag';
const ROUND_MS = size(500, 20);
const WARM_UP_ROUNDS = size(8, 0);
const ROUNDS = size(8, 1);
const SEARCH_ROUNDS = size(3, 1);
const STORE_MB = size(300, 1);
const EVENTS_PER_FAILURE = 1000;
/** No side's encoding gets an Event below this. */
const MIN_STORED_BYTES = 500;

/** A goal is the most that we may use, as a multiple of what bare Node does. */
const LOADS = [
  { task: 'Store single Events', perBatch: 1 },
  { task: 'Store batches of 100', perBatch: 100 },
  {
    task: 'Store batches with text',
    perBatch: 20,
    createText: createOutputs(),
    goal: 3.6,
    memoryGoal: 3.8,
  },
];
/** A scan only parses the lines with `text`, whose quote rules out nearly all tool output. */
const SEARCHES = [
  { attribute: 'type', value: 'tool.failed', text: 'failed"', goal: 0.5 },
  { attribute: 'severity', value: 'error', text: 'error"', goal: 1 },
];

const startCollector = (folder, variables) =>
  startProgram('collector', {
    AEP_STORE: folder,
    // The programs that it's compared with don't wait for the disk either.
    AEP_SYNCHRONOUS: 'normal',
    AEP_LOCAL_READ: 'full',
    ...variables,
  });
const SERVERS = {
  aepkit: startCollector,
  [FLAGGED]: (folder) => startCollector(folder, { NODE_OPTIONS: '--max-semi-space-size=16' }),
  [BARE]: startBareNode,
  ...(hasOtelcol && {
    'otelcol, JSON': (folder) => startOtelcol(folder, 'json'),
    'otelcol, protobuf': (folder) => startOtelcol(folder, 'protobuf'),
  }),
};

const toTargets = (goal) => goal && { [BARE]: Number((1 / goal).toPrecision(3)) };
const sumBytes = (folder) =>
  readdirSync(folder).reduce((sum, name) => sum + statSync(join(folder, name)).size, 0);
const readPeakMb = ({ pid }) =>
  (1024 * /VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))[1]) / 1e6;

async function compareStoring({ task, goal, memoryGoal, ...shape }) {
  const sides = [];
  for (const [name, start] of Object.entries(SERVERS)) {
    if (name === FLAGGED && memoryGoal === undefined) continue;
    const folder = createHome();
    sides.push({ name, folder, server: await start(folder), events: 0 });
  }
  async function takeTurns(rounds) {
    for (let round = 0; round < rounds; round += 1) {
      for (const [index, side] of sides.entries()) {
        const { events } = await load(side.server, { ...shape, prefix: `s${index}` }, ROUND_MS);
        side.events += events;
      }
    }
    return Promise.all(
      sides.map(async ({ server, events }) => ({ events, ...(await server.used()) })),
    );
  }
  const before = await takeTurns(WARM_UP_ROUNDS);
  const after = await takeTurns(ROUNDS);

  const times = {};
  const memory = {};
  for (const [index, { name, folder, server, events }] of sides.entries()) {
    times[name] = (1e6 * (after[index].cpu - before[index].cpu)) / (events - before[index].events);
    memory[name] = readPeakMb(server);
    await server.stop();
    if (sumBytes(folder) < events * MIN_STORED_BYTES) throw new Error(`${name} has lost Events`);
    rmSync(folder, { recursive: true });
  }
  const { aepkit: ours, [FLAGGED]: flagged, ...peers } = times;
  bench.compare(task, { unit: 'µs of CPU', ours, peers, targets: toTargets(goal) });
  if (memoryGoal === undefined) return;
  for (const { name } of sides) {
    bench.row(`Peak memory: ${name}`, Math.round(memory[name]), { unit: 'MB' });
  }
  bench.row(`aepkit's memory against ${BARE}`, memory.aepkit / memory[BARE], {
    atMost: memoryGoal,
  });
  bench.row("aepkit's time with the flag against without", flagged / ours);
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
    const [task, unit] = [`Search by ${attribute}`, 'ms of CPU'];
    bench.compare(task, { unit, ours: server, peers, targets: toTargets(goal) });
    bench.compare(`${task}, with aep tail`, {
      unit,
      ours: command,
      peers: hasJq ? { [GREP]: peers[GREP] } : {},
    });
  }
  await Promise.all([collector.stop(), bare.stop()]);
}

const bench = openBench('collector');
if (process.platform === 'linux') {
  if (!hasOtelcol) bench.say("OTELCOL isn't set, so the OpenTelemetry Collector is left out");
  for (const each of LOADS) await compareStoring(each);
  await compareSearching();
}
bench.done();
