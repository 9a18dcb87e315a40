// Measures work that must not grow with the history, on about 1 GB. Generating that takes minutes,
// so you can pass a history file instead. It is copied.
import { copyFileSync, mkdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { openBench, size } from '@aepkit/bench-kit';

import { createHome, startProgram } from './lib/program.mjs';
import { writeSessions } from './lib/sessions.mjs';

const { say, row, done } = openBench('growth');
const HOME = createHome();
const path = join(HOME, '.local/share/aepkit/history.sqlite');
const given = process.argv.find((argument) => argument.endsWith('.sqlite'));
mkdirSync(dirname(path), { recursive: true });
if (given === undefined) await writeSessions(path, size(19_000, 30));
else copyFileSync(given, path);
say(`a history of ${Math.round(statSync(path).size / 1e6)} MB`);

const monitor = await startProgram('monitor', { HOME });
await monitor.ask('api/sessions');

async function request(target, init) {
  const response = await fetch(`http://127.0.0.1:${monitor.port}/${target}`, init);
  const body = await response.text();
  if (!response.ok) throw new Error(body);
}

async function time(work) {
  const start = performance.now();
  await work();
  return performance.now() - start;
}

for (const [type, title] of [
  ['attention.*', 'no match'],
  ['run.failed', 'a few matches'],
]) {
  const query = new URLSearchParams({
    from: 'all',
    live: '0',
    filter: JSON.stringify({ type }),
  });
  const ms = await time(() => request(`stream?${query}`));
  row(`replay of ${type} from all, ${title}`, ms, { unit: 'ms' });
}

async function post(seq) {
  const about = { source: 'aep://bench/agent/live', agent: 'live', session: 'live', seq };
  const event = {
    aep: '0.1',
    id: `live-${seq}`,
    type: 'progress.status',
    time: new Date(),
    ...about,
  };
  const headers = { 'aep-version': '0.1', 'content-type': 'application/json' };
  await request('events', { method: 'POST', headers, body: JSON.stringify(event) });
}

await post(0);
const deletion = time(() =>
  monitor.ask('api/delete', { method: 'POST', body: '{"sessionIds":[10]}' }),
);
const waits = [];
do waits.push(await time(() => post(waits.length + 1)));
while ((await Promise.race([sleep(20), deletion])) === undefined);
row('deleting one session', await deletion, { unit: 'ms' });
row('longest wait of a POST while deleting', Math.max(...waits), { unit: 'ms', atMost: 1000 });
await monitor.stop();
done();
