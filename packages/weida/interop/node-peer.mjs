// A peer on our implementation. peers.mjs describes how it's controlled.
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';

import {
  connect,
  createIdentity,
  loadIdentity,
  serve,
  unixAddress,
  WeidaError,
} from '@aepkit/weida';
import { Broker, consume } from '@aepkit/weida/broker';
import { LEVEL } from '@aepkit/weida-codec';

const CHUNK = Buffer.alloc(65_536, 'x');
const MAX_TEXT_BYTES = 500;

const { WEIDA_KEY, WEIDA_CLIENT } = process.env;
const identity = WEIDA_KEY && (await loadIdentity(WEIDA_KEY));
const controller = new AbortController();
const { signal } = controller;
const seen = [];
let server, publisher, broker, peer;

const onError = (error) => console.error(error);
const payload = (body) => (body.startsWith('@') ? Buffer.alloc(Number(body.slice(1)), 'x') : body);

async function* chunks(count) {
  for (let n = 0; n < Number(count); n += 1) yield CHUNK;
}

/** The reverse of `payload`. */
async function read(message) {
  const start = [];
  let length = 0;
  for await (const chunk of message) {
    length += chunk.length;
    if (length < MAX_TEXT_BYTES) start.push(chunk);
  }
  return length < MAX_TEXT_BYTES ? Buffer.concat(start).toString() : `@${length}`;
}

async function record(message) {
  const body = await read(message).catch(() => 'aborted');
  seen.push(message.topic === '' ? body : `${message.topic}=${body}`);
}

async function receive(messages, onStart) {
  for await (const message of messages) {
    onStart?.();
    await record(message);
    if (message.header.report === undefined) continue;
    for (const level of message.header.report) message.report(level);
    message.endReport().catch(onError);
  }
}

async function work(jobs, mode) {
  for await (const job of jobs) {
    await record(job);
    if (mode === 'release-first' && seen.length === 1) await job.release();
    else if (mode !== 'hold') await job.processed();
  }
}

/** Returns a command that sends so many times in each of several concurrent lanes. */
const repeat = (send) => async (path, body, times, lanes) => {
  const bytes = payload(body);
  const lane = async () => {
    for (let n = 0; n < Number(times); n += 1) await send(path, bytes);
  };
  await Promise.all(Array.from({ length: Number(lanes) }, lane));
};

const REPLIES = {
  '/read': read,
  '/survey': read,
  '/echo': (request) => request,
  '/header': ({ topic, header, trace }) => `${topic} ${header.contentType} ${trace.traceparent}`,
  '/who': (request) => request.peer.fingerprint,
  '/reject': () => Promise.reject(new WeidaError('rejected', 'no')),
  '/ignore': () => undefined,
  async '/hang'(request) {
    seen.push('started');
    await once(request.signal, 'abort');
    seen.push('aborted');
  },
};

const COMMANDS = {
  seen: () => seen.join(' '),
  count: () => seen.length,
  key: async (file) => (await loadIdentity(file, { create: true })).fingerprint,
  abort: () => controller.abort(),
  exit: () => (server ?? peer).drain(),
  async serve(place) {
    server = await serve(place.startsWith('/') ? unixAddress(place) : `weida://${place}`, {
      identity: identity ?? createIdentity(),
      clients: WEIDA_CLIENT && [WEIDA_CLIENT],
      onError,
    });
    for (const [path, handler] of Object.entries(REPLIES)) server.reply(path, handler);
    for (const path of ['/pull', '/bus', '/pair']) void receive(server.pull(path));
    void receive(server.pull('/watch'), () => seen.push('started'));
    publisher = server.publisher('/news');
    broker = new Broker(server, { '/jobs': {} });
    return server.addresses[0];
  },
  subscribers: () => publisher.subscribers,
  queue() {
    const { waiting, unsettled } = broker.stats('/jobs');
    return `${waiting} waiting, ${unsettled} unsettled`;
  },
  publish: (topic, body) => void publisher.publish(topic, payload(body)),
  async 'publish-bursts'(body, bursts, size, pauseMs) {
    for (let burst = 0; burst < Number(bursts); burst += 1) {
      for (let n = 0; n < Number(size); n += 1) publisher.publish('t', payload(body));
      await setTimeout(Number(pauseMs));
    }
  },
  'publish-stream': async (topic, count) => void (await publisher.stream(topic, chunks(count))),
};

/** Their first argument is a URL, of which they get the path. */
const CLIENT_COMMANDS = {
  async request(path, body, topic, contentType, traceparent) {
    const reply = await peer.request(path, payload(body), { topic, contentType, traceparent });
    const text = await read(reply);
    return reply.header.achieved === LEVEL.accepted ? 'accepted' : text;
  },
  requests: repeat(async (path, bytes) => read(await peer.request(path, bytes))),
  pushes: repeat((path, bytes) => peer.push(path, bytes)),
  stream: async (path, count) => read(await peer.request(path, chunks(count))),
  'start-request': (path) => void peer.request(path, '', { signal }).catch(onError),
  'start-push'(path) {
    const endless = new ReadableStream({ start: (stream) => stream.enqueue(Buffer.from('half')) });
    peer.push(path, endless, { signal }).catch(onError);
  },
  report(path, body, ...levels) {
    const onRecord = ({ level, offset }) => seen.push(`${level}:${offset}`);
    return peer.push(path, body, { report: { levels: levels.map(Number), onRecord } });
  },
  subscribe: (path, filter) => void receive(peer.subscribe(path, filter)),
  consume(path, mode, credit) {
    void work(consume(peer, path, { credit: credit && Number(credit) }), mode);
  },
  // On the wire, Rust's other patterns are requests and pushes.
  survey: async (path, body) => read(await peer.request(path, body)),
  bus: (path, body) => peer.push(path, body),
  pair: (path, body) => peer.push(path, body),
};

function run(name, ...args) {
  if (name in COMMANDS) return COMMANDS[name](...args);
  const [, address, path] = /^(.+?\/\/[^/]+)(.*)$/.exec(args.shift());
  peer ??= connect(address, { identity, onError });
  return CLIENT_COMMANDS[name](path, ...args);
}

for await (const line of createInterface({ input: process.stdin })) {
  try {
    console.log(`ok ${(await run(...line.split(' '))) ?? ''}`);
  } catch (error) {
    console.log(`error ${error.code}: ${error.message}`);
  }
  if (line === 'exit') break;
}
process.exit();
