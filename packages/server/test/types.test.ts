// The type check runs these, for the server and for the bindings and clients that talk to it.
import { createServer as createHttpServer } from 'node:http';

import { receiveEvents } from '@aepkit/binding-http';
import { postEvents } from '@aepkit/binding-http/client';
import { streamEvents } from '@aepkit/binding-sse';
import { readStream } from '@aepkit/binding-sse/client';
import { type AcceptedPeer, acceptSocket } from '@aepkit/binding-ws';
import { type OpenSocket, openSocket } from '@aepkit/binding-ws/client';
import { connect } from '@aepkit/client';
import { connect as connectHttp } from '@aepkit/client/http';
import type { AepEvent } from '@aepkit/envelope';
import { buildWire } from '@aepkit/testkit';
import { upgradeWebSocket } from '@hono/node-server';
import type { Express } from 'express';
import type { FastifyInstance } from 'fastify';
import type { Hono } from 'hono';
import { expect, expectTypeOf, it } from 'vitest';
import type { WebSocket } from 'ws';

import { type AepServer, createServer } from '../src/index.js';

const url = new URL('http://127.0.0.1:3000');
const nothing = () => [];

interface Step {
  name: string;
  exitCode?: number | undefined;
}

it('every sender takes one Event or a list, with a payload typed by an interface', () => {
  expectTypeOf(async (base: AepEvent, data: Step, socket: OpenSocket, peer: AcceptedPeer) => {
    const event = { ...base, aep: '0.1', subject: process.env.BRANCH, data };
    await postEvents(url, event);
    await postEvents(url, [event, base, '{}']);
    await socket.send(event);
    peer.send([event]);
    await connect(url).send(event);
    await connect(url).command(event);
    await connectHttp(url).send([event]);
    // @ts-expect-error A Date has no JSON form.
    await postEvents(url, { ...base, data: { at: new Date() } });
    // @ts-expect-error A payload isn't an Event.
    await socket.send(data);
  }).toBeFunction();
});

it('a source can return Events with a payload typed by an interface', () => {
  expectTypeOf(async (request: Request, socket: WebSocket, base: AepEvent, data: Step) => {
    await acceptSocket(socket, { source: async () => [{ ...base, data }] });
    await streamEvents(request, async function* ({ live }) {
      if (live) yield { type: 'exhausted', session: 's', epoch: 0, seq: 1 };
      yield { ...base, aep: '0.1', severity: 'info', data };
    });
    // @ts-expect-error A payload isn't an Event.
    await streamEvents(request, () => [data]);
  }).toBeFunction();
});

it('options can be undefined', () => {
  expectTypeOf(async (request: Request, socket: WebSocket, limit?: number, from?: 'all') => {
    const { token, instance, origins, filter } = process.env;
    const headers = token === undefined ? undefined : { cookie: token };
    createServer({
      token,
      allowedOrigins: origins?.split(','),
      maxBatchEvents: limit,
      maxConnections: limit,
    });
    await receiveEvents(request, nothing, { sender: 42, maxBatchEvents: limit });
    await postEvents(url, [], { token, headers, requestTimeoutMs: limit });
    readStream(url, { token, from, filter, idleTimeoutMs: limit });
    await acceptSocket(socket, { maxEventBytes: limit, identity: { agent: 'a', instance } });
    await openSocket(
      socket,
      { role: 'consumer', identity: { instance } },
      { idleTimeoutMs: limit },
    );
    connect(url, { token, headers, maxAttempts: limit }).subscribe({ from, filter });
    connectHttp(() => ({ url, token })).subscribe({
      from: [{ session: 's', seq: 1, epoch: limit }],
    });
  }).toBeFunction();
});

it("the handlers take each framework's own arguments", () => {
  expectTypeOf((aep: AepServer, hono: Hono, express: Express, fastify: FastifyInstance) => {
    hono.all('/aep/*', aep.fetch).post('/events', (c) => receiveEvents(c, nothing));
    fastify.addHook('onRequest', aep.handle).get('/', (request) => streamEvents(request, nothing));
    express.use(aep.handle);
    createHttpServer(aep.handle);
    // @ts-expect-error Express can't send a Response.
    express.get('/', (request) => streamEvents(request, nothing));
  }).toBeFunction();
  // Next.js checks this of a route handler.
  expectTypeOf<Parameters<AepServer['fetch']>[0]>().toEqualTypeOf<Request>();
});

it("acceptSocket takes the socket in Hono's onOpen without a cast", () => {
  expectTypeOf(() =>
    upgradeWebSocket(() => ({
      onOpen(_, ws) {
        void acceptSocket(ws.raw, { onEvents: nothing });
        // @ts-expect-error Hono's wrapper takes no listeners.
        void acceptSocket(ws, { onEvents: nothing });
      },
    })),
  ).toBeFunction();
});

it('a stream that is read can be served again', async () => {
  expectTypeOf(() => streamEvents(new Request(url), () => readStream(url))).toBeFunction();
  const wire = buildWire();
  const response = await streamEvents(new Request(url), () => [{ type: 'withheld' }, wire]);
  expect(await response.text()).toContain(wire.json);
});
