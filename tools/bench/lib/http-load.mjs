// Creates load on an HTTP server with plain sockets. They cost less than a client library, which
// matters because the generator runs on the same machine.
import { once } from 'node:events';
import { connect } from 'node:net';

import { eventText, ID_PREFIX } from './events.mjs';

const CONNECTIONS = 16;
const DIFFERENT_EVENTS = 100;
/** Positions have a fixed length, so that a prepared request can get new ones in place. */
const FIRST = 100_000_000;
/** In the name of a short session, this is replaced with the position of its request. */
const REQUEST = 700_000_007;

/** The next position of each session, which outlasts a sender. */
const positions = new Map();

const toAepPost = (_session, lines) => ({
  path: '/events',
  type: lines.length === 1 ? 'application/json' : 'application/x-ndjson',
  body: lines.join('\n'),
});

function prepare({ toPost = toAepPost }, session, { perBatch, perSession, createText }) {
  const lines = Array.from({ length: perBatch }, (_, line) =>
    eventText(perSession ? line % perSession : FIRST, {
      session: perSession ? `${session}-${REQUEST}-${Math.floor(line / perSession)}` : session,
      id: `${ID_PREFIX}0000000${FIRST}`,
      result: createText?.().replaceAll(new RegExp(`${FIRST}|${REQUEST}|${ID_PREFIX}`, 'g'), ''),
    }),
  );
  const { path, type, body } = toPost(session, lines);
  const head = `POST ${path} HTTP/1.1\r\nhost: 127.0.0.1\r\ncontent-type: ${type}\r\naep-version: 0.1\r\ncontent-length: ${Buffer.byteLength(body)}\r\n\r\n`;
  const bytes = Buffer.concat([Buffer.from(head), Buffer.from(body)]);
  const find = (mark) => Array.from(bytes.latin1Slice().matchAll(mark), ({ index }) => index);
  return { bytes, places: find(FIRST), names: find(REQUEST) };
}

/**
 * Opens a connection that posts the Events of one session. `send` posts one request, and resolves
 * once it's accepted.
 *
 * @param server has a `port`, and `toPost(session, lines)` unless it speaks AEP
 * @param shape `perBatch` Events go into each request. With `createText`, each has a tool's output.
 * With `perSession`, a new session starts after that many.
 */
async function openSender(server, session, shape) {
  // It cycles through as many different Events, whatever the size of a request. Repeated ids would
  // measure the detection of duplicates, and new bodies the generator.
  const requests = Array.from({ length: Math.ceil(DIFFERENT_EVENTS / shape.perBatch) }, () =>
    prepare(server, session, shape),
  );
  const socket = connect(server.port, '127.0.0.1').setNoDelay(true);
  await once(socket, 'connect');
  let response;
  socket.on('close', () => response?.reject(new Error('the server closed the connection')));
  socket.on('error', (error) => response?.reject(error));
  socket.on('data', (chunk) => {
    const status = /^HTTP\/1.1 (\d)/.exec(chunk.latin1Slice(0, Math.min(10, chunk.length)))?.[1];
    if (status === '2') response.resolve();
    else if (status !== undefined) response.reject(new Error(chunk.toString()));
  });

  let sent = 0;
  return {
    send() {
      const { bytes, places, names } = requests[sent++ % requests.length];
      const position = positions.get(session) ?? FIRST;
      positions.set(session, position + shape.perBatch);
      const placesPerEvent = places.length / shape.perBatch;
      for (const [index, place] of places.entries()) {
        bytes.latin1Write(String(position + Math.floor(index / placesPerEvent)), place);
      }
      for (const place of names) bytes.latin1Write(String(position), place);
      response = Promise.withResolvers();
      socket.write(bytes);
      return response.promise;
    },
    close: () => socket.destroy(),
  };
}

/** A server closes a connection that idles during the others' turns, so each turn opens its own. */
export async function post(server, session, shape, requests, onSent) {
  const { send, close } = await openSender(server, session, shape);
  for (let sent = 0; sent < requests; sent += 1) {
    await send();
    await onSent?.();
  }
  close();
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
 * Posts for the given time, with one request at a time per connection. Returns the number of
 * Events, and their rate by the clock and by the server's processor time. Both include the work
 * that the server has put off, if it has a `finishWork` to wait for that.
 *
 * @param shape as for {@link openSender}. It has 16 `connections` by default, whose sessions' names
 * start with `prefix`.
 */
export async function load(server, shape, ms) {
  const { connections = CONNECTIONS, prefix = 'session' } = shape;
  const senders = await Promise.all(
    Array.from({ length: connections }, (_, n) => openSender(server, `${prefix}-${n}`, shape)),
  );
  const before = await server.used();
  const start = performance.now();
  let events = 0;
  async function keepSending({ send, close }) {
    do {
      await send();
      events += shape.perBatch;
    } while (performance.now() < start + ms);
    close();
  }
  await Promise.all(senders.map(keepSending));
  await server.finishWork?.();
  const seconds = (performance.now() - start) / 1000;
  return { events, wall: events / seconds, cpu: events / ((await server.used()).cpu - before.cpu) };
}
