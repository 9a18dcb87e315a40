// Compares `aep relay` with other servers that receive, stream and replay messages, by
// processor time. It needs Linux, and leaves out the peers that aren't installed.
//
//   node tools/bench/relays.bench.mjs [words of a task, such as Replay]
import { args, openBench, size } from '@aepkit/bench-kit';

import { createOutputs } from './lib/events.mjs';
import { post } from './lib/http-load.mjs';
import { startServers } from './lib/relays.mjs';
import { measure } from './lib/turns.mjs';

const SENDERS = size(16, 2);
const REPLAYED = size(3000, 20);
const SINGLE = { perBatch: 1 };
const WITH_TEXT = { perBatch: 1, createText: createOutputs() };
/** Nchan has no batches. */
const WITH_BATCHES = ['socket.io', 'Durable Streams'];
const WITH_HISTORY = [...WITH_BATCHES, 'Nchan'];

const many = (length, create) => Promise.all(Array.from({ length }, create));
let sessions = 0;

async function createSession(server) {
  const session = `s${(sessions += 1)}`;
  await server.create?.(session);
  return session;
}

const receive = (shape, requests) => async (server) => {
  const all = await many(SENDERS, () => createSession(server));
  return async () => {
    await Promise.all(all.map((session) => post(server, session, shape, size(requests, 2))));
    return SENDERS * size(requests, 2) * shape.perBatch;
  };
};

/** Each Event reaches all consumers of its session before the next one is sent. */
const stream =
  ({ via, senders, consumers, requests }) =>
  async (server) => {
    // If dozens of streams open before the first POST, V8 may decide that Node's lists of listeners
    // are long-lived. Every later request would then survive its first garbage collections.
    await post(server, await createSession(server), SINGLE, size(1000, 1));
    const rounds = await many(senders, async () => {
      const session = await createSession(server);
      const readers = await many(size(consumers, 2), () => server[via](session));
      let sent = 0;
      return () =>
        post(server, session, SINGLE, size(requests, 2), async () => {
          sent += 1;
          for (const reader of readers) await reader.until(sent);
        });
    });
    return async () => {
      await Promise.all(rounds.map((round) => round()));
      return senders * size(requests, 2);
    };
  };

/** Many senders share a session, so Events that arrive together can share a write. */
const broadcast = (via) => async (server) => {
  await post(server, await createSession(server), SINGLE, size(1000, 1));
  const session = await createSession(server);
  const readers = await many(size(100, 2), () => server[via](session));
  const events = SENDERS * size(20, 2);
  let sent = 0;
  return async () => {
    await many(SENDERS, () => post(server, session, SINGLE, events / SENDERS));
    sent += events;
    for (const reader of readers) await reader.until(sent);
    return events;
  };
};

/** The relay finds the session with a filter, as it does for a page. */
const replay = (shape, times) => async (server) => {
  const session = await createSession(server);
  const open = await server.prepareReplay(session);
  await post(server, session, shape, REPLAYED);
  return async () => {
    for (let count = 0; count < size(times, 1); count += 1) {
      const reader = await open();
      await reader.until(REPLAYED);
      reader.close();
    }
    return size(times, 1) * REPLAYED;
  };
};

const TASKS = {
  'Receive single Events': {
    job: receive(SINGLE, 400),
    peers: WITH_HISTORY,
    warmUp: 5,
    targets: { 'socket.io': 1 },
  },
  'Receive batches of 100': { job: receive({ perBatch: 100 }, 6), peers: WITH_BATCHES },
  'Receive batches with text': {
    job: receive({ ...WITH_TEXT, perBatch: 20 }, 7),
    peers: WITH_BATCHES,
  },
  'Stream to 3 SSE readers': {
    job: stream({ via: 'sse', senders: SENDERS, consumers: 3, requests: 200 }),
    peers: ['better-sse', 'Nchan'],
    warmUp: 10,
    targets: { 'better-sse': 0.89 },
  },
  'Stream to 100 SSE readers': {
    job: stream({ via: 'sse', senders: 1, consumers: 100, requests: 150 }),
    peers: ['better-sse', 'Nchan'],
  },
  'Stream to 100 WebSockets': {
    job: stream({ via: 'ws', senders: 1, consumers: 100, requests: 150 }),
    peers: ['socket.io', 'Nchan'],
  },
  '16 senders, 100 SSE readers': { job: broadcast('sse'), peers: ['better-sse', 'Nchan'] },
  '16 senders, 100 WebSockets': { job: broadcast('ws'), peers: ['socket.io', 'Nchan'] },
  'Replay a session': { job: replay(SINGLE, 10), peers: WITH_HISTORY, targets: { Nchan: 2 } },
  'Replay a session with text': {
    job: replay(WITH_TEXT, 2),
    peers: WITH_HISTORY,
    targets: { 'socket.io': 1.4 },
  },
};

const bench = openBench('relays');
for (const [title, task] of process.platform === 'linux' ? Object.entries(TASKS) : []) {
  if (!args.every((word) => title.includes(word))) continue;
  const servers = await startServers(task.peers);
  const { aepkit: ours, ...peers } = await measure(servers, task);
  for (const server of servers) await server.stop();
  bench.compare(title, { unit: 'µs of CPU', ours, peers, targets: task.targets });
}
bench.done();
