// Sends messages between two processes and kills them in turn with SIGKILL. Fails if a damaged
// message is read as whole, if one arrives twice, or if one is lost without a report. Run by hand
// after a build: node bench/kill.mjs request|push|publish|queue [count]
import assert from 'node:assert/strict';
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, openSync, readFileSync, rmSync, statSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';

import { Broker, consume } from '../dist/broker/index.js';
import { connect, serve, unixAddress } from '../dist/index.js';

const [pattern, total = '100000', role, folder = mkdtempSync(join(tmpdir(), 'weida-')), first] =
  process.argv.slice(2);
const address = unixAddress(join(folder, 'socket'));
const logFile = join(folder, 'log');
const fd = openSync(logFile, 'a');
const log = (event, value = '') => writeSync(fd, `${event} ${value}\n`);
const readLog = () =>
  readFileSync(logFile, 'utf8')
    .trim()
    .split('\n')
    .map((line) => line.split(' '));
const onStatus = ({ type }) => log(type);

/** Some payloads exceed the buffer of a socket, so that kills hit their middle. */
const payloadOf = (id) => Buffer.alloc(id % 50 === 0 ? 500_000 : 200, `${id};`);

/** Reads and checks a message. Returns its payload, or `undefined` if reading failed. */
async function receive(message, event = 'received') {
  const bytes = await message.bytes().catch(() => void log('cut'));
  const id = Number(message.header.contentType);
  if (bytes !== undefined) log(payloadOf(id).equals(bytes) ? event : 'damaged', id);
  return bytes;
}

async function sendAll(parallel, send) {
  let next = Number(first);
  const work = async () => {
    for (let id = next++; id < Number(total); id = next++) {
      log('started', id);
      await send(payloadOf(id), { contentType: String(id) }, id).catch((error) =>
        log(error.indeterminate ? 'indeterminate' : 'failed', id),
      );
    }
  };
  await Promise.all(Array.from({ length: parallel }, work));
}

const PROGRAMS = {
  request: {
    async sender() {
      const peer = connect(address, { onStatus });
      await sendAll(16, async (payload, header, id) => {
        const reply = await peer.request('/x', payload, header);
        log(payload.equals(await reply.bytes()) ? 'answered' : 'damaged', id);
      });
    },
    receiver: async () => (await serve(address)).reply('/x', (request) => receive(request)),
  },
  push: {
    async sender() {
      const peer = connect(address, { onStatus, onError: () => log('onError') });
      await sendAll(16, (payload, header) => peer.push('/x', payload, header));
      await peer.drain();
    },
    async receiver() {
      for await (const message of (await serve(address)).pull('/x')) await receive(message);
    },
  },
  publish: {
    async sender() {
      const server = await serve(address);
      const publisher = server.publisher('/x');
      await sendAll(1, async (payload, header, id) => {
        while (publisher.subscribers === 0) await setTimeout(10);
        await publisher.ready();
        if (publisher.publish('t', payload, header) === 0) log('failed', id);
      });
      await server.drain();
    },
    async receiver() {
      for await (const message of connect(address, { onStatus }).subscribe('/x')) {
        await receive(message);
      }
    },
  },
  queue: {
    async sender() {
      const peer = connect(address);
      await sendAll(4, (payload, header, id) =>
        peer.request('/x', payload, header).then(() => log('accepted', id)),
      );
    },
    async receiver() {
      for await (const delivery of consume(connect(address), '/x', { credit: 32 })) {
        await receive(delivery, delivery.attempt > 1 ? 'redelivered' : 'received');
        if (Math.random() < 20 / total) {
          log('died');
          process.kill(process.pid, 'SIGKILL');
        }
        await delivery.processed();
      }
    },
  },
};

function check() {
  const events = readLog();
  const byName = Object.groupBy(events, ([event]) => event);
  const ids = (...names) =>
    new Set(names.flatMap((name) => byName[name] ?? []).map(([, id]) => id));
  const arrived = ids('received', 'redelivered');
  const known = ids('received', 'redelivered', 'failed', 'indeterminate');
  // A message without a result must have been in flight at a kill. A caller that survives learns
  // the result of each request.
  const hasReply = pattern === 'request' || pattern === 'queue';
  const maxInFlight = 255 + 256 + 16;
  const lost = [...ids('started')].filter((id) => !known.has(id));
  const kills = [...ids('killed-sender', ...(hasReply ? [] : ['killed-receiver']))];
  console.log(pattern, {
    ...Object.fromEntries(Object.entries(byName).map(([name, list]) => [name, list.length])),
    'in flight at a kill': lost.length,
  });
  assert.equal(byName.damaged, undefined);
  assert.equal(
    ids('received').size,
    byName.received.length,
    'a message arrived twice as a first delivery',
  );
  assert.deepEqual(
    [...ids('accepted', 'answered').difference(arrived)],
    [],
    'a confirmed message was lost',
  );
  assert.deepEqual(
    [...ids('failed').intersection(arrived)],
    [],
    'a message arrived although it was reported as not sent',
  );
  assert.deepEqual(
    lost.filter((id) => !kills.some((at) => Math.abs(at - id) <= maxInFlight)),
    [],
    'a message was lost without a kill',
  );
}

async function supervise() {
  const broker =
    pattern === 'queue'
      ? new Broker(await serve(address), { '/x': { maxQueuedBytes: 2 ** 30 } })
      : undefined;
  const nextId = () => Number(readLog().findLast(([event]) => event === 'started')?.[1] ?? -1) + 1;
  const children = {};
  const keepRunning = async (name) => {
    for (;;) {
      children[name] = fork(import.meta.filename, [pattern, total, name, folder, nextId()]);
      const [code] = await once(children[name], 'exit');
      if (code === 0) return;
      assert.equal(code, null, `the ${name} crashed`);
      log(`killed-${name}`, nextId());
    }
  };
  let isSent = false;
  void keepRunning('sender').then(() => (isSent = true));
  void keepRunning('receiver');
  // Kill by progress, so that the number of kills does not depend on the machine.
  for (let kills = 0; !isSent; await setTimeout(20)) {
    if (statSync(logFile).size > (kills + 1) * total * 1.5) {
      children[kills++ % 2 === 0 ? 'receiver' : 'sender'].kill('SIGKILL');
    }
  }
  do await setTimeout(1000);
  while (broker?.stats('/x').bytes > 0);
  check();
  rmSync(folder, { recursive: true });
}

assert.ok(pattern in PROGRAMS, 'usage: node bench/kill.mjs request|push|publish|queue [count]');
process.on('disconnect', () => process.exit());
await (role === undefined ? supervise() : PROGRAMS[pattern][role]());
if (role !== 'receiver') process.exit();
