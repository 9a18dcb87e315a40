import { once } from 'node:events';
import { type AddressInfo, Socket } from 'node:net';

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type WebSocket, WebSocketServer } from 'ws';

import { openWebSocket } from '../src/websocket.js';

/** Connects to a peer that sends ten messages in one write. */
async function receiveBurst() {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
  onTestFinished(() => server.close());
  await once(server, 'listening');
  const connected = once(server, 'connection') as Promise<[WebSocket, { socket: Socket }]>;
  const duplex = await openWebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const [peer, { socket }] = await connected;
  onTestFinished(() => peer.terminate());
  socket.cork();
  for (let i = 0; i < 10; i++) peer.send('event');
  socket.uncork();

  let now = 1000;
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => now);
  const writes = vi.spyOn(Socket.prototype, '_writev');
  onTestFinished(() => [clock, writes].forEach((spy) => spy.mockRestore()));
  /** Replies to this many messages, each of which takes `ms` to handle. */
  async function reply(count: number, ms = 0): Promise<void> {
    const messages = duplex.incoming[Symbol.asyncIterator]();
    for (let i = 0; i < count; i++) {
      await messages.next();
      now += ms;
      duplex.send(`ack ${i}`);
    }
  }
  return { duplex, peer, reply, writes };
}

describe('replies to a burst of messages', () => {
  it.each([
    ['quick replies share a write, apart from the first and the last', 0, 3],
    ["a slow handler's replies aren't held back", 100, 10],
  ])('%s', async (_, ms, expected) => {
    const { reply, writes } = await receiveBurst();
    await reply(10, ms);
    expect(writes).toHaveBeenCalledTimes(expected);
  });

  it('held replies are sent as soon as the handler waits for something', async () => {
    const { peer, reply } = await receiveBurst();
    const received: string[] = [];
    peer.on('message', (data: Buffer) => received.push(data.toString()));
    await reply(3);
    while (received.length < 3) await once(peer, 'message');
    expect(received).toEqual(['ack 0', 'ack 1', 'ack 2']);
  });

  it('closing writes the held replies at once, in case the process exits next', async () => {
    const { duplex, reply, writes } = await receiveBurst();
    await reply(3);
    expect(writes).toHaveBeenCalledTimes(1);
    duplex.close();
    expect(writes.mock.calls.length).toBeGreaterThan(1);
  });
});
