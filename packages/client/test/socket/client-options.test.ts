import { describe, expect, it, onTestFinished, vi } from 'vitest';

import {
  connect,
  type SocketItem,
  type WebSocketConstructor,
  type WebSocketSettings,
} from '../../src/index.js';
import * as node from '../../src/index-node.js';
import { collect, scripted, ScriptedSocket, tick } from './scripted-socket.js';

const TOKEN = 'secret-token-0123456789';

describe('options of the client', () => {
  it.each([
    [{ url: 'ftp://x/socket' }, TypeError],
    [{ url: 'not a url' }, TypeError],
    [{ url: 'ws://user:pass@x/socket' }, TypeError],
    [{ url: 'ws://x/socket?access_token=t' }, TypeError],
    [{ token: 'two words' }, TypeError],
    [{ token: '' }, TypeError],
    [{ role: 'emitter' as const }, TypeError],
    [{ versions: [] }, RangeError],
    [{ minBackoffMs: 10, maxBackoffMs: 5 }, RangeError],
    [{ pingIntervalMs: 10, idleTimeoutMs: 5 }, RangeError],
    [{ maxReceivedBytes: Number.NaN }, RangeError],
  ])('options %j are rejected', (options, error) => {
    expect(() => scripted(options)).toThrow(error);
  });

  it.each([
    ['http://h/base/socket#x', 'ws://h/base/socket'],
    ['https://h/socket?a=1', 'wss://h/socket?a=1'],
  ])('url %s becomes %s', async (url, expected) => {
    const { client: open, socket } = scripted({ url });
    open.subscribe();
    expect(socket().url).toBe(expected);
    await open.close();
  });

  it('token is sent as tokenIn says, and nowhere else', async () => {
    const query = scripted({ token: TOKEN });
    query.client.subscribe();
    expect(query.socket().url).toBe(`ws://endpoint.test/socket?access_token=${TOKEN}`);
    expect(query.socket().settings.headers).toEqual({});
    const header = scripted({ token: TOKEN, tokenIn: 'header', headers: { 'x-a': '1' } });
    header.client.subscribe();
    expect(header.socket().url).toBe('ws://endpoint.test/socket');
    expect(header.socket().settings.headers).toEqual({
      'x-a': '1',
      authorization: `Bearer ${TOKEN}`,
    });
    await Promise.all([query.client.close(), header.client.close()]);
  });

  it('token is sent as a header in Node by default', async () => {
    const opened: ScriptedSocket[] = [];
    class Socket extends ScriptedSocket {
      constructor(url: string, _protocols: string[], settings: WebSocketSettings) {
        super(url, settings, false);
        opened.push(this);
      }
    }
    const open = node.connect('ws://endpoint.test/socket', { token: TOKEN, webSocket: Socket });
    open.subscribe();
    expect(opened.map(({ url, settings }) => [url, settings.headers.authorization])).toEqual([
      ['ws://endpoint.test/socket', `Bearer ${TOKEN}`],
    ]);
    await open.close();
  });
});

describe('a token', () => {
  it('token never appears in a frame, item, status or error', async () => {
    const told: unknown[] = [];
    const {
      client: open,
      sockets,
      clock,
    } = scripted({ token: TOKEN, onStatus: (status) => void told.push(status) });
    const read = collect(open.subscribe());
    const failing = open.send([], { resend: false }).catch((error: unknown) => told.push(error));
    const url = sockets[0]!.url;
    for (const socket of sockets.slice()) {
      socket.error({
        message: `cannot open ${url}`,
        error: Object.assign(new Error(`connect ${url}`), { code: 'ECONNREFUSED' }),
      });
      socket.end(1006, '');
    }
    await clock.advance(250);
    for (const socket of sockets.slice(2)) {
      socket.error({ message: url, error: { code: url } });
      socket.end();
    }
    await tick();
    await failing;
    const items: SocketItem[] = read.items;
    expect(items).toMatchObject([
      { type: 'closed', reason: 'no-response', detail: expect.stringContaining('(ECONNREFUSED)') },
      { type: 'closed', reason: 'no-response', detail: expect.stringContaining("didn't answer") },
    ]);
    expect(JSON.stringify([told, items, open.stats(), open.endpoint])).not.toContain(TOKEN);
    await open.close();
  });

  it('token does not appear in the error of a constructor that throws', async () => {
    const told: unknown[] = [];
    const Throwing = function (url: string): never {
      throw new SyntaxError(`bad ${url}`);
    };
    const { client: open } = scripted({
      token: TOKEN,
      webSocket: Throwing as unknown as WebSocketConstructor,
      onStatus: (status) => void told.push(status),
    });
    const read = collect(open.subscribe());
    await tick();
    expect(JSON.stringify([told, read.items])).not.toContain(TOKEN);
    expect(told).toMatchObject([{ type: 'closed', reason: 'no-response' }]);
    await open.close();
  });
});

it.each([
  ["a runtime's own WebSocket", {}, true, ['headers']],
  ['ws as the global class', { on() {} }, true, ['headers', 'maxPayload', 'perMessageDeflate']],
  ["an app's own class", {}, false, ['headers', 'maxPayload', 'perMessageDeflate']],
])('%s gets only the settings that it may know', async (_, methods, isGlobal, expected) => {
  let names: string[] = [];
  class Socket {
    onclose?: (event: object) => void;
    close = () => this.onclose?.({});
    constructor(_url: string, _protocols: string[], settings: WebSocketSettings) {
      names = Object.keys(settings);
    }
  }
  Object.assign(Socket.prototype, methods);
  if (isGlobal) vi.stubGlobal('WebSocket', Socket);
  onTestFinished(() => void vi.unstubAllGlobals());
  await using client = connect('ws://endpoint.test', { webSocket: Socket as never });
  client.subscribe();
  expect(names).toEqual(expected);
});
