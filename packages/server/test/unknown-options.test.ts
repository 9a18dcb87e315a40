import { PassThrough } from 'node:stream';

import { receiveEvents } from '@aepkit/binding-http';
import { postEvents } from '@aepkit/binding-http/client';
import { followJsonl, JsonlLog, JsonlOutput, JsonlWriter, readJsonl } from '@aepkit/binding-jsonl';
import { type Source, streamEvents } from '@aepkit/binding-sse';
import { readStream } from '@aepkit/binding-sse/client';
import { acceptSocket } from '@aepkit/binding-ws';
import { openSocket } from '@aepkit/binding-ws/client';
import { connect } from '@aepkit/client';
import { createDispatcher, createInbox } from '@aepkit/client/control';
import { connect as connectHttp } from '@aepkit/client/http';
import { createHub, createRouter, followLog, memoryLog } from '@aepkit/hub';
import { openFileLog } from '@aepkit/log-jsonl';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildWire } from '@aepkit/testkit';
import { expect, it } from 'vitest';
import { WebSocket } from 'ws';

import { createServer } from '../src/index.js';

const HELLO = { role: 'consumer', identity: { agent: 'demo' } } as const;
const url = 'http://127.0.0.1:1';
const path = '/dev/null/events';
const createSocket = () => new WebSocket(url).on('error', () => {});

it.each<[string, string, (options: object) => unknown]>([
  ['receiveEvents', 'token', (options) => receiveEvents(new Request(url), () => {}, options)],
  ['postEvents', 'redactor', (options) => postEvents(url, buildWire(), options)],
  ['streamEvents', 'sessions', (options) => streamEvents(new Request(url), () => [], options)],
  ['readStream', 'session', (options) => readStream(url, options).next()],
  ['acceptSocket', 'token', (options) => acceptSocket(createSocket(), options)],
  ['openSocket', 'filter', (options) => openSocket(createSocket(), HELLO, options)],
  ['readJsonl', 'filter', (options) => readJsonl([], options).next()],
  ['followJsonl', 'filter', (options) => followJsonl(path, options)],
  ['JsonlWriter', 'mode', (options) => new JsonlWriter({ path, ...options })],
  ['JsonlLog', 'retentionMs', (options) => new JsonlLog({ root: path, ...options })],
  ['JsonlOutput', 'redactor', (options) => new JsonlOutput(new PassThrough(), options)],
  ['ReplayBuffer', 'buffer', (options) => new ReplayBuffer(options)],
  ['follow', 'session', (options) => new ReplayBuffer().follow('all', options)],
  ['follow', 'filter', (options) => new ReplayBuffer().follow('all', options)],
  ['the WebSocket client', 'filter', (options) => connect(url, options)],
  ['a WebSocket subscription', 'session', (options) => connect(url).subscribe(options)],
  ['the HTTP client', 'filter', (options) => connectHttp(url, options)],
  ['an HTTP subscription', 'session', (options) => connectHttp(url).subscribe(options)],
  ['createInbox', 'authorise', (options) => createInbox(options as never)],
  ['createDispatcher', 'redactor', (options) => createDispatcher(options as never)],
  ['createServer', 'tokn', (options) => createServer(options)],
  ['createHub', 'store', (options) => createHub(options)],
  ['redactWith', 'when', (options) => createHub().redactWith(options as never)],
  ['createRouter', 'authorize', (options) => createRouter(options)],
  ['followLog', 'filter', (options) => followLog(memoryLog(), 'billing', () => {}, options)],
  ['memoryLog', 'perSession', (options) => memoryLog(options)],
  ['openFileLog', 'retention', (options) => openFileLog({ path, ...options })],
])('%s refuses the unknown option %s', async (_, name, call) => {
  await expect(async () => await call({ [name]: true })).rejects.toThrow(
    `unknown option "${name}"`,
  );
});

it("an open socket's subscribe refuses an unknown option", async () => {
  await using aep = createServer();
  await using peer = await openSocket(new WebSocket(`${await aep.listen(0)}/socket`), HELLO);
  await expect(peer.subscribe({ session: 'kim' } as object)).rejects.toThrow(
    'unknown option "session": subscribe takes filter, from, capture',
  );
});

it("a binding's query can be passed on to a buffer, a stream or a client", async () => {
  await using aep = createServer();
  const base = await aep.listen(0);
  const wire = buildWire();
  await postEvents(`${base}/events`, wire);
  const buffer = new ReplayBuffer();
  buffer.admit(wire);
  const sources: Source[] = [
    (query) => buffer.follow(query.from, query),
    (query) => readStream(`${base}/stream`, query),
    (query) => connectHttp(base).subscribe(query),
  ];
  for (const source of sources) {
    const response = await streamEvents(new Request(`${url}/?from=all&live=0`), source);
    expect(await response.text()).toContain(wire.json);
  }
});
