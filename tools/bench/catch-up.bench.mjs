// A collector with a store: what a consumer gets after being away for 20,000 sessions, and what it
// costs to fill 512 MB of files, to start on them, and to catch up on all of them.
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';

import { openBench, size } from '@aepkit/bench-kit';
import { hasPostgres, startPostgres } from '@aepkit/testkit/postgres';

import { eventText } from './lib/events.mjs';
import { createHome, startProgram } from './lib/program.mjs';

const SESSIONS = size(20_000, 200);
/** Nearly 512 MB, in sessions of one batch. */
const FULL_EVENTS = size(770_000, 200);
const BATCH = 100;
const CURSOR = ': aepkit.cursor=';
const HEADERS = { 'aep-version': '0.1', 'content-type': 'application/x-ndjson' };

async function send({ port }, events, perSession) {
  for (let first = 0; first < events; first += BATCH) {
    const lines = Array.from({ length: BATCH }, (_, index) => {
      const session = `s${Math.floor((first + index) / perSession)}`;
      return eventText(index % perSession, { session });
    });
    const request = { method: 'POST', headers: HEADERS, body: lines.join('\n') };
    const response = await fetch(`http://127.0.0.1:${port}/events`, request);
    const answer = await response.text();
    if (response.status !== 202) throw new Error(answer);
  }
}

/** Returns the number of Events after a cursor, and the cursor after them. */
async function catchUp({ port }, cursor = '') {
  const response = await fetch(`http://127.0.0.1:${port}/stream?live=0&aepkit.cursor=${cursor}`);
  const result = { events: 0, cursor };
  for await (const line of createInterface(Readable.fromWeb(response.body))) {
    if (line.startsWith('data:')) result.events += 1;
    if (line.startsWith(CURSOR)) result.cursor = line.slice(CURSOR.length);
  }
  return result;
}

/** Sends Events while a consumer is away, restarts the collector, and lets it catch up. */
async function stayAway(variables, events, perSession) {
  const before = await startProgram('collector', variables);
  const { cursor } = await catchUp(before);
  const idle = await before.used();
  await send(before, events, perSession);
  const ingestSeconds = (await before.used()).cpu - idle.cpu;
  await before.stop();

  const collector = await startProgram('collector', variables);
  const startSeconds = (await collector.used()).cpu;
  const received = (await catchUp(collector, cursor)).events;
  const readSeconds = (await collector.used()).cpu - startSeconds;
  const bytes = collector.readMemory();
  await collector.stop();
  return { share: (100 * received) / events, ingestSeconds, startSeconds, readSeconds, bytes };
}

// Each collector and folder has an exit listener.
process.setMaxListeners(20);
const bench = openBench('catch-up');
const newFolder = () => ({ AEP_STORE: join(createHome(), 'events') });
const ALL = { unit: '%', atLeast: 100 };

const files = await stayAway(newFolder(), SESSIONS, 1);
bench.row('files: sessions received after missing 20,000', files.share, ALL);
bench.row(
  'files: CPU time to store a session of one Event',
  (1e6 * files.ingestSeconds) / SESSIONS,
  { unit: 'µs' },
);

if (hasPostgres) {
  const { url, password, remove } = await startPostgres();
  const { share } = await stayAway({ AEP_STORE: url, PGPASSWORD: password }, SESSIONS, 1).finally(
    remove,
  );
  bench.row('PostgreSQL: sessions received after missing 20,000', share, ALL);
}

const full = await stayAway(newFolder(), FULL_EVENTS, BATCH);
const perEvent = (seconds) => (1e6 * seconds) / FULL_EVENTS;
bench.row('full files: CPU time to store an Event', perEvent(full.ingestSeconds), { unit: 'µs' });
bench.row('full files: CPU time until the collector is ready', full.startSeconds, {
  unit: 's',
  atMost: 3,
});
bench.row('full files: Events received after missing all', full.share, ALL);
bench.row('full files: CPU time to catch up, per Event', perEvent(full.readSeconds), {
  unit: 'µs',
});
if (process.platform === 'linux') {
  bench.row('full files: memory afterward', full.bytes / 1e6, { unit: 'MB' });
}
bench.done();
