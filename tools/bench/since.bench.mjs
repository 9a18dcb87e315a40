// What the last ten minutes cost behind a long history on files. Only Linux can tell what was read.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { median, openBench, size } from '@aepkit/bench-kit';
import { openFileLog } from '@aepkit/log-jsonl';

import { eventText } from './lib/events.mjs';
import { AEP, createHome, runTimed, startProgram } from './lib/program.mjs';

const AGE_MS = 6 * 3_600_000;
const BATCH_EVENTS = 1000;
const FILE_MB = 17;
const MAX_MB = 4000;
const ROUNDS = size(5, 1);

/** Returns a session of about 600 kB that's dated now, and has one failure. */
function createSession(session) {
  const time = new Date(Date.now()).toISOString();
  return Array.from({ length: BATCH_EVENTS }, (_, seq) => {
    const type = seq === 0 ? 'tool.failed' : 'tool.completed';
    const event = { ...JSON.parse(eventText(seq, { session })), time, type };
    return { event, json: JSON.stringify(event) };
  });
}

/** The recent session shares its file with old ones, as it would without a restart. */
async function fillStore(megabytes) {
  const path = join(createHome(), 'events');
  const { now } = Date;
  Date.now = () => now() - AGE_MS;
  const log = await openFileLog({ path, maxBytes: MAX_MB * 1e6, bufferBytes: 1 });
  while (log.bytes() < megabytes * 1e6) await log.append(createSession(`old${log.offset()}`));
  Date.now = now;
  await log.append(createSession('recent'));
  await log.close();
  return { AEP_STORE: path, AEP_STORE_MB: String(MAX_MB) };
}

function readMegabytes({ pid }) {
  if (process.platform !== 'linux') return Number.NaN;
  return /rchar: (\d+)/.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))[1] / 1e6;
}

/** Returns the number of Events, and the processor time of both sides. */
async function search(collector, ...flags) {
  const before = await collector.used();
  const command = [process.execPath, AEP, 'tail', '--no-follow', ...flags];
  const { stdout, cpu } = await runTimed(command, collector.env);
  const after = await collector.used();
  return { count: stdout.split('\n').length - 1, cpu: cpu + after.cpu - before.cpu };
}

const bench = openBench('since');
for (const megabytes of [size(300, 1), size(2000, 2)]) {
  const collector = await startProgram('collector', await fillStore(megabytes));
  const before = readMegabytes(collector);
  const { count, cpu } = await search(collector, '--since', '10m');
  if (count !== BATCH_EVENTS) throw new Error(`--since found ${count} Events`);
  const read = readMegabytes(collector) - before;
  bench.row(`read for ten minutes behind ${megabytes} MB, against one file`, read / FILE_MB, {
    atMost: 1.1,
    note: `${read.toFixed(1)} MB in ${cpu.toFixed(1)} s`,
  });

  const ratios = [];
  for (let round = 0; round < ROUNDS; round += 1) {
    const bounded = await search(collector, '--type', 'tool.failed', '--since', '1d');
    const unbounded = await search(collector, '--type', 'tool.failed');
    if (bounded.count !== unbounded.count) throw new Error('the two searches differ');
    ratios.push(bounded.cpu / unbounded.cpu);
  }
  bench.row(`a search of ${megabytes} MB by type: with --since, against without`, median(ratios), {
    atMost: 1.2,
  });
  await collector.stop();
}
bench.done();
