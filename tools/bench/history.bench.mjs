// Measures how long a monitor takes to list, search and analyze a history of 5,000 sessions.
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { median, openBench, size } from '@aepkit/bench-kit';

import { AEP, createHome, runTimed, startProgram } from './lib/program.mjs';
import { writeSessions } from './lib/sessions.mjs';

const SESSIONS = size(5000, 30);
const ROUNDS = size(9, 1);
const LIST_MS = 100;
const INSIGHTS_MS = 1000;

const MONTH_AGO = Date.now() - 30 * 86_400_000;
const FILTERS = [
  'project=shop',
  'branch=main',
  'agent=codex',
  'outcome=failed,limited',
  `since=${MONTH_AGO}`,
  'person=owner',
  'folder=~/code/acme',
  'title=webhook',
  'current=true',
  `project=shop&branch=main&agent=claude-code&outcome=done&since=${MONTH_AGO}`,
];
const SORTS = ['latest', 'oldest', 'started', 'cost', 'changes', 'turns', 'title'];

const { say, row, done } = openBench('history');
const HOME = createHome();
const events = await writeSessions(join(HOME, '.local/share/aepkit/history.sqlite'), SESSIONS);
say(`${SESSIONS} sessions with ${events} Events`);
const monitor = await startProgram('monitor', { HOME });

async function time(work) {
  const start = performance.now();
  await work();
  return performance.now() - start;
}

/** Returns the median time of a request, in milliseconds. */
async function measure(path) {
  const times = [];
  for (let round = 0; round < ROUNDS; round += 1) times.push(await time(() => monitor.ask(path)));
  return median(times);
}

/** Records the slowest of some requests. */
async function slowest(title, paths, atMost) {
  const results = [];
  for (const path of paths) results.push({ path, ms: await measure(path) });
  const { path, ms } = results.reduce((a, b) => (b.ms > a.ms ? b : a));
  const typical = median(results.map((each) => each.ms)).toFixed(0);
  const note = paths.length > 1 ? `${path}; typically ${typical} ms` : undefined;
  row(title, ms, { unit: 'ms', atMost, note });
}

const firstMs = await time(() => monitor.ask('api/sessions'));
row('list sessions, just after startup', firstMs, { unit: 'ms' });

const { total, next } = await monitor.ask('api/sessions?limit=10');
if (total.sessions !== SESSIONS) throw new Error(`the list has ${total.sessions} sessions`);

const lists = ['', ...FILTERS].flatMap((filter) =>
  SORTS.map((sort) => `api/sessions?sort=${sort}&${filter}`),
);
await slowest('list sessions, slowest filter and sort order', lists, LIST_MS);
const pages = [`before=${next}`, 'perProject=5', 'limit=500'];
await slowest(
  'list sessions, paged or grouped',
  pages.map((query) => `api/sessions?${query}`),
  LIST_MS,
);
await slowest('load the filter options', ['api/facets', 'api/facets?project=shop'], LIST_MS);
await slowest('search for a rare phrase', ['api/search?text="ticket 17)"']);
await slowest('search for a word that 9% of sessions contain', ['api/search?text=webhook']);
await slowest('search for a word that every session contains', ['api/search?text=test']);

row('insights, first request', await time(() => monitor.ask('api/insights')), { unit: 'ms' });
await slowest('insights, 30 days', ['api/insights', 'api/insights?project=shop'], INSIGHTS_MS);
await slowest('insights, all 90 days', ['api/insights?since=0']);
const { failures } = await monitor.ask('api/insights');
const finding = failures.rows[0]?.finding ?? 'f0000000';
await slowest('list the sessions behind a finding', [
  `api/sessions?finding=${finding}&since=${MONTH_AGO}`,
]);

const idle = await timeHooks(() => sleep(size(1000, 1)));
const busy = await timeHooks(() => measure('api/insights'));
row('hook latency while Insights loads, p95', busy.p95, {
  unit: 'ms',
  atMost: 60,
  note: `${idle.p95.toFixed(0)} ms when idle; longest ${busy.longest.toFixed(0)} ms`,
});

/** Times the hook calls of a live session for as long as some work takes. */
async function timeHooks(work) {
  const ended = work().then(() => true);
  const times = [];
  do {
    const body = JSON.stringify({
      session_id: 'live',
      hook_event_name: 'PostToolUse',
      tool_name: 'Bash',
      tool_use_id: randomUUID(),
      tool_input: { command: 'npm test' },
    });
    times.push(await time(() => monitor.ask('hooks/claude-code', { method: 'POST', body })));
  } while (!(await Promise.race([sleep(20, false), ended])));
  times.sort((a, b) => a - b);
  return { p95: times[Math.floor(0.95 * times.length)], longest: times.at(-1) };
}

const list = () => runTimed([process.execPath, AEP, 'sessions'], monitor.env);
row('aep sessions', await time(list), { unit: 'ms' });
await monitor.stop();
row('aep sessions, without a monitor', await time(list), { unit: 'ms' });
done();
