// Measures what a server spends on delivering live Events. Each server runs in a process of its
// own, and they take turns. The consumers are plain sockets in the first process, and their time
// counts for nobody.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { setImmediate } from 'node:timers/promises';

import { args, cpuSince, median, openBench, size, smoke } from './src/index.mjs';

const HOST = '127.0.0.1';
const BATCH = 20;
const WARM_UP_ROUNDS = size(4, 0);
const ROUNDS = size(9, 1);
const NOTE = 'x'.repeat(380);

/** Each consumer wants one of the `subjects`. A round sends this many `events`. */
const SHAPES = {
  all: { title: '100 consumers', consumers: size(100, 2), subjects: 1, events: [100, 1000] },
  tenth: { title: 'a tenth of 200', consumers: size(200, 10), subjects: 10, events: [600, 1000] },
};

/** The ids of a round's last Events start with this, so a consumer needs no parser. */
const endMark = (round) => `end-of-${round}-`;

const eventText = (seq, subject, idPrefix) =>
  `{"aep":"0.1","id":"${idPrefix}${seq}","type":"tool.requested","time":"2026-01-01T00:00:00.000Z","source":"aep://bench/agent/a1/session/s1","agent":"a1","session":"s1","seq":${seq},"subject":"${subject}","severity":"notice","data":{"tool":{"name":"shell"},"note":"${NOTE}"}}`;

async function runServer({ serve }) {
  const server = createServer().listen(0, HOST);
  const sockets = [];
  server.on('connection', (socket) => sockets.push(socket));
  await once(server, 'listening');
  const publish = await serve(server);
  let seq = 0;

  async function sendRound({ round, events, batch, subjects }) {
    for (let left = events; left > 0;) {
      const some = [];
      for (; some.length < batch; left -= 1) {
        seq += 1;
        const idPrefix = left <= subjects ? endMark(round) : 'event-';
        some.push(eventText(seq, `t${seq % subjects}`, idPrefix));
      }
      await publish(some);
      await setImmediate();
      if (left % BATCH !== 0) continue;
      for (const socket of sockets) if (socket.writableNeedDrain) await once(socket, 'drain');
    }
  }

  let last = process.cpuUsage();
  process.on('message', (message) => {
    if (message !== 'cpu') return sendRound(message);
    // Everything since the last round counts, including garbage collection in the background.
    process.send(cpuSince(last));
    last = process.cpuUsage();
  });
  process.on('disconnect', () => process.exit());
  process.send(server.address().port);
}

/** Resolves once a socket has received `text`, and discards everything up to there. */
export function untilText(socket, text) {
  const mark = Buffer.from(text);
  let tail = Buffer.alloc(0);
  return new Promise((resolve, reject) => {
    const onClose = () => reject(new Error(`the connection closed before ${text} arrived`));
    socket.once('close', onClose).on('data', function onData(chunk) {
      const seam = Buffer.concat([tail, chunk.subarray(0, mark.length)]);
      tail = (chunk.length < mark.length ? seam : chunk).subarray(-mark.length);
      if (!seam.includes(mark) && !chunk.includes(mark)) return;
      socket.off('close', onClose).off('data', onData);
      resolve();
    });
  });
}

async function startSide(name, { subscribe }, { consumers, subjects }) {
  const child = fork(process.argv[1], ['--serve', name, ...(smoke ? ['--smoke'] : [])]);
  const [port] = await once(child, 'message');
  const sockets = [];
  for (let index = 0; index < consumers; index += 1) {
    const socket = connect(port, HOST).on('error', () => undefined);
    await subscribe(socket, subjects === 1 ? undefined : `t${index % subjects}`);
    sockets.push(socket);
  }
  let round = 0;
  return {
    /** Returns the server's processor time per delivery, in microseconds. */
    async run(events, batch) {
      round += 1;
      const received = sockets.map((socket) => untilText(socket, endMark(round)));
      child.send({ round, events, batch, subjects });
      await Promise.all(received);
      child.send('cpu');
      const [cpu] = await once(child, 'message');
      return cpu / ((events * consumers) / subjects);
    },
    stop: () => child.disconnect(),
  };
}

async function measure(sides, events, batch) {
  const times = sides.map(() => []);
  for (let round = -WARM_UP_ROUNDS; round < ROUNDS; round += 1) {
    for (const [index, side] of sides.entries()) {
      const time = await side.run(events, batch);
      if (round >= 0) times[index].push(time);
    }
  }
  return times.map(median);
}

/**
 * Compares the first of `libraries` with the others, with and without batches. Arguments on the
 * command line select the cases whose titles contain them.
 *
 * A library's `serve(server)` returns a function that publishes an array of Events as JSON
 * texts. Its `subscribe(socket, subject)` resolves when the consumer is ready.
 *
 * @param targets Maps `all` and `tenth` to the targets without and with batches.
 */
export async function compareFanOut(transport, libraries, targets) {
  if (args[0] === '--serve') return runServer(libraries[args[1]]);

  const bench = openBench(`${transport} fan-out`);
  const names = Object.keys(libraries);
  for (const [key, goals] of Object.entries(targets)) {
    const shape = SHAPES[key];
    const sides = [];
    for (const name of names) sides.push(await startSide(name, libraries[name], shape));
    for (const [index, batch] of [1, BATCH].entries()) {
      const title = `${transport} to ${shape.title}, ${batch === 1 ? 'no batches' : 'in batches'}`;
      if (!args.every((word) => title.includes(word))) continue;
      const [ours, ...others] = await measure(sides, size(shape.events[index], BATCH), batch);
      bench.compare(title, {
        unit: 'µs of CPU',
        ours,
        peers: Object.fromEntries(others.map((time, at) => [names[at + 1], time])),
        targets: goals[index],
        note: `µs per delivery: ${[ours, ...others].map((time) => time.toFixed(2)).join(', ')}`,
      });
    }
    for (const side of sides) side.stop();
  }
  bench.done();
}
