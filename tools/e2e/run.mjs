// Runs real agents against a scripted model, and checks that aepkit agrees with their terminal.
import { spawnSync } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';

import { loadCases, selectCases } from './lib/cases.mjs';
import { write } from './lib/files.mjs';
import { findLatest, install } from './lib/install.mjs';
import { closeBrowser } from './lib/page.mjs';
import { play } from './lib/play.mjs';
import { interruption } from './lib/wait.mjs';

const USAGE = `Usage: npm run test:agents -- [OPTION…] [NAME…]

A NAME is a scenario (rename), a file in scenarios (commands), an agent (codex), or an agent with
one of the others (codex/clear). Without a name, the cases in core.txt run.

  --all         Without a name: run every case, as the nightly workflow does.
  --list        List the cases, and run none.
  --latest      Use the newest agents in place of the pinned ones.
  --jobs N      Run N cases together (default: JOBS, or one more than the cores).
  --logs DIR    Write the steps and the last screen of each case into this folder.
  --trace       Add hooks, transcript lines, status file and processes to the logs.

  AEPKIT_AGENTS   Folder for the installed agents (default: ~/.cache/aepkit-e2e).
  PATIENCE        Seconds until aepkit has to agree with the terminal (default: 20).
  AGENT_PATIENCE  Seconds until the agent has to do what the scenario assumes (default: 90).
  PICTURES        Folder for pictures of the page.

For the verdicts, see tools/e2e/README.md.`;

/** A case spends much of its time waiting, so one for each core leaves the machine partly idle. */
const JOBS = process.env.JOBS ?? String(availableParallelism() + 1);

const OPTIONS = {
  help: { type: 'boolean' },
  all: { type: 'boolean' },
  list: { type: 'boolean' },
  latest: { type: 'boolean' },
  jobs: { type: 'string', default: JOBS },
  logs: { type: 'string' },
  trace: { type: 'boolean' },
};

try {
  await main();
} catch (error) {
  console.error(error.message);
  process.exitCode = 2;
}

async function main() {
  const { values: flags, positionals } = parseArgs({ options: OPTIONS, allowPositionals: true });
  if (flags.help) return console.log(USAGE);
  if (!/^[1-9]\d*$/.test(flags.jobs)) throw new Error('--jobs must be a positive integer');
  const cases = selectCases(await loadCases(), positionals, flags);
  if (flags.list) {
    for (const { name, scenario } of cases) console.log(`${name.padEnd(48)} ${scenario.expects}`);
    return;
  }
  if (spawnSync('tmux', ['-V']).status !== 0) {
    console.log('skipping all cases: the agents run in tmux. Install it');
    return summarize(cases.map(() => 'skip'));
  }

  const paths = await installAgents(cases, flags);
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(name, () => interruption.abort());
  const verdicts = await playAll(cases, paths, flags).finally(closeBrowser);
  if (interruption.signal.aborted) throw new Error('interrupted');
  summarize(verdicts);
}

/** Returns the PATH for each package that the cases need. */
async function installAgents(cases, { latest }) {
  const agents = cases.flatMap(({ agent, scenario }) => [agent, scenario.otherAgent ?? agent]);
  const pinned = new Map(agents.map((agent) => [agent.package, agent]));
  const paths = [...pinned].map(async ([name, agent]) => {
    const version = latest ? await findLatest(name) : agent.version;
    const path = await install(agent, version);
    console.log(`${name} ${version}`);
    return [name, path];
  });
  return new Map(await Promise.all(paths));
}

async function playAll(cases, paths, flags) {
  const verdicts = [];
  const queue = cases.values();

  async function playAndReport(next) {
    const start = performance.now();
    const path = [next.agent, next.scenario.otherAgent ?? []]
      .flat()
      .map((agent) => paths.get(agent.package))
      .join(':');
    const result = await play(next, { path, isTraced: flags.trace });
    if (!interruption.signal.aborted) report(next, result, performance.now() - start, flags);
    return result.verdict;
  }

  async function work() {
    for (const next of queue) {
      let verdict = await playAndReport(next);
      // That verdict is about the agent, which can lose a key on a busy machine. A fault of aepkit
      // never gets a second attempt.
      if (verdict === 'BROKEN') verdict = await playAndReport(next);
      if (interruption.signal.aborted) return;
      verdicts.push(verdict);
    }
  }
  await Promise.all(Array.from({ length: Number(flags.jobs) }, work));
  return verdicts;
}

function report({ name, scenario, knownFailure }, { verdict, faults, log }, ms, { logs }) {
  const notes = {
    pass: [],
    skip: faults,
    known: [knownFailure],
    FIXED: ['It passes. Take it off tools/e2e/known-failures.txt.'],
  };
  console.log(`${verdict.padEnd(6)} ${name} (${Math.round(ms / 1000)} s)  ${scenario.expects}`);
  for (const line of notes[verdict] ?? faults) console.log(`       ${line}`);
  if (logs !== undefined) write(join(logs, `${name.replace('/', '.')}.txt`), log);
  // In CI, the output is all that remains of a failure.
  else if (process.env.CI && !(verdict in notes)) console.log(log);
}

/** Known failures count as skipped: they neither pass nor fail the run. */
function summarize(verdicts) {
  const count = (wanted) => verdicts.filter((verdict) => verdict === wanted).length;
  const passed = count('pass');
  const skipped = count('known') + count('skip');
  const failed = verdicts.length - passed - skipped;
  const counts = [`${passed} passed`, `${failed} failed`];
  if (skipped > 0) counts.push(`${skipped} skipped`);
  console.log(`tests: ${counts.join(', ')}`);
  process.exitCode = failed > 0 ? 1 : 0;
}
