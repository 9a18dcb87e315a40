// Measures the time from a POST to an SSE consumer, at 50 Events per second. The servers take turns
// after every Event.
import { connect } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';

import { median, openBench, size } from '@aepkit/bench-kit';

import { eventText } from './lib/events.mjs';
import { startProgram } from './lib/program.mjs';

const ROUNDS = size(3, 1);
const EVENTS = size(300, 10);
const GAP_MS = size(20, 1);

const { row, done } = openBench('latency');
let seq = 0;

/** A stream and a connection for posting. `send` resolves when the Event arrives on the stream. */
async function open(role) {
  const server = await startProgram(role);
  let waiting;
  let seen = '';
  const stream = connect(server.port, '127.0.0.1').setNoDelay(true);
  const begun = new Promise((resolve) => stream.once('data', resolve));
  stream.on('data', (chunk) => {
    if (waiting === undefined) return;
    seen += chunk.latin1Slice();
    if (!seen.includes(waiting.id)) return;
    seen = '';
    waiting.came(performance.now());
  });
  stream.write('GET /stream HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n');
  await begun;
  const post = connect(server.port, '127.0.0.1').setNoDelay(true);
  post.resume();
  return {
    async send() {
      seq += 1;
      const id = `01J9ZK3V5M${String(seq).padStart(16, '0')}`;
      const body = eventText(seq, { id });
      const came = new Promise((resolve) => {
        waiting = { id, came: resolve };
      });
      const start = performance.now();
      post.write(
        `POST /events HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json\r\nAEP-Version: 0.1\r\nContent-Length: ${body.length}\r\n\r\n${body}`,
      );
      return (await came) - start;
    },
    stop() {
      stream.destroy();
      post.destroy();
      return server.stop();
    },
  };
}

const percentile = (values, share) =>
  values.toSorted((a, b) => a - b)[Math.min(values.length - 1, Math.floor(values.length * share))];

const roles = size(['relay', 'monitor'], ['relay']);
const sides = [];
for (const role of roles) sides.push(await open(role));
for (let count = 0; count < size(50, 2); count += 1) for (const side of sides) await side.send();
const rounds = [];
for (let round = 0; round < ROUNDS; round += 1) {
  const found = sides.map(() => []);
  for (let count = 0; count < EVENTS; count += 1) {
    for (const [at, side] of sides.entries()) found[at].push(await side.send());
    await pause(GAP_MS);
  }
  rounds.push(found);
}
for (const [at, role] of roles.entries()) {
  for (const percent of [50, 99]) {
    const ms = median(rounds.map((found) => percentile(found[at], percent / 100)));
    row(`From a POST to an SSE consumer of aep ${role}, p${percent}`, ms, { unit: 'ms' });
  }
}
for (const side of sides) await side.stop();
done();
