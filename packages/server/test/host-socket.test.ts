// With stand-ins for the runtimes. `tools/packaging/slow/runtimes.test.ts` has the real ones.
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { type AepServer, createServer, type ServerOptions } from '../src/index.js';

const ORIGIN = 'http://127.0.0.1';
const HANDSHAKE = {
  upgrade: 'websocket',
  'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==',
  'sec-websocket-version': '13',
  cookie: 'kim',
};
const HELLO = JSON.stringify({ type: 'hello', versions: ['0.1'], role: 'consumer' });

function login({ headers }: Request) {
  const name = headers.get('cookie');
  if (name === 'broken') throw new Error('the database is down');
  return name ? ({ name, scopes: ['observe'], sessions: 'all' } as const) : undefined;
}

function createOn(globals: object, options: ServerOptions = { login }) {
  for (const [name, value] of Object.entries(globals)) vi.stubGlobal(name, value);
  const logger = { warn: vi.fn(), error: vi.fn(), debug: vi.fn() };
  const aep = createServer({ ...options, logger });
  onTestFinished(() => aep.close().finally(vi.unstubAllGlobals));
  return { aep, logger };
}

async function offersSocket(aep: AepServer, env?: unknown): Promise<boolean> {
  const response = await aep.fetch(new Request(`${ORIGIN}/.well-known/aep`), env);
  return 'socket' in ((await response.json()) as { endpoints: object }).endpoints;
}

function handshake(headers?: object, { method = 'GET', query = '' } = {}): Request {
  return new Request(`${ORIGIN}/socket${query}`, { method, headers: { ...HANDSHAKE, ...headers } });
}

describe('on Bun', () => {
  // Node has no response with the status 101.
  class BunResponse extends Response {
    constructor(body: string | null, init?: ResponseInit) {
      super(body, init?.status === 101 ? {} : init);
    }
  }
  const GLOBALS = { Bun: {}, Response: BunResponse };

  async function open(aep: AepServer, handlers = aep.websocket()) {
    function close(): void {
      socket.readyState = 3;
      handlers.close(socket);
    }
    const socket = {
      data: undefined as unknown,
      readyState: 1,
      getBufferedAmount: () => 0,
      send: vi.fn((text: string) => text.length),
      close,
      terminate: vi.fn(close),
    };
    function upgrade(_request: Request, { data }: { data: unknown }): boolean {
      handlers.open(Object.assign(socket, { data }));
      return true;
    }
    await aep.fetch(handshake(), { upgrade });
    return { socket, say: (text: string) => handlers.message(socket, text) };
  }

  it.each([
    ['a stranger', 401, handshake({ cookie: '' })],
    ['another origin', 403, handshake({ origin: 'https://evil.example' })],
    ['a failing login', 503, handshake({ cookie: 'broken' })],
    ['a long URL', 414, handshake({}, { query: `?${'x'.repeat(9000)}` })],
    ['a POST', 405, handshake({}, { method: 'POST' })],
    ['an invalid key', 400, handshake({ 'sec-websocket-key': 'x' })],
    ['another version', 400, handshake({ 'sec-websocket-version': '7' })],
  ])('%s gets %i before the upgrade', async (_, expected, request) => {
    const { aep } = createOn(GLOBALS);
    aep.websocket();
    const upgrade = vi.fn();
    const { status } = await aep.fetch(request, { upgrade });
    expect({ status, upgrades: upgrade.mock.calls }).toEqual({ status: expected, upgrades: [] });
  });

  it('without a login, only a caller with a loopback address gets a socket', async () => {
    const { aep } = createOn(GLOBALS, {});
    aep.websocket();
    const upgrade = vi.fn(() => true);
    for (const address of [null, { address: '203.0.113.9' }]) {
      const response = await aep.fetch(handshake(), { upgrade, requestIP: () => address });
      expect(response.status).toBe(403);
    }
    await aep.fetch(handshake(), { upgrade, requestIP: () => ({ address: '127.0.0.1' }) });
    expect(upgrade).toHaveBeenCalledOnce();
  });

  it("the app keeps its own sockets and settings, and doesn't see ours", async () => {
    const { aep } = createOn(GLOBALS);
    const own = { open: vi.fn(), message: vi.fn(), close: vi.fn(), idleTimeout: 60 };
    const handlers = aep.websocket(own);
    const { socket, say } = await open(aep, handlers as never);
    say(HELLO);
    await expect.poll(() => socket.send.mock.calls).toEqual([[expect.stringContaining('hello')]]);

    const theirs = { data: undefined };
    handlers.message(theirs, 'Hi');
    handlers.close(theirs, 1000, 'bye');
    expect(handlers.idleTimeout).toBe(60);
    expect(own.open).not.toHaveBeenCalled();
    expect(own.message).toHaveBeenCalledExactlyOnceWith(theirs, 'Hi');
    expect(own.close).toHaveBeenCalledExactlyOnceWith(theirs, 1000, 'bye');
  });

  it('a message that Bun drops ends the connection instead of leaving a hole', async () => {
    const { aep } = createOn(GLOBALS);
    const { socket, say } = await open(aep);
    socket.send.mockReturnValue(0);
    say(HELLO);
    await expect.poll(() => socket.terminate).toHaveBeenCalled();
    await expect.poll(() => [...aep.hub.connections()]).toEqual([]);
  });

  it('an oversized message is logged', async () => {
    const { aep, logger } = createOn(GLOBALS);
    (await open(aep)).say('x'.repeat(5_000_000));
    expect(logger.warn.mock.calls).toMatchObject([[{ error: 'too-large' }, expect.any(String)]]);
  });

  it.each([
    ['no handlers', () => expect.fail('set the websocket object')],
    ["only the app's own handlers", () => true],
  ])('a Bun.serve with %s is told what to write', async (_, upgrade) => {
    const { aep } = createOn(GLOBALS);
    aep.websocket();
    const response = await aep.fetch(handshake(), { upgrade });
    expect(await response.text()).toContain('websocket: aep.websocket()');
  });

  it("a missing server is the setup's fault, but a caller who has left isn't", async () => {
    const { aep, logger } = createOn(GLOBALS);
    aep.websocket();
    const remedies = () => logger.warn.mock.calls.filter(([, text]) => /Bun.serve/.test(`${text}`));
    const signal = AbortSignal.abort();
    await aep.fetch(new Request(handshake(), { signal }), { upgrade: () => false });
    expect(remedies()).toEqual([]);
    expect((await aep.fetch(handshake())).status).toBe(404);
    expect(remedies()).toHaveLength(1);
  });
});

it('websocket() adds the socket to discovery on Bun, and nowhere else', async () => {
  const { aep } = createOn({});
  aep.websocket();
  expect(await offersSocket(aep)).toBe(false);
  vi.stubGlobal('Bun', {});
  expect(await offersSocket(aep)).toBe(false);
  aep.websocket();
  expect(await offersSocket(aep)).toBe(true);
});

it("a Durable Object has no socket on a workerd that can't see slow readers", async () => {
  const WebSocket = { prototype: {} };
  const { aep } = createOn({ WebSocket, WebSocketPair: Object });
  const ctx = { acceptWebSocket: vi.fn() };
  expect(await offersSocket(aep, ctx)).toBe(false);
  expect(await (await aep.fetch(handshake(), ctx)).text()).toContain('update Wrangler');
  WebSocket.prototype = { bufferedAmount: 0 };
  expect(await offersSocket(aep, ctx)).toBe(true);
});

it("two Durable Objects can't share a server, since their Events wouldn't arrive", async () => {
  const { aep } = createOn({});
  await offersSocket(aep, { acceptWebSocket: vi.fn() });
  await expect(offersSocket(aep, { acceptWebSocket: vi.fn() })).rejects.toThrow('in the object');
});
