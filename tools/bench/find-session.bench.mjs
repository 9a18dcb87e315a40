// A restarted collector on files: the processor time to read one session of ten Events from 500 MB,
// against the same from 5 MB. All other sessions have ten Events too.
import { join } from 'node:path';

import { median, openBench, size } from '@aepkit/bench-kit';

import { eventText } from './lib/events.mjs';
import { createHome, startProgram } from './lib/program.mjs';

const LARGE_BATCHES = size(7500, 20);
const SMALL_BATCHES = size(75, 10);
const SESSIONS_PER_BATCH = 10;
const SESSION_EVENTS = 10;
const ROUNDS = size(15, 1);
const READS_PER_ROUND = size(40, 1);
const HEADERS = { 'aep-version': '0.1', 'content-type': 'application/x-ndjson' };

const range = (length) => Array.from({ length }, (_, index) => index);

/** Fills a new store, and restarts its collector. The session `spread` runs through all of it. */
async function openStore(batches) {
  const variables = { AEP_STORE: join(createHome(), 'events') };
  const before = await startProgram('collector', variables);
  for (const batch of range(batches)) {
    const lines = range(SESSIONS_PER_BATCH).flatMap((index) => {
      const session = `s${batch * SESSIONS_PER_BATCH + index}`;
      return range(SESSION_EVENTS).map((seq) => eventText(seq, { session }));
    });
    const [seq, next] = [batch, batch + 1].map((at) => Math.ceil((at * SESSION_EVENTS) / batches));
    if (seq < next) lines.push(eventText(seq, { session: 'spread' }));
    const request = { method: 'POST', headers: HEADERS, body: lines.join('\n') };
    const response = await fetch(`http://127.0.0.1:${before.port}/events`, request);
    const answer = await response.text();
    if (response.status !== 202) throw new Error(answer);
  }
  await before.stop();
  return { ...(await startProgram('collector', variables)), batches };
}

/** Returns the collector's processor time per read, in milliseconds. */
async function measure(collector, { toQuery, events }) {
  const before = await collector.used();
  for (let read = 0; read < READS_PER_ROUND; read += 1) {
    const session = `s${Math.floor(Math.random() * collector.batches * SESSIONS_PER_BATCH)}`;
    const query = new URLSearchParams({ live: '0', ...toQuery(session) });
    const body = await (await fetch(`http://127.0.0.1:${collector.port}/stream?${query}`)).text();
    if (body.match(/^data:/gm)?.length !== events) throw new Error(`${query} returned ${body}`);
  }
  return (1000 * ((await collector.used()).cpu - before.cpu)) / READS_PER_ROUND;
}

const all = (session) => ({ from: 'all', filter: JSON.stringify({ session }) });
const withCursor = (session) => ({ ...all(session), 'aepkit.cursor': '' });
const byPosition = (session) => ({ from: JSON.stringify([{ session, epoch: 0, seq: 3 }]) });
const READS = {
  'a short session': { toQuery: all, events: 10 },
  'a short session, with a cursor': { toQuery: withCursor, events: 10 },
  'a short session, by position': { toQuery: byPosition, events: 6 },
  'a session that spans the log': { toQuery: () => withCursor('spread'), events: 10 },
};

// Each collector and folder has an exit listener.
process.setMaxListeners(20);
const bench = openBench('find-session');
const collectors = [await openStore(LARGE_BATCHES), await openStore(SMALL_BATCHES)];
for (const [name, read] of Object.entries(READS)) {
  const times = collectors.map(() => []);
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const [at, collector] of collectors.entries()) {
      times[at].push(await measure(collector, read));
    }
  }
  const [large, small] = times.map(median);
  bench.row(`${name}: CPU time from 500 MB, against 5 MB`, large / small, {
    atMost: 2,
    note: `${large.toFixed(1)} ms and ${small.toFixed(1)} ms`,
  });
}
for (const collector of collectors) await collector.stop();
bench.done();
