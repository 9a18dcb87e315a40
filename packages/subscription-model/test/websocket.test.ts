import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { fakeRandom } from '@aepkit/testkit/fake-clock';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket } from 'ws';

import { connect } from '../src/client/index.js';
import { type ProducerOptions, runProducer, type TextDuplex } from '../src/index.js';
import { openWebSocket, webSocketAcceptor, type WebSocketOptions } from '../src/websocket.js';
import { message, rig } from './support.js';

/** Accepts WebSockets until the test ends, and returns their URL. */
async function listen(
  onOpen: (duplex: TextDuplex) => void,
  options?: WebSocketOptions,
): Promise<string> {
  const accept = webSocketAcceptor(options);
  const server = createServer().on('upgrade', (request, socket, head) => {
    onTestFinished(() => void socket.destroy());
    accept(request, socket, head, onOpen);
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `ws://127.0.0.1:${String((server.address() as AddressInfo).port)}`;
}

async function serve(options?: WebSocketOptions, producerOptions?: Partial<ProducerOptions>) {
  const one = rig(producerOptions);
  const connections: Promise<void>[] = [];
  const url = await listen((duplex) => {
    connections.push(runProducer(one.producer, duplex, { transport: 'websocket' }));
  }, options);
  return { ...one, url, connections };
}

const opened = (): string =>
  JSON.stringify(
    message({
      type: 'session.opened',
      source: 'agent:a',
      session_id: 's',
      payload: { session_id: 's', version: '0.1' },
    }),
  );

describe('the client', () => {
  it('the client fails at an event that is too large, instead of reconnecting forever', async () => {
    const { url, publish } = await serve();
    await using client = connect(url, { maxMessageBytes: 1000 });
    const subscription = client.subscribe();
    await subscription.opened;
    publish('e1', { payload: 'x'.repeat(1000) });
    await expect(Array.fromAsync(subscription)).rejects.toThrow('maxMessageBytes');
  });

  it('the client looks its address up for each attempt, and reports a failed lookup', async () => {
    const { url } = await serve();
    // The client's backoff has to elapse.
    vi.useRealTimers();
    const lookup = vi
      .fn(() => Promise.resolve({ url }))
      .mockRejectedValueOnce(new Error('not yet'));
    await using client = connect(lookup, { minBackoffMs: 1 });
    const items = client.subscribe().items();
    expect((await items.next()).value).toMatchObject({ type: 'closed', detail: 'not yet' });
    expect((await items.next()).value).toMatchObject({ type: 'open' });
  });

  it.each([
    { quietMs: 30_000, delays: [50, 100, 50] },
    { quietMs: 29_999, delays: [50, 100, 200] },
  ])(
    'the client backs off by $delays if its third connection lasts $quietMs ms',
    async ({ quietMs, delays }) => {
      const { producer, clock } = rig();
      fakeRandom(0);
      const connections: TextDuplex[] = [];
      const url = await listen((duplex) => {
        connections.push(duplex);
        void runProducer(producer, duplex, { transport: 'websocket' });
      });
      await using client = connect(url, { minBackoffMs: 100 });
      const items = client.subscribe().items();
      let opening = items.next();
      for (const retryInMs of delays) {
        expect((await opening).value).toMatchObject({ type: 'open' });
        if (connections.length === 3) await clock.advance(quietMs);
        connections.at(-1)!.close();
        expect((await items.next()).value).toMatchObject({ type: 'closed', retryInMs });
        opening = items.next();
        await clock.advance(retryInMs);
      }
    },
  );

  it.each([
    [401, 'unauthorized'],
    [400, 'rejected'],
  ])("the client reports an app's own %i as %s", async (status, code) => {
    await using server = createServer((_, response) => response.writeHead(status).end('No'));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    await using client = connect(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`);
    await expect(Array.fromAsync(client.subscribe())).rejects.toMatchObject({ code, status });
    expect(await Array.fromAsync(client.subscribe().items())).toMatchObject([{ code, status }]);
  });

  it('the client refuses a filter with an undefined field', async () => {
    await using client = connect('ws://127.0.0.1:1');
    const filter = { types: '*', session_id: undefined as never };
    expect(() => client.subscribe({ filter })).toThrow('session_id');
  });

  it.each([
    [['still trying to connect', 'gap: not-stored'], {}],
    [[], { onStatus: () => undefined }],
  ])('after an outage and a gap, the client prints %j with %o', async (printed, options) => {
    const warn = vi.spyOn(console, 'warn').mockReturnValue();
    onTestFinished(() => warn.mockRestore());
    const { producer, publish } = rig();
    // The client's backoff has to elapse.
    vi.useRealTimers();
    publish('e1');
    let attempts = 0;
    const url = await listen((duplex) => {
      attempts += 1;
      void runProducer(producer, duplex, { transport: 'websocket' });
      if (attempts < 10) void duplex.close();
    });
    await using client = connect(url, { minBackoffMs: 1, maxBackoffMs: 1 });
    await Array.fromAsync(
      client.subscribe({ from: { cursor: 'gone:7' }, live: false, ...options }),
    );
    expect(warn.mock.calls.flat()).toEqual(
      printed.map((part): unknown => expect.stringContaining(part)),
    );
  });

  it('the client reports a gap if best_effort events were dropped', async () => {
    const { producer, publish } = rig();
    let isFull = false;
    const url = await listen((duplex) => {
      const send = (text: string): boolean => duplex.send(text) && !isFull;
      const slow = {
        send,
        incoming: duplex.incoming,
        drained: () => Promise.resolve(),
        close: () => duplex.close(),
      };
      void runProducer(producer, slow, { transport: 'websocket' });
    });
    await using client = connect(url);
    const items = client.subscribe({ delivery: 'best_effort' }).items();
    await items.next();
    isFull = true;
    for (const id of ['e1', 'e2']) publish(id);
    expect((await items.next()).value).toMatchObject({ message: { id: 'e1' } });
    expect((await items.next()).value).toEqual({ type: 'gap', reason: 'dropped' });
  });

  it.each([
    [['best_effort'], 'best_effort'],
    [['best_effort', 'at_least_once'], 'at_least_once'],
    [['best_effort', 'at_least_once', 'replayable'], 'replayable'],
  ] as const)('if a producer offers %j, the client asks for %s', async (modes, mode) => {
    const { url, producer } = await serve({}, { modes, rejectDowngrade: 'no' });
    await using client = connect(url);
    await client.subscribe().opened;
    expect(producer.subscriptions()).toMatchObject([{ mode }]);
  });

  it("the client runs the draft's example filter as written, with its cursor and mode", async () => {
    const { url, publish } = await serve();
    const route = {
      target: 'agent:researcher',
      topic: 'tasks.task_01',
      session_id: 'sess_01',
      conversation_id: 'conv_01',
      task_id: 'task_01',
    };
    for (let count = 1; count <= 43; count += 1) publish(`e${String(count)}`, route);
    publish('other', { ...route, topic: 'tasks.task_02' });
    const filter = {
      types: ['memory.*', 'context.*'],
      source: ['memory:main'],
      ...route,
      from_cursor: 'stream_01:42',
      delivery_mode: 'at_least_once',
    } as const;
    await using client = connect(url);
    expect(await Array.fromAsync(client.subscribe({ filter, live: false }))).toMatchObject([
      { id: 'e43', delivery: { mode: 'at_least_once' } },
    ]);
  });
});

describe('a WebSocket', () => {
  afterEach(() => void vi.useRealTimers());

  it('WebSocket uses the subprotocol aep-0.1, with one message per text frame [S-147]', async () => {
    const one = await serve();
    const socket = new WebSocket(one.url, 'aep-0.1');
    const frames: unknown[] = [];
    socket.on('message', (data, isBinary) =>
      frames.push([isBinary, (JSON.parse((data as Buffer).toString()) as { type: string }).type]),
    );
    await once(socket, 'open');
    expect(socket.protocol).toBe('aep-0.1');
    socket.send(opened());
    socket.send(
      JSON.stringify(
        message({
          id: 'r',
          type: 'subscription.requested',
          source: 'agent:a',
          session_id: 's',
          payload: { types: '*' },
        }),
      ),
    );
    while (frames.length < 2) await once(socket, 'message');
    for (const id of ['e1', 'e2']) one.publish(id);
    while (frames.length < 4) await once(socket, 'message');
    expect(frames).toEqual([
      [false, 'session.ready'],
      [false, 'subscription.created'],
      [false, 'memory.fact.added'],
      [false, 'memory.fact.added'],
    ]);
    // Two messages in one frame are invalid.
    socket.send(opened() + opened());
    while (frames.length < 5) await once(socket, 'message');
    expect(frames[4]).toEqual([false, 'event.rejected']);
  });

  it('server rejects other subprotocols, or none [S-147]', async () => {
    const one = await serve();
    const none = new WebSocket(one.url);
    expect((await once(none, 'close'))[0]).toBe(1002);
    const other = new WebSocket(one.url, 'mqtt');
    const [failure] = (await once(other, 'error')) as [Error];
    expect(failure.message).toContain('subprotocol');
    expect(one.connections).toEqual([]);
  });

  it('server closes the connection after a binary frame [S-147]', async () => {
    const one = await serve();
    const socket = new WebSocket(one.url, 'aep-0.1');
    await once(socket, 'open');
    socket.send(Buffer.from(opened()));
    expect((await once(socket, 'close'))[0]).toBe(1003);
    expect(one.producer.stats().sessions).toBe(0);
  });

  it('server closes immediately, even if the peer continues to send', async () => {
    const url = await listen((duplex) => {
      void (async () => {
        for await (const text of duplex.incoming) if (text === 'stop') break;
        duplex.close();
      })();
    });
    const socket = new WebSocket(url, 'aep-0.1');
    await once(socket, 'open');
    for (const text of ['a', 'stop', 'b', 'c']) socket.send(text);
    expect((await once(socket, 'close'))[0]).toBe(1005);
  });

  it('server closes the connection after a message that is too large', async () => {
    const one = await serve({ maxMessageBytes: 100 });
    const socket = new WebSocket(one.url, 'aep-0.1');
    await once(socket, 'open');
    socket.send('x'.repeat(101));
    expect((await once(socket, 'close'))[0]).toBe(1009);
  });

  it('server closes a socket whose message comes in tiny fragments', async () => {
    const one = await serve({ maxMessageBytes: 1000 });
    const socket = new WebSocket(one.url, 'aep-0.1');
    await once(socket, 'open');
    for (let count = 0; count < 300; count++) socket.send('x', { fin: false });
    expect((await once(socket, 'close'))[0]).toBe(1008);
  });

  it('server drops a peer that does not read', async () => {
    const one = await serve({ idleTimeoutMs: 30 });
    const socket = new WebSocket(one.url, 'aep-0.1');
    await once(socket, 'open');
    socket.pause();
    await Promise.all(one.connections);
    expect(one.producer.stats().connections).toBe(0);
    socket.terminate();
  });

  it("server keeps a peer that sends messages, although it hasn't got to the pings", async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    const one = await serve();
    const socket = new WebSocket(one.url, 'aep-0.1', { autoPong: false });
    await once(socket, 'open');
    const closed = once(socket, 'close');
    for (let count = 0; count < 5; count += 1) {
      vi.advanceTimersByTime(30_000);
      socket.send(opened());
      await Promise.race([once(socket, 'message'), closed]);
    }
    expect(socket.readyState).toBe(WebSocket.OPEN);
  });

  it("a socket that's too busy to read pings sends pongs by itself", async () => {
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    const accepted = Promise.withResolvers<TextDuplex>();
    const socket = new WebSocket(await listen(accepted.resolve), 'aep-0.1');
    await once(socket, 'open');
    socket.send('work');
    await (await accepted.promise).incoming[Symbol.asyncIterator]().next();
    vi.advanceTimersByTime(15_000);
    await expect(once(socket, 'pong')).resolves.toBeDefined();
  });

  it('sessions end when the WebSocket closes, cleanly or not', async () => {
    const one = await serve();
    for (const end of ['close', 'terminate'] as const) {
      const socket = new WebSocket(one.url, 'aep-0.1');
      await once(socket, 'open');
      socket.send(opened());
      await once(socket, 'message');
      expect(one.producer.stats()).toMatchObject({ connections: 1, sessions: 1 });
      socket[end]();
      while (one.producer.stats().connections > 0) {
        await new Promise((resolve) => setImmediate(resolve));
      }
    }
  });
});

it.each([
  [403, 'firewall'],
  [308, 'redirect'],
])('an upgrade that gets a bare %i suggests a %s', async (status, cause) => {
  await using server = createServer((_, response) => response.writeHead(status).end());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  await expect(openWebSocket(`ws://127.0.0.1:${port}`)).rejects.toThrow(cause);
});
