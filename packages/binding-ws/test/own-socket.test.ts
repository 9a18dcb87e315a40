// `acceptSocket` and `openSocket`, without a backend.
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';

import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildSession, buildWire } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';

import { type ClientHello, openSocket, type SocketMessage } from '../src/client/index.js';
import {
  type AcceptedPeer,
  type AcceptedSocket,
  type AcceptOptions,
  acceptSocket,
  RouteError,
  type Source,
  type WireEvent,
} from '../src/index.js';
import { BOTH, type Said, settle } from './server-support.js';

const EMITTER: ClientHello = { role: 'emitter', identity: { agent: 'a1' } };
const CONSUMER: ClientHello = { role: 'consumer' };
const LARGE = { subject: 'x'.repeat(500_000) };

async function listen(options: AcceptOptions) {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  const peers: Promise<AcceptedPeer | undefined>[] = [];
  server.on('connection', (socket) => peers.push(acceptSocket(socket, options)));
  onTestFinished(() => {
    for (const socket of server.clients) socket.terminate();
    server.close();
  });
  await once(server, 'listening');
  const url = `ws://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const open = (hello: ClientHello) => openSocket(new WebSocket(url), hello);
  return { server, url, peers, open };
}

/** A socket with only the standard interface, so it can't be paused. */
class StandardSocket extends EventTarget {
  readyState = 1;
  bufferedAmount = 0;
  readonly heard: Said[] = [];
  closedWith: number | undefined;

  send(text: string): void {
    this.heard.push(JSON.parse(text) as Said);
  }

  close(code?: number): void {
    this.closedWith = code;
    this.readyState = 2;
  }

  async say(...messages: readonly (string | object)[]): Promise<void> {
    for (const message of messages) {
      const data = typeof message === 'string' ? message : JSON.stringify(message);
      this.dispatchEvent(new MessageEvent('message', { data }));
    }
    await settle();
  }
}

async function greeted(options: AcceptOptions): Promise<StandardSocket> {
  const socket = new StandardSocket();
  void acceptSocket(socket as unknown as AcceptedSocket, options);
  onTestFinished(() => void socket.dispatchEvent(new Event('close')));
  await socket.say(BOTH);
  socket.heard.length = 0;
  return socket;
}

describe('the handshake', () => {
  it('both sides learn who the other is', async () => {
    const identity = { agent: 'my-server' };
    const { open, peers } = await listen({ identity, capabilities: { replay: { buffer: 5 } } });
    await using client = await open({ ...EMITTER, capabilities: { emits: ['tool.*'] } });
    expect(client.endpoint).toMatchObject({
      version: '0.1',
      identity,
      capabilities: { replay: { buffer: 5 } },
    });
    expect(await peers[0]).toMatchObject({
      role: 'emitter',
      agent: 'a1',
      capabilities: { emits: ['tool.*'] },
    });
  });

  it("openSocket takes a socket that's already open, and the runtime's own", async () => {
    const { url } = await listen({});
    const open = new WebSocket(url);
    await once(open, 'open');
    for (const socket of [open, new globalThis.WebSocket(url)]) {
      await (await openSocket(socket, CONSUMER)).close();
    }
    await expect(openSocket(open, CONSUMER)).rejects.toMatchObject({ code: 'not-opened' });
  });

  it('openSocket refuses an idle timeout that would expire before the first ping', async () => {
    const socket = new WebSocket((await listen({})).url);
    await once(socket, 'open');
    await expect(openSocket(socket, CONSUMER, { idleTimeoutMs: 5000 })).rejects.toThrow(RangeError);
  });

  it('an invalid hello rejects the client, and resolves the server without a peer', async () => {
    const { open, peers } = await listen({});
    await expect(open({ role: 'emitter' })).rejects.toMatchObject({ code: 'invalid-hello' });
    expect(await peers[0]).toBeUndefined();
  });

  it('a refused upgrade has its status', async () => {
    const { server, open } = await listen({});
    server.options.verifyClient = () => false;
    await expect(open(CONSUMER)).rejects.toMatchObject({ code: 'not-opened', status: 401 });
  });

  it.each([
    ['a\u001b[2Jb', /WebSocket: a \[2Jb$/],
    ['x'.repeat(65_536), /WebSocket\. .*firewall/],
  ])('a refused upgrade quotes a short explanation safely (%#)', async (detail, message) => {
    const { server, open } = await listen({});
    server.options.verifyClient = (_: unknown, done: (...args: [false, number, string]) => void) =>
      done(false, 403, JSON.stringify({ detail }));
    await expect(open(CONSUMER)).rejects.toThrow(message);
  });

  it('acceptSocket gives up on a silent peer, and pings one that said hello', async () => {
    const clock = fakeClock();
    const silent = new StandardSocket();
    const accepting = acceptSocket(silent as unknown as AcceptedSocket, {});
    const quiet = await greeted({});
    await clock.advance(30_000);
    expect([await accepting, silent.closedWith]).toEqual([undefined, 1002]);
    expect(quiet.heard).toMatchObject([{ type: 'ping' }]);
    await clock.advance(61_000);
    expect(quiet.closedWith).toBe(1008);
  });
});

describe('Events from the peer', () => {
  it('send resolves only after onEvents has, which gets one batch at a time', async () => {
    const stored = Promise.withResolvers<undefined>();
    const onEvents = vi.fn((_events: WireEvent[], _peer: AcceptedPeer) => stored.promise);
    const { open, peers } = await listen({ onEvents });
    await using client = await open(EMITTER);
    const events = buildSession(2);
    const confirmed = vi.fn();
    const sending = Promise.all(events.map((wire) => client.send([wire]).then(confirmed)));

    await expect.poll(() => onEvents).toHaveBeenCalled();
    await settle();
    expect(onEvents.mock.calls).toMatchObject([[[events[0]], await peers[0]]]);
    expect(confirmed).not.toHaveBeenCalled();
    stored.resolve(undefined);
    await sending;
    expect(onEvents).toHaveBeenCalledTimes(2);
  });

  it('if onEvents fails, the peer gets an error frame and never a pong', async () => {
    const error = new Error('secret');
    const onError = vi.fn();
    const onEvents = vi.fn(() => Promise.reject(error));
    const socket = await greeted({ onEvents, onError });
    await socket.say(buildWire().json, { type: 'ping' }, buildWire().json, { type: 'ping' });
    expect(socket.heard).toEqual([
      { type: 'error', code: 'unavailable', detail: expect.not.stringContaining('secret') },
      { type: 'closing', reason: 'unavailable', delivered: [] },
    ]);
    expect(socket.closedWith).toBe(1013);
    expect(onEvents).toHaveBeenCalledOnce();
    expect(onError.mock.calls).toEqual([[error]]);
  });

  it("a RouteError refuses only the Events that cause it, and the client's send says so", async () => {
    const kept: string[] = [];
    const { open } = await listen({
      onEvents(events) {
        const ids = events.map(({ event }) => event.id);
        if (ids.includes('bad')) throw new RouteError(403, 'forbidden', 'not yours');
        kept.push(...ids);
      },
    });
    await using client = await open(EMITTER);
    await expect(
      client.send(['a', 'bad', 'b'].map((id) => buildWire({ id }))),
    ).rejects.toMatchObject({ code: 'unauthorized', message: 'not yours', eventId: 'bad' });
    await client.send([buildWire({ id: 'c' })]);
    expect(kept).toEqual(['a', 'b', 'c']);
  });

  it.each([new RouteError(403, 'forbidden', 'not yours'), new Response(null, { status: 403 })])(
    'a refusal that onEvents returns fails the send (%#)',
    async (refusal) => {
      const { open } = await listen({ onEvents: () => refusal, onError: () => undefined });
      await using client = await open(EMITTER);
      await expect(client.send(buildWire())).rejects.toThrow();
    },
  );

  it("send fails even if the refusal doesn't name its Event", async () => {
    const { open } = await listen({ maxEventBytes: 1000, onEvents: () => settle() });
    await using client = await open(EMITTER);
    const long = 'x'.repeat(2000);
    const sends = [['a'], [long, 'b', long], ['c']].map((ids) =>
      client.send(ids.map((id) => buildWire({ id }))),
    );
    expect(await Promise.allSettled(sends)).toMatchObject([
      { status: 'fulfilled' },
      { reason: { code: 'invalid-event' } },
      { status: 'fulfilled' },
    ]);
  });

  it.each([
    [1, 3],
    [10_000, 1],
  ])('if a peer sends and hangs up, a callback that takes %i ms gets %i Events', async (ms, n) => {
    const clock = fakeClock();
    const onEvents = vi.fn(
      (_: WireEvent[]) => new Promise((resolve) => setTimeout(resolve, ms + 1)),
    );
    const socket = new StandardSocket();
    const accepting = acceptSocket(socket as unknown as AcceptedSocket, { onEvents });
    for (const message of [BOTH, ...buildSession(3).map(({ json }) => json)]) {
      await socket.say(message);
    }
    socket.readyState = 3;
    socket.dispatchEvent(new Event('close'));
    await clock.advance(60_000);
    await (await accepting)!.closed;
    expect(onEvents.mock.calls.flatMap(([events]) => events)).toHaveLength(n);
  });

  it('once you have closed the socket, nothing more reaches onEvents', async () => {
    const onEvents = vi.fn();
    const socket = await greeted({ onEvents });
    socket.close(1008);
    await socket.say(buildWire().json);
    expect(onEvents).not.toHaveBeenCalled();
  });

  it('send fails if the endpoint hangs up instead of confirming', async () => {
    const { open } = await listen({ onEvents: () => Promise.reject(new Error()), onError() {} });
    const client = await open(EMITTER);
    await expect(client.send([buildWire()])).rejects.toMatchObject({ code: 'unavailable' });
    await expect(client.send([buildWire()])).rejects.toMatchObject({ code: 'unavailable' });
  });

  it('without the callbacks, Events and subscriptions are refused', async () => {
    await using client = await (await listen({})).open({ ...EMITTER, role: 'both' });
    await expect(client.send([buildWire()])).rejects.toMatchObject({ code: 'unauthorized' });
    await expect(client.subscribe()).rejects.toMatchObject({ code: 'unauthorized' });
  });

  it('an Event and a message have their size limits', async () => {
    const onEvents = vi.fn();
    const socket = await greeted({ onEvents, maxEventBytes: 1000, maxMessageBytes: 2000 });
    await socket.say(buildWire({ subject: 'x'.repeat(1000) }).json);
    expect(socket.heard).toMatchObject([{ code: 'invalid-event' }]);
    await socket.say('x'.repeat(2001));
    expect(socket.closedWith).toBe(1009);
    expect(onEvents).not.toHaveBeenCalled();
  });

  it('a slow callback pauses the socket, and the client stops queuing', async () => {
    const stored = Promise.withResolvers<undefined>();
    const { open, server } = await listen({ onEvents: () => stored.promise });
    await using client = await open(EMITTER);
    const sending = Promise.allSettled(buildSession(40, LARGE).map((wire) => client.send([wire])));
    await expect.poll(() => [...server.clients][0]?.isPaused).toBe(true);
    stored.resolve(undefined);
    const results = await sending;
    expect(results[32]).toMatchObject({ status: 'fulfilled' });
    expect(results.at(-1)).toMatchObject({ reason: { code: 'queue-full' } });
  });

  it("a socket that can't be paused is closed before its Events fill the memory", async () => {
    const socket = await greeted({ onEvents: () => new Promise(() => undefined) });
    const { json } = buildWire(LARGE);
    await socket.say(...Array.from({ length: 30 }, () => json));
    expect(socket.closedWith).toBeUndefined();
    await socket.say(...Array.from({ length: 20 }, () => json));
    expect(socket.closedWith).toBe(1013);
  });

  it("empty messages count against a socket that can't be paused", async () => {
    const socket = await greeted({ onEvents: () => new Promise(() => undefined) });
    await socket.say(buildWire().json);
    // One to pause it, and four that nearly reach the limit.
    const sizes = [4_194_304, 4_194_000, 4_194_000, 4_194_000, 4_194_000];
    await socket.say(...sizes.map((size) => 'x'.repeat(size)));
    expect(socket.closedWith).toBeUndefined();
    await socket.say(...Array.from({ length: 100 }, () => ''));
    expect(socket.closedWith).toBe(1013);
  });
});

describe('Events to the peer', () => {
  const toSeq = (message: SocketMessage) =>
    message.type === 'event' ? message.event.seq : message.type;

  it('a consumer gets the gap, the replay and live Events, and leaving ends the source', async () => {
    const buffer = new ReplayBuffer({ perSession: 1 });
    const events = buildSession(4);
    for (const wire of events.slice(0, 3)) buffer.admit(wire);
    const source = vi.fn<Source>(({ from, signal }) => buffer.follow(from, { signal }));
    const client = await (await listen({ source })).open(CONSUMER);
    await client.subscribe({ from: [{ session: 's1', epoch: 0, seq: 0 }] });
    buffer.admit(events[3]!);

    const seen: unknown[] = [];
    for await (const message of client) if (seen.push(toSeq(message)) === 3) break;
    expect(seen).toEqual(['exhausted', 2, 3]);
    await expect.poll(() => source.mock.calls[0]?.[0].signal.aborted).toBe(true);
  });

  it('a consumer that reads late loses nothing, and its loop ends with the source', async () => {
    const events = buildSession(60, LARGE);
    const { url } = await listen({ source: () => events });
    const socket = new WebSocket(url);
    const client = await openSocket(socket, CONSUMER);
    await client.subscribe();
    await expect.poll(() => socket.isPaused).toBe(true);
    expect((await Array.fromAsync(client)).map(toSeq)).toEqual([...events.keys()]);
  });

  it("a consumer that can't be paused gives up instead of skipping Events", async () => {
    const { url } = await listen({ source: () => buildSession(60, LARGE) });
    const socket = new globalThis.WebSocket(url);
    const client = await openSocket(socket, CONSUMER);
    await client.subscribe();
    await once(socket, 'close');
    await expect(Array.fromAsync(client)).rejects.toMatchObject({ code: 'overrun' });
  });

  it('a source waits while the socket is full', async () => {
    const socket = await greeted({ source: () => buildSession(3) });
    socket.bufferedAmount = 100_000;
    await socket.say({ type: 'subscribe', id: 's' });
    expect(socket.heard).toMatchObject([{ type: 'subscribed' }, { seq: 0 }]);
    socket.bufferedAmount = 0;
    await expect.poll(() => socket.closedWith).toBe(1000);
    expect(socket.heard).toHaveLength(5);
  });

  it('a socket that buffers every message is refilled as soon as it has sent them', async () => {
    const clock = fakeClock();
    const socket = await greeted({ source: () => buildSession(3) });
    socket.bufferedAmount = 100_000;
    await socket.say({ type: 'subscribe', id: 's' });
    socket.bufferedAmount = 0;
    await clock.advance(1);
    expect(socket.heard).toContainEqual(expect.objectContaining({ seq: 2 }));
  });

  it("a source that never waits lets other work run, and ends at the peer's close frame", async () => {
    const wire = buildWire();
    let hasEnded = false;
    let signal: AbortSignal | undefined;
    const socket = await greeted({
      *source(query) {
        ({ signal } = query);
        for (let count = 0; count < 100_000; count += 1) yield wire;
        hasEnded = true;
      },
    });
    await socket.say({ type: 'subscribe', id: 's' });
    socket.readyState = 2;
    await expect.poll(() => signal?.aborted).toBe(true);
    expect(hasEnded).toBe(false);
  });

  it("a source isn't pulled for a closed socket while its Events are still being stored", async () => {
    const closed = Promise.withResolvers<undefined>();
    let pulled = 0;
    const socket = await greeted({
      onEvents: () => new Promise(() => undefined),
      async *source() {
        await closed.promise;
        for (; pulled < 100; pulled += 1) yield buildWire();
      },
    });
    await socket.say({ type: 'subscribe', id: 's' }, buildWire().json);
    socket.dispatchEvent(new Event('close'));
    closed.resolve(undefined);
    await settle();
    expect(pulled).toBe(0);
  });

  it('a connection has at most 100 subscriptions, each with its own id', async () => {
    const buffer = new ReplayBuffer();
    const socket = await greeted({ source: ({ signal }) => buffer.follow('all', { signal }) });
    const subscribe = (id: number) => ({ type: 'subscribe', id: String(id) });
    await socket.say(subscribe(0), ...Array.from({ length: 101 }, (_, id) => subscribe(id)));
    await socket.say({ type: 'unsubscribe', id: '0' }, subscribe(101));
    expect(socket.heard.filter(({ type }) => type === 'error')).toMatchObject([
      { id: '0', code: 'invalid-filter' },
      { id: '100', code: 'limit-exceeded' },
    ]);
    expect(socket.heard.at(-1)).toEqual({ type: 'subscribed', id: '101' });
  });

  it.each([
    [new Error('down'), 1],
    [new RouteError(503, 'closing', 'bye'), 0],
  ])(
    'a source that starts with %s ends the connection, to invite a retry',
    async (error, reports) => {
      const onError = vi.fn();
      const socket = await greeted({ source: () => Promise.reject(error), onError });
      await socket.say({ type: 'subscribe', id: 's' });
      expect([socket.closedWith, onError.mock.calls.length]).toEqual([1013, reports]);
    },
  );

  it('the pong for a ping of your own arrives in the loop', async () => {
    await using client = await (await listen({})).open(EMITTER);
    client.sendFrame({ type: 'ping', t: 7 });
    await client.send([]);
    await client.close();
    expect(await Array.fromAsync(client)).toEqual([
      { type: 'frame', frame: { type: 'pong', t: 7 } },
    ]);
  });

  it('the endpoint can send a command, and say goodbye', async () => {
    const { open, peers } = await listen({});
    const client = await open(EMITTER);
    const peer = (await peers[0])!;
    const command = buildWire({ type: 'control.cancel', seq: undefined, data: {} });
    expect(peer.send(command.event)).toBe(true);
    await peer.close();
    expect(peer.send(command)).toBe(false);

    const messages = client[Symbol.asyncIterator]();
    expect((await messages.next()).value).toMatchObject({ json: command.json });
    await expect(messages.next()).rejects.toMatchObject({ code: 'ended' });
  });
});
