// Creates load on an HTTP server with plain sockets. They cost less than a client library, which
// matters because the generator runs on the same machine.
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';

import { eventText } from './events.mjs';
import { readCpu, startProgram } from './program.mjs';

const CONNECTIONS = 16;
const DIFFERENT_EVENTS = 100;
const FIRST = 100_000_000;
let counter = FIRST;

/**
 * Each connection is an emitter with its own session, because Events of a session must arrive in
 * order.
 */
function prepare({ perBatch, createText }, session) {
  const body = Array.from({ length: perBatch }, () =>
    eventText(FIRST, {
      session,
      id: `01J9ZK3V5M0000000${FIRST}`,
      result: createText?.().replaceAll(FIRST, ''),
    }),
  ).join('\n');
  const type = perBatch === 1 ? 'application/json' : 'application/x-ndjson';
  const head = `POST /events HTTP/1.1\r\nhost: 127.0.0.1\r\ncontent-type: ${type}\r\naep-version: 0.1\r\ncontent-length: ${Buffer.byteLength(body)}\r\n\r\n`;
  const bytes = Buffer.from(head + body);
  const places = [];
  const mark = String(FIRST);
  // Id and position. The third field is a call id.
  for (let at = bytes.indexOf(mark), nth = 0; at >= 0; at = bytes.indexOf(mark, at + 1), nth += 1) {
    if (nth % 3 < 2) places.push(at);
  }
  return { bytes, places, perBatch };
}

/**
 * Replaces ids and positions in an earlier request. Repeated ids would measure the detection of
 * duplicates, and new bodies the generator.
 */
function renew({ bytes, places, perBatch }) {
  for (let at = 0; at < places.length; at += 2) {
    const text = String(counter + 1 + (at >> 1));
    bytes.latin1Write(text, places[at]);
    bytes.latin1Write(text, places[at + 1]);
  }
  counter += perBatch;
  return bytes;
}

/**
 * Starts a server in a separate process: `bare`, or the program `relay` or `collector`. Its
 * `finishWork` waits for the work that it has put off.
 */
export async function startServer(mode) {
  if (mode === 'bare') {
    const child = fork(new URL('./bare-server.mjs', import.meta.url), { execArgv: [] });
    const [port] = await once(child, 'message');
    return { mode, port, stop: () => child.disconnect(), used: () => readCpu(child) };
  }
  const program = await startProgram(mode);
  // A search waits until the rows and the index have all Events. This one must find none of them.
  const finishWork = () => program.ask('api/search?text=qzxjqz');
  return { ...program, mode, finishWork: mode === 'collector' ? finishWork : undefined };
}

/**
 * Fills the buffers of a server and lets its heap grow to its final size. New memory can cost a
 * hundred times more than reused memory, so the first thousands of Events are not representative.
 */
export async function warmUp(server, shape, { events, ms }) {
  const end = performance.now() + ms;
  for (let done = 0; done < events && performance.now() < end;) {
    done += (await load(server, shape, Math.min(ms, 300))).events;
  }
}

/**
 * Posts for the given time, with one request at a time per connection. Returns Events per second,
 * per second of processor time of the server, and per second of that time without the system's
 * part. All include the work that the server has put off.
 *
 * @param shape `perBatch` Events go into each request. With `createText`, each has text to index.
 * It has 16 `connections` by default, whose sessions' names start with `prefix`.
 */
export async function load(server, shape, ms) {
  const { connections = CONNECTIONS, prefix = 'session' } = shape;
  // Each connection cycles through as many different Events, whatever the size of a request.
  const requests = Array.from({ length: connections }, (_, number) =>
    Array.from({ length: Math.ceil(DIFFERENT_EVENTS / shape.perBatch) }, () =>
      prepare(shape, `${prefix}-${number}`),
    ),
  );
  const before = await server.used();
  const start = performance.now();
  let done = 0;
  let stop = false;
  const posting = requests.map(
    (prepared) =>
      new Promise((resolve, reject) => {
        const socket = connect(server.port, '127.0.0.1').setNoDelay(true);
        let sent = 0;
        const next = () => socket.write(renew(prepared[sent++ % prepared.length]));
        socket.on('connect', next);
        socket.on('error', reject);
        socket.on('data', (chunk) => {
          if (chunk.latin1Slice(9, 12) !== '202') return reject(new Error(chunk.toString()));
          done += 1;
          if (!stop) return next();
          socket.destroy();
          resolve();
        });
      }),
  );
  setTimeout(() => {
    stop = true;
  }, ms);
  await Promise.all(posting);
  await server.finishWork?.();
  const events = done * shape.perBatch;
  const seconds = (performance.now() - start) / 1000;
  const after = await server.used();
  return {
    events,
    wall: events / seconds,
    cpu: events / (after.cpu - before.cpu),
    user: events / (after.user - before.user),
  };
}
