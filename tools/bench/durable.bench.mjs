// Processor time for storing Events in batches: a relay on each log, and NATS JetStream with file
// storage and deduplication. It needs Linux, and leaves out nats-server or PostgreSQL if missing.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

import { median, openBench, size } from '@aepkit/bench-kit';
import { hasPostgres, startPostgres } from '@aepkit/testkit/postgres';

import { eventText } from './lib/events.mjs';
import { load } from './lib/http-load.mjs';
import { createHome, readTreeCpu, startProgram } from './lib/program.mjs';

const SHAPE = { perBatch: 100 };
const SENDERS = 16;
const ROUND_MS = size(2000, 100);
const ROUNDS = size(5, 1);

async function startRelay(variables, readOtherCpu = () => 0) {
  const relay = await startProgram('relay', variables);
  const used = async () => ({ cpu: (await relay.used()).cpu + readOtherCpu() });
  return { run: () => load({ ...relay, used }, SHAPE, ROUND_MS), stop: relay.stop };
}

async function startRelayOnPostgres() {
  const postgres = await startPostgres();
  const variables = { AEP_STORE: postgres.url, PGPASSWORD: postgres.password };
  const relay = await startRelay(variables, () => readTreeCpu(postgres.pid));
  return { ...relay, stop: () => relay.stop().then(postgres.remove) };
}

/** Returns a function that sends NATS requests, and waits for all of their replies. */
function connectNats(port, inbox) {
  const socket = connect(port, '127.0.0.1')
    .on('error', () => undefined)
    .setNoDelay();
  const reader = createInterface(socket).on('error', () => undefined);
  const lines = reader[Symbol.asyncIterator]();
  socket.write(`CONNECT {"verbose":false,"headers":true}\r\nSUB ${inbox} 1\r\n`);
  let id = 0;
  return async (subject, bodies) => {
    const requests = bodies.map((body) => {
      const head = `NATS/1.0\r\nNats-Msg-Id: ${inbox}-${id++}\r\n\r\n`;
      return `HPUB ${subject} ${inbox} ${head.length} ${Buffer.byteLength(head + body)}\r\n${head}${body}\r\n`;
    });
    socket.write(requests.join(''));
    for (let left = bodies.length; left > 0;) {
      const { value: line } = await lines.next();
      if (line.includes('"error"')) throw new Error(line);
      if (line === 'PING') socket.write('PONG\r\n');
      if (line.startsWith('{')) left -= 1;
    }
  };
}

async function startJetStream() {
  const child = spawn('nats-server', ['-js', '-a', '127.0.0.1', '-p', '-1', '-sd', createHome()]);
  process.once('exit', () => child.kill('SIGKILL'));
  let output = '';
  while (!output.includes('Server is ready')) output += await once(child.stderr, 'data');
  const port = Number(/client connections on [\d.]+:(\d+)/.exec(output)[1]);
  const senders = Array.from({ length: SENDERS }, (_, index) => connectNats(port, `in${index}`));
  await senders[0]('$JS.API.STREAM.CREATE.e', ['{"name":"e","subjects":["e.*"],"storage":"file"}']);
  const batch = Array.from({ length: SHAPE.perBatch }, (_, seq) => eventText(seq));
  return {
    async run() {
      const before = readTreeCpu(child.pid);
      const end = performance.now() + ROUND_MS;
      let events = 0;
      async function keepSending(send, index) {
        for (; performance.now() < end; events += batch.length) await send(`e.${index}`, batch);
      }
      await Promise.all(senders.map(keepSending));
      return { cpu: events / (readTreeCpu(child.pid) - before), wall: events / (ROUND_MS / 1000) };
    },
    stop: () => child.kill('SIGKILL'),
  };
}

const bench = openBench('durable');
const isLinux = process.platform === 'linux';
const sides = {
  memory: await startRelay(),
  files: await startRelay({ AEP_STORE: join(createHome(), 'events') }),
};
if (isLinux && hasPostgres) sides.PostgreSQL = await startRelayOnPostgres();
if (isLinux && spawnSync('nats-server', ['-v']).status === 0) {
  sides.JetStream = await startJetStream();
} else bench.say('nats-server is missing, so there are no ratios');

const runs = [];
// The first round only warms up.
for (let round = 0; round <= ROUNDS; round += 1) {
  for (const [name, side] of Object.entries(sides)) {
    runs.push({ name, round, ...(await side.run()) });
  }
}
const rate = (side, kind) =>
  median(runs.filter(({ name, round }) => name === side && round > 0).map((run) => run[kind]));
for (const [name, side] of Object.entries(sides)) {
  const note = `${Math.round(rate(name, 'wall'))} Events a second`;
  bench.row(`${name}: CPU time per Event`, 1e6 / rate(name, 'cpu'), { unit: 'µs', note });
  await side.stop();
}
for (const [name, atLeast] of Object.entries({ files: 0.5, PostgreSQL: 0.2 })) {
  if (!(name in sides && 'JetStream' in sides)) continue;
  bench.compare(`Relay: store an Event in ${name}`, {
    unit: 'µs of CPU',
    ours: 1e6 / rate(name, 'cpu'),
    peers: { 'NATS JetStream': 1e6 / rate('JetStream', 'cpu') },
    atLeast,
  });
}
bench.done();
