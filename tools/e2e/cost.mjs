// Measures how much longer real agents take with our hooks.
//
//   node tools/e2e/cost.mjs AGENT… [--rounds N] [--calls N]
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { median, openBench } from '@aepkit/bench-kit';

import { AGENTS } from './lib/agents/index.mjs';
import { install } from './lib/install.mjs';
import { findProcesses } from './lib/processes.mjs';
import { createStage } from './lib/stage.mjs';

const MAX_RATIO = 1.35;
/** Linux states processor time in ticks of this length. */
const TICK_MS = 10;

const { values: flags, positionals: names } = parseArgs({
  options: { rounds: { type: 'string', default: '5' }, calls: { type: 'string', default: '5' } },
  allowPositionals: true,
});
const known = AGENTS.filter(({ oneShot }) => oneShot !== undefined);
const chosen = names.map((wanted) => known.find(({ name }) => name === wanted));
const roundCount = Number(flags.rounds);
const callCount = Number(flags.calls);
const hasCounts = isCount(roundCount, 1) && isCount(callCount, 2);
if (chosen.length === 0 || chosen.includes(undefined) || !hasCounts) {
  console.error('Usage: node tools/e2e/cost.mjs AGENT… [--rounds N] [--calls N]');
  console.error(`The agents are ${known.map(({ name }) => name).join(', ')}.`);
  process.exit(2);
}

const bench = openBench('cost');
for (const agent of chosen) await measure(agent, roundCount);

function isCount(value, min) {
  return Number.isInteger(value) && value >= min;
}

/** Runs an agent in turn without hooks, with ours, and with hooks that only read their input. */
async function measure(agent, rounds) {
  const path = await install(agent, agent.version);
  const create = (withoutHooks) =>
    createStage({ agent, path, scenario: { withoutHooks, withoutTerminal: true } });
  const plain = create(true);
  const hooked = create(false);
  const empty = agent.loadsPlugin ? undefined : create(false);
  const runs = new Map([plain, hooked, empty].filter(Boolean).map((t) => [t, []]));
  try {
    for (const t of runs.keys()) await t.open();
    await plain.aep.stop();
    if (empty) await emptyHooks(empty);
    for (let round = 0; round <= rounds; round++) {
      for (const [t, times] of runs) times.push(await timeRun(t));
    }
    await checkStored(hooked, (rounds + 1) * callCount);
  } finally {
    for (const t of runs.keys()) await t.close();
  }

  const findMedian = (t, name) => {
    // The first round is a warm-up.
    const counted = runs.get(t).slice(1);
    return median(counted.flatMap((run) => run[name]));
  };
  const compare = (t, name) => [findMedian(plain, name), findMedian(t, name)];
  report(`${agent.name}, a run with ${callCount} calls`, compare(hooked, 'runMs'), {
    atMost: MAX_RATIO,
  });
  report(`${agent.name}, its processor time`, compare(hooked, 'processorMs'));
  report(`${agent.name}, one call`, compare(hooked, 'callsMs'));
  if (empty === undefined) return;
  report(`${agent.name}, a run with empty hooks`, compare(empty, 'runMs'));
  report(`${agent.name}, one call with empty hooks`, compare(empty, 'callsMs'));
}

/** If the launcher is empty, the command line of a hook runs `cat >/dev/null` in its place. */
async function emptyHooks(t) {
  await t.aep.stop();
  writeFileSync(join(t.home, '.local/share/aepkit/hook/launch'), '');
}

/** Runs one prompt. `callsMs` has the times between the requests for two calls in a row. */
async function timeRun(t) {
  const times = [];
  const steps = Array.from({ length: callCount }, (_, index) => {
    const call = t.agent.run(`echo ${index}`);
    const input = () => {
      times[index] = performance.now();
      return call.input;
    };
    return { calls: [{ ...call, input }] };
  });
  const running = await findProcesses(t.home);
  const usedBefore = readProcessorMs(running);
  const start = performance.now();
  await t.runOnce('Run them all', [...steps, { text: 'Done.' }]);
  return {
    runMs: performance.now() - start,
    processorMs: readProcessorMs(running) - usedBefore,
    callsMs: times.slice(1).map((time, index) => time - times[index]),
  };
}

/** Returns the processor time of our ended children, and of running processes: the monitor. */
function readProcessorMs(running) {
  const ticks = running.reduce((sum, { pid }) => sum + readTicks(pid).own, 0);
  return (ticks + readTicks('self').children) * TICK_MS;
}

function readTicks(pid) {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1).split(' ');
  const [user, system, childUser, childSystem] = fields.slice(11, 15).map(Number);
  return { own: user + system, children: childUser + childSystem };
}

/** Hooks that do not run would cost nothing. */
async function checkStored(t, expected) {
  const count = async () => (await t.aep.sessions()).reduce((sum, { calls }) => sum + calls, 0);
  if (!(await t.expect('stored calls', count, expected))) throw new Error(t.faults.join('\n'));
}

function report(title, [withoutMs, withMs], target) {
  const note = `${Math.round(withMs)} ms against ${Math.round(withoutMs)} ms`;
  bench.row(title, withMs / withoutMs, { ...target, note });
}
