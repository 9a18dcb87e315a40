// Stores each line of a POST as a job of pg-boss, and answers after the commit. It sends its port
// to the parent.
//
//   node boss-server.mjs URL
import { hash } from 'node:crypto';

import { findPeer } from '@aepkit/bench-kit';

import { serveLines } from './line-server.mjs';

const QUEUE = 'events';

// Its default compression would cost it more than anything else does.
const options = '-c default_toast_compression=lz4';
const boss = new (findPeer('pg-boss').PgBoss)({
  connectionString: process.argv[2],
  options,
  supervise: false,
  schedule: false,
});
await boss.start();
await boss.createQueue(QUEUE);

/** A job's id is all that it deduplicates by, and has to be a UUID. */
function toJob(line) {
  const data = JSON.parse(line);
  const digest = hash('md5', `${data.source} ${data.id}`);
  return { id: digest.replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'), data };
}

let group;
let previous = Promise.resolve();

/** As in the collector, the requests that arrive during a commit share the next one. */
function store(_path, lines) {
  if (group === undefined) {
    const jobs = [];
    previous = previous.then(() => {
      group = undefined;
      return boss.insert(QUEUE, jobs);
    });
    group = jobs;
  }
  group.push(...lines.map(toJob));
  return previous;
}

const server = await serveLines(store);
process.on('message', () => process.send(process.cpuUsage()));
process.on('disconnect', () => process.exit());
process.send(server.address().port);
