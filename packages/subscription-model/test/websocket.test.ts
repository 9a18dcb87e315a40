import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { describe, expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';

import { runProducer, type TextDuplex } from '../src/index.js';
import { webSocketAcceptor, type WebSocketOptions } from '../src/websocket.js';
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

async function serve(options?: WebSocketOptions) {
  const one = rig();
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

describe('a WebSocket', () => {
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
