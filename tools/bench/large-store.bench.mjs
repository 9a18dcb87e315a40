// A collector on files: its start with 4 GB against 50 MB, and its processor time for ingest and
// for reading one session with 1,250 files, as in a store of 20 GB, against 30 files.
import { join } from 'node:path';

import { median, openBench, size } from '@aepkit/bench-kit';
import { openFileLog } from '@aepkit/log-jsonl';

import { eventText } from './lib/events.mjs';
import { createHome, startProgram } from './lib/program.mjs';

const SESSIONS_PER_BATCH = 10;
const SESSION_EVENTS = 10;
const BATCH_BYTES = SESSIONS_PER_BATCH * SESSION_EVENTS * 650;
const ROUNDS = size(9, 1);
const REQUESTS_PER_ROUND = size(100, 1);
const MAX_MB = 20_000;
const HEADERS = { 'aep-version': '0.1', 'content-type': 'application/x-ndjson' };

const range = (length) => Array.from({ length }, (_, index) => index);
const linesOf = (batch) =>
  range(SESSIONS_PER_BATCH).flatMap((index) =>
    range(SESSION_EVENTS).map((seq) => eventText(seq, { session: `s${batch}-${index}` })),
  );

async function fillStore(megabytes, files) {
  const path = join(createHome(), 'events');
  const pageSizes = files === undefined ? {} : { maxFileBytes: (megabytes * 1e6) / files };
  const log = await openFileLog({ path, maxBytes: MAX_MB * 1e6, bufferBytes: 1, pageSizes });
  for (const batch of range(Math.ceil((megabytes * 1e6) / BATCH_BYTES))) {
    await log.append(linesOf(batch).map((json) => ({ json, event: JSON.parse(json) })));
  }
  await log.close();
  return { AEP_STORE: path, AEP_STORE_MB: String(MAX_MB) };
}

/** Measures two things in turns, and reports the ratio of their medians. */
async function compare(name, pair, measure, atMost) {
  const times = [[], []];
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const [at, each] of pair.entries()) times[at].push(await measure(each));
  }
  const [large, small] = times.map(median);
  bench.row(name, large / small, {
    atMost,
    note: `${large.toFixed(1)} and ${small.toFixed(1)} ms`,
  });
}

async function timeStart(variables) {
  const startedAt = performance.now();
  const collector = await startProgram('collector', variables);
  const ms = performance.now() - startedAt;
  await collector.stop();
  return ms;
}

/** Returns a function that measures a collector's processor time for one request. */
const timeRequests = (toRequest) => async (collector) => {
  const before = await collector.used();
  for (const index of range(REQUESTS_PER_ROUND)) {
    const [path, init] = toRequest(index);
    const response = await fetch(`http://127.0.0.1:${collector.port}${path}`, init);
    const body = await response.text();
    if (!/^data:|"accepted"/m.test(body)) throw new Error(`${path} returned ${body}`);
  }
  return (1000 * ((await collector.used()).cpu - before.cpu)) / REQUESTS_PER_ROUND;
};

let posts = 0;
const post = () => {
  posts += 1;
  return ['/events', { method: 'POST', headers: HEADERS, body: linesOf(`new${posts}`).join('\n') }];
};
const read = (index) => {
  const filter = JSON.stringify({ session: `s${index * size(10, 1)}-0` });
  return [`/stream?${new URLSearchParams({ from: 'all', live: '0', filter })}`];
};

// Each collector and folder has an exit listener.
process.setMaxListeners(20);
const bench = openBench('large-store');
const stores = [await fillStore(size(4000, 2)), await fillStore(size(50, 1))];
await compare('start with 4 GB, against 50 MB', stores, timeStart, 1.5);

const collectors = [];
for (const files of [size(1250, 10), size(30, 2)]) {
  collectors.push(await startProgram('collector', await fillStore(size(400, 1), files)));
}
await compare('reading a session: 1,250 files, against 30', collectors, timeRequests(read), 1.5);
await compare('100 new Events: 1,250 files, against 30', collectors, timeRequests(post), 1.5);
for (const collector of collectors) await collector.stop();
bench.done();
