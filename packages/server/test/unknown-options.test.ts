import { PassThrough } from 'node:stream';

import { Access } from '@aepkit/access';
import { receiveEvents } from '@aepkit/binding-http';
import { postEvents } from '@aepkit/binding-http/client';
import { httpBinding } from '@aepkit/binding-http/hono';
import { followJsonl, JsonlLog, JsonlOutput, JsonlWriter, readJsonl } from '@aepkit/binding-jsonl';
import { type Source, streamEvents } from '@aepkit/binding-sse';
import { readStream } from '@aepkit/binding-sse/client';
import { sseBinding } from '@aepkit/binding-sse/hono';
import { acceptSocket, webSocketBinding } from '@aepkit/binding-ws';
import { openSocket } from '@aepkit/binding-ws/client';
import { connect } from '@aepkit/client';
import { createDispatcher, createInbox } from '@aepkit/client/control';
import { connect as connectHttp } from '@aepkit/client/http';
import { createBackend, createHub, createRouter, followLog, memoryLog } from '@aepkit/hub';
import { openFileLog } from '@aepkit/log-jsonl';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildWire } from '@aepkit/testkit';
import { expect, it } from 'vitest';
import { WebSocket } from 'ws';

import { createServer } from '../src/index.js';

const HELLO = { role: 'consumer', identity: { agent: 'demo' } } as const;
const url = 'http://127.0.0.1:1';
const path = '/dev/null/events';
const backend = createBackend({ hub: createHub(), access: new Access({ host: '127.0.0.1' }) });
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
  ['the WebSocket client', 'filter', (options) => connect(url, options)],
  ['a WebSocket subscription', 'session', (options) => connect(url).subscribe(options)],
  ['the HTTP client', 'filter', (options) => connectHttp(url, options)],
  ['an HTTP subscription', 'session', (options) => connectHttp(url).subscribe(options)],
  ['createInbox', 'authorise', (options) => createInbox(options as never)],
  ['createDispatcher', 'redactor', (options) => createDispatcher(options as never)],
  ['createServer', 'tokn', (options) => createServer(options)],
  ['httpBinding', 'token', (options) => httpBinding(backend, options)],
  ['sseBinding', 'token', (options) => sseBinding(backend, options)],
  ['webSocketBinding', 'token', (options) => webSocketBinding(backend, options)],
  ['createBackend', 'token', (options) => createBackend(options as never)],
  ['hub.connect', 'ceiling', (options) => createHub().connect(options as never)],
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

it('for a misspelled option, createServer lists its own and those about access', () => {
  const create = () => createServer({ onEvents() {} } as object);
  expect(create).toThrow(expect.objectContaining({ code: 'invalid-option' }));
  for (const name of ['onEvent', 'login', 'events', 'maxEventBytes', 'tokens']) {
    expect(create).toThrow(` ${name},`);
  }
  expect(create).not.toThrow(/port|ownerToken/i);
});

it("an open socket's subscribe refuses an unknown option", async () => {
  await using aep = createServer();
  await using peer = await openSocket(new WebSocket(`${await aep.listen(0)}/socket`), HELLO);
  await expect(peer.subscribe({ session: 'kim' } as object)).rejects.toThrow(
    'unknown option "session": subscribe takes filter, from, capture',
  );
});

it("a binding's query can be passed on to a buffer, a stream or a client", async () => {
  await using aep = createServer({ anonymousCeiling: 'metadata' });
  const base = await aep.listen(0);
  const wire = buildWire();
  await postEvents(`${base}/events`, wire);
  const buffer = new ReplayBuffer();
  buffer.admit(wire);
  const sources: Source[] = [
    (query) => buffer.follow(query.from, query),
    ({ from, ...rest }) => buffer.follow(from, rest),
    (query) => readStream(`${base}/stream`, query),
    (query) => connectHttp(base).subscribe(query),
  ];
  for (const source of sources) {
    const response = await streamEvents(new Request(`${url}/?from=all&live=0`), source);
    expect(await response.text()).toContain(wire.json);
  }
});

it("follow refuses the app's own filter or ceiling, but not those of a consumer's query", async () => {
  const buffer = new ReplayBuffer();
  const filter = { session: 'kim' };
  expect(() => buffer.follow('all', { filter } as object)).toThrow("doesn't apply filter");

  async function statusWith(own: object) {
    const request = new Request(`${url}/?from=all&live=0&filter={"agent":"a"}&capture=redacted`);
    const source: Source = (query) => buffer.follow(query.from, { ...query, ...own });
    const response = await streamEvents(request, source, {
      applies: ['filter', 'capture'],
      onError() {},
    });
    return response.status;
  }
  expect(await statusWith({ sessions: ['kim'] })).toBe(200);
  expect(await statusWith({ filter })).toBe(503);
  expect(await statusWith({ capture: 'none' })).toBe(503);
});
