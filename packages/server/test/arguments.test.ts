// The rules that the bindings, the clients and the server share, tried on all of them.
import { EventEmitter, once } from 'node:events';
import type { AddressInfo } from 'node:net';

import type { SubscribeRequest } from '@aepkit/binding';
import { receiveEvents } from '@aepkit/binding-http';
import { discover, postEvents } from '@aepkit/binding-http/client';
import { httpBinding } from '@aepkit/binding-http/hono';
import { streamEvents } from '@aepkit/binding-sse';
import { readStream } from '@aepkit/binding-sse/client';
import { sseBinding } from '@aepkit/binding-sse/hono';
import { acceptSocket, attachWebSocket, webSocketBinding } from '@aepkit/binding-ws';
import { openSocket } from '@aepkit/binding-ws/client';
import { connect } from '@aepkit/client';
import { createInbox } from '@aepkit/client/control';
import { connect as connectHttp } from '@aepkit/client/http';
import type { Sendable } from '@aepkit/envelope';
import { buildEvent, buildWire } from '@aepkit/testkit';
import express from 'express';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';

import { createServer } from '../src/index.js';

const hello = { role: 'both', identity: { agent: 'demo' } } as const;

async function first<T>(items: AsyncIterable<T>): Promise<T | undefined> {
  for await (const item of items) return item;
  return undefined;
}

interface Client {
  send(events: Sendable): Promise<unknown>;
  /** Resolves with the first Event, as `{ event }`. */
  read(request: SubscribeRequest): Promise<unknown>;
}

function adapt(client: ReturnType<typeof connect | typeof connectHttp>): Client {
  onTestFinished(() => client.close());
  return {
    send: (events) => client.send(events),
    read: async (request) => ({ event: await first(client.subscribe(request)) }),
  };
}

describe.each<[string, (url: string) => Client | Promise<Client>]>([
  [
    'postEvents and readStream',
    (url) => ({
      send: (events) => postEvents(new URL('/events', url), events),
      read: (request) => first(readStream(new URL('/stream', url), request)),
    }),
  ],
  [
    'openSocket',
    async (url) => {
      const peer = await openSocket(new WebSocket(`${url}/socket`), hello);
      return {
        send: (events) => peer.send(events),
        read: (request) => peer.subscribe(request).then(() => first(peer)),
      };
    },
  ],
  ['the WebSocket client', (url) => adapt(connect(url, hello))],
  ['the HTTP client', (url) => adapt(connectHttp(url))],
])('with %s', (_name, open) => {
  async function start(): Promise<Client> {
    const aep = createServer({ anonymousCeiling: 'full' });
    onTestFinished(aep.close);
    return open(await aep.listen('0'));
  }

  it('a filter with an undefined value is an error', async () => {
    const client = await start();
    const read = async () => client.read({ filter: { session: undefined as never } });
    await expect(read).rejects.toThrow('filter.session is undefined');
  });

  it.each<[string, SubscribeRequest]>([
    ['a position needs no epoch', { from: [{ session: 's', seq: 0 }] }],
    ['a filter can be JSON', { from: 'all', filter: '{"id":"wanted"}' }],
  ])('an Event needs no list, and %s', async (_rule, request) => {
    const client = await start();
    await client.send(buildEvent({ session: 'other', seq: 0 }));
    await client.send(buildWire({ session: 's', seq: 0 }));
    await client.send(buildWire({ session: 's', seq: 1, id: 'wanted' }).json);
    expect(await client.read(request)).toMatchObject({ event: { id: 'wanted' } });
  });

  it('a request of the wrong shape says what to pass', async () => {
    const client = await start();
    for (const [request, advice] of [
      ['tool.*', 'as an object'],
      [() => undefined, 'as an object'],
      [{ from: 'start' }, '"all" or an array'],
      [{ from: { session: 's', seq: 0 } }, '"all" or an array'],
      [{ from: [{ session: 's', seq: '197' }] }, 'seq: expected an integer'],
      [{ from: [{ session: 's', seq: NaN }] }, 'seq: expected an integer'],
      [{ filter: 'tool.*' }, "{ type: 'tool.*' }"],
      [{ filter: () => false }, "{ type: 'tool.*' }"],
      [{ signal: new AbortController() }, 'controller.signal'],
    ] as const) {
      await expectAdvice(() => client.read(request as never), advice);
    }
  });
});

async function expectAdvice(call: () => unknown, advice: string): Promise<void> {
  const calling = (async () => call())();
  await expect(calling).rejects.toThrow(advice);
  await expect(calling).rejects.toBeInstanceOf(TypeError);
  await expect(calling).rejects.not.toThrow('SECRET');
}

const url = 'http://127.0.0.1:1';
const event = buildEvent();
const noop = () => undefined;
const socket = { send: noop, addEventListener: noop };
const binding = { handleUpgrade: noop };
const read = (target: string) => first(readStream(target));
const subscribe = (options: object) => connectHttp(url).subscribe(options);
async function listen(port: number): Promise<void> {
  await using aep = createServer();
  await aep.listen(port);
}

const MISTAKES: [call: (...given: never[]) => unknown, given: unknown[], advice: string][] = [
  [receiveEvents, [new Request(url)], '(events) =>'],
  [receiveEvents, [new Request(url), noop, { onError: console }], 'onError must be a function'],
  [streamEvents, [new Request(url), [event]], '(query) =>'],
  [httpBinding, [{}], '.backend'],
  [sseBinding, [noop], '.backend'],
  [webSocketBinding, [], '.backend'],
  [postEvents, ['localhost:3000', event], 'a full URL'],
  [postEvents, ['http://kim:SECRET@127.0.0.1', event], 'Use token'],
  [postEvents, [url, event, 'SECRET'], '{ token }'],
  [postEvents, [url, event, { token: null }], 'must be a string'],
  [postEvents, [url, event, { headers: new Headers({ a: 'SECRET' }) }], 'Object.fromEntries'],
  [discover, [], 'a full URL'],
  [read, [new Response()], 'a full URL'],
  [openSocket, [`${url}?access_token=SECRET`, hello], 'new WebSocket(url)'],
  [openSocket, [socket], 'needs a role'],
  [acceptSocket, [socket, noop], '{ onEvents }'],
  [acceptSocket, [socket, { source: [] }], 'source must be a function'],
  [attachWebSocket, [express(), binding], 'app.listen()'],
  [attachWebSocket, [new EventEmitter(), noop], 'handleUpgrade'],
  [attachWebSocket, [new EventEmitter(), binding, { path: 'socket' }], 'a slash'],
  [connect, [url, 'SECRET'], '{ token }'],
  [connect, [url, { token: () => 'SECRET' }], '({ url, token })'],
  [connectHttp, [url, 'SECRET'], 'as an object'],
  [subscribe, [{ positions: './positions.json' }], 'load and save'],
  [createInbox, [{ accepts: [] }], 'decide must be a function'],
  [createInbox, [{ accepts: 'control.pause', decide: noop }], 'a list'],
  [createServer, [3000], '{ token }'],
  [createServer, [{ onEvent: [] }], 'onEvent must be a function'],
  [createServer, [{ log: console }], 'a logger as logger'],
  [createServer, [{ logger: noop }], 'like console'],
  [listen, [{ port: 0 }], 'takes a port'],
  [listen, [], 'such as 3000'],
];

it.each(MISTAKES.map(([call, given, advice]) => ({ call, given, advice })))(
  'a wrong argument makes $call.name say $advice',
  ({ call, given, advice }) => expectAdvice(() => call(...(given as never[])), advice),
);

it('a source that returns nothing is reported, and opens no stream', async () => {
  const onError = vi.fn();
  const { status } = await streamEvents(new Request(url), noop as never, { onError });
  expect(status).toBe(503);
  expect(String(onError.mock.lastCall)).toContain('must return a list');
});

it('an accepted peer sends a list of commands', async () => {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  onTestFinished(() => server.close());
  const { aep, time, source, agent } = event;
  const ids = ['a', 'b'];
  const commands = ids.map((id) => ({
    aep,
    id,
    type: 'control.pause',
    time,
    source,
    agent,
    session: 's',
    data: {},
  }));
  server.on('connection', (accepted) => {
    void acceptSocket(accepted, {}).then((peer) => peer?.send(commands));
  });
  await once(server, 'listening');

  const { port } = server.address() as AddressInfo;
  const received: string[] = [];
  for await (const message of await openSocket(new WebSocket(`ws://127.0.0.1:${port}`), hello)) {
    if (message.type === 'event') received.push(message.event.id);
    if (received.length === ids.length) break;
  }
  expect(received).toEqual(ids);
});
