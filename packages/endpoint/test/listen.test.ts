import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';

import { rawClient } from '@aepkit/testkit';
import { Hono } from 'hono';
import { describe, expect, it, vi } from 'vitest';

import { listen } from '../src/listen.js';

const OPTIONS = {
  host: '127.0.0.1',
  port: 0,
  ownsProcess: false,
  upgrades: new Map(),
  onError: vi.fn(),
  onRejected: vi.fn(),
  onStrayWebSocket: vi.fn(),
  onHttp2: vi.fn(),
  isOwnWorker: () => false,
  onForeignWorker: vi.fn(),
};
const app = new Hono();
app.get('/page', (c) => c.text('page'));
app.get('/socket', (c) => c.text('plain'));
const upgrade = (path: string, protocol = 'websocket'): string =>
  `GET ${path} HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\nUpgrade: ${protocol}\r\n\r\n`;

/** A server that passes `/socket` to a handler that remembers it. */
async function serving() {
  const taken: { url: string | undefined; socket: Duplex }[] = [];
  const handler = {
    protocol: 'websocket',
    handle: ({ url }: IncomingMessage, socket: Duplex) => {
      taken.push({ url, socket });
      socket.write(
        'HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n',
      );
    },
  };
  const listening = await listen({ ...OPTIONS, app, upgrades: new Map([['/socket', handler]]) });
  const talk = async (head: string, until: RegExp) => {
    const client = await rawClient(listening.port);
    client.write(head);
    await client.until(until);
    return client;
  };
  return { listening, taken, talk };
}

describe('a server with a WebSocket', () => {
  it('listen passes upgrades on its path to the handler, with any query', async () => {
    const { listening, taken, talk } = await serving();
    const clients = [
      await talk(upgrade('/socket'), /^HTTP\/1\.1 101/),
      await talk(upgrade('/socket?access_token=x', 'WebSocket'), /^HTTP\/1\.1 101/),
    ];
    expect(taken.map(({ url }) => url)).toEqual(['/socket', '/socket?access_token=x']);
    for (const client of clients) client.destroy();
    listening.destroy();
    await listening.drain();
  });

  it.each([
    ['another path', upgrade('/page'), 'page'],
    ['another protocol, as curl --http2 requests it', upgrade('/page', 'h2c'), 'page'],
    ['another protocol on its path', upgrade('/socket', 'h2c'), 'plain'],
    ['a path that every object inherits', upgrade('/constructor'), '404'],
    ['no upgrade', 'GET /socket HTTP/1.1\r\nHost: localhost\r\n\r\n', 'plain'],
  ])('listen treats %s as an ordinary request', async (_, head, answer) => {
    const { listening, taken, talk } = await serving();
    const client = await talk(head, new RegExp(answer));
    expect(taken).toEqual([]);
    client.destroy();
    listening.destroy();
    await listening.drain();
  });

  it('listen closes sockets of the handler when it is destroyed, and has drained only then', async () => {
    const { listening, taken, talk } = await serving();
    const client = await talk(upgrade('/socket'), /^HTTP\/1\.1 101/);
    let drained = false;
    const done = listening.drain().then(() => (drained = true));
    await expect(rawClient(listening.port)).rejects.toThrow();
    expect(drained).toBe(false);
    expect(taken[0]?.socket.destroyed).toBe(false);
    listening.destroy();
    await client.closed();
    await done;
    expect(drained).toBe(true);
  });

  it('listen survives a socket that is reset', async () => {
    const { listening, taken, talk } = await serving();
    const client = await talk(upgrade('/socket'), /^HTTP\/1\.1 101/);
    taken[0]?.socket.emit('error', new Error('reset'));
    expect(taken[0]?.socket.destroyed).toBe(true);
    await client.closed();
    listening.destroy();
    await listening.drain();
  });
});

it('a closing server closes a connection as soon as its response is complete', async () => {
  let finish = (): void => undefined;
  const slow = new Hono();
  slow.get('/', () => {
    const body = new ReadableStream({
      start(controller) {
        controller.enqueue(new TextEncoder().encode('ok'));
        finish = () => controller.close();
      },
    });
    return new Response(body, { headers: { 'content-length': '2' } });
  });
  const listening = await listen({ ...OPTIONS, app: slow });
  const client = await rawClient(listening.port);
  client.write('GET / HTTP/1.1\r\nHost: localhost\r\n\r\n');
  await client.until(/ok$/);
  const drained = listening.drain();
  finish();
  await drained;
  await client.closed();
});
