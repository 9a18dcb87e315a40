// How an emitter with an open run or question stays reachable through its endpoint's outage.
import { Readable } from 'node:stream';

import { type AepEvent, parseEvent } from '@aepkit/envelope';
import { tick } from '@aepkit/testkit';
import { fakeClock, fakeRandom } from '@aepkit/testkit/fake-clock';
import { expect, it, onTestFinished, vi } from 'vitest';

import { createEmitter, type EmitterOptions, SESSION_COMMANDS } from '../src/index.js';
import { webSocketTransport } from '../src/websocket.js';

const CLAIM = 'x.aepkit.session.claimed';

/** The endpoint's side of a connection. */
class Socket {
  onopen?: (event: object) => void;
  onmessage?: (event: object) => void;
  onclose?: (event: object) => void;
  onResponse?: (request: unknown, response: Readable) => void;
  readonly startedAt = performance.now();
  readonly lines: string[] = [];
  confirms = true;

  get types(): string[] {
    return this.lines.map((line) => parseEvent(line).event.type);
  }

  on(_name: string, listener: NonNullable<Socket['onResponse']>): void {
    this.onResponse = listener;
  }

  send(text: string): void {
    const { aep, type, t } = JSON.parse(text) as Partial<AepEvent> & { t?: string };
    if (aep !== undefined) this.lines.push(text);
    if (type === 'ping' && this.confirms) queueMicrotask(() => this.say({ type: 'pong', t }));
  }

  say(frame: object): void {
    this.onmessage?.({ data: JSON.stringify(frame) });
  }

  terminate(): void {
    this.close();
  }

  close(code = 1006, reason = ''): void {
    queueMicrotask(() => this.onclose?.({ code, reason }));
  }
}

/** What an endpoint does with each new connection. */
type Endpoint = (socket: Socket) => void;

const down: Endpoint = (socket) => socket.close();
const up =
  (experimental?: object): Endpoint =>
  (socket) => {
    socket.onopen?.({});
    const identity = { agent: 'endpoint', instance: crypto.randomUUID() };
    socket.say({
      type: 'hello',
      versions: ['0.1'],
      role: 'both',
      identity,
      capabilities: { experimental },
    });
  };
const inMemory = (id: string) => up({ 'aepkit.memory': { id } });
const responds =
  (statusCode: number, headers = {}): Endpoint =>
  (socket) =>
    socket.onResponse?.(undefined, Object.assign(Readable.from([]), { statusCode, headers }));
const hangsUp =
  (reason: string, endpoint = up()): Endpoint =>
  (socket) => {
    socket.confirms = false;
    endpoint(socket);
    socket.close(1013, reason);
  };

async function start(options: Partial<EmitterOptions> = {}) {
  const clock = fakeClock();
  const sockets: Socket[] = [];
  let endpoint = inMemory('first');
  const transport = webSocketTransport({
    url: 'http://endpoint.test',
    fetch: () => Promise.reject(new Error('no POST')),
    webSocket: class extends Socket {
      constructor() {
        super();
        sockets.push(this);
        queueMicrotask(() => endpoint(this));
      }
    } as never,
  });
  const handlers = { onError: vi.fn(), onLoss: vi.fn() };
  const emitter = createEmitter({
    agent: 'a',
    transport,
    accepts: SESSION_COMMANDS,
    ...handlers,
    ...options,
  });
  onTestFinished(async () => void (await Promise.all([emitter.close(), clock.advance(10_000)])));
  const session = await emitter.session();

  /** Delivers what it can, replaces the endpoint, and returns the attempts of the next while. */
  async function replace(next: Endpoint, ms = 3000): Promise<Socket[]> {
    await clock.advance(100);
    const { length } = sockets;
    endpoint = next;
    sockets.at(-1)!.close();
    await tick();
    await clock.advance(ms);
    return sockets.slice(length);
  }

  /** Returns the longest time between two attempts. */
  async function longestWait(next: Endpoint): Promise<number> {
    const times = (await replace(next, 120_000)).map(({ startedAt }) => startedAt);
    return Math.max(...times.map((time, index) => (times[index + 1] ?? clock.now()) - time));
  }
  return { session, sockets, replace, longestWait };
}

it.each([
  ['run', 0, 1500],
  ['run', 0.999_999, 3000],
  ['question', 0.5, 2250],
])('with an open %s and a jitter of %d, it retries every %d ms', async (open, jitter, ms) => {
  fakeRandom(jitter);
  const { session, longestWait } = await start();
  if (open === 'run') session.startRun();
  else session.ask('May I?').catch(() => undefined);
  expect(await longestWait(down)).toBe(ms);
});

it.each([
  ["a proxy's 502", responds(502)],
  ["a proxy's 404", responds(404)],
  ["the failure of the endpoint's log", hangsUp('unavailable')],
])('a waiting emitter takes %s for an outage', async (_, endpoint) => {
  const { session, longestWait } = await start();
  session.startRun();
  expect(await longestWait(endpoint)).toBeLessThanOrEqual(3000);
});

it.each([
  ['401', responds(401)],
  ['429', responds(429)],
  ['Retry-After', responds(503, { 'retry-after': '20' })],
  ["a limit of the endpoint's", hangsUp('limit-exceeded')],
])('even a waiting emitter backs off after %s', async (_, endpoint) => {
  fakeRandom(0.5);
  const { session, longestWait } = await start();
  session.startRun();
  expect(await longestWait(endpoint)).toBeGreaterThan(10_000);
});

it('an emitter whose runs have ended backs off', async () => {
  const { session, longestWait } = await start();
  await session.run('Work', () => undefined);
  expect(await longestWait(down)).toBeGreaterThanOrEqual(15_000);
});

it('an emitter that accepts no commands backs off, and resends nothing', async () => {
  const { session, longestWait, replace } = await start({ accepts: undefined });
  session.startRun();
  expect(await longestWait(down)).toBeGreaterThanOrEqual(15_000);
  expect(await replace(inMemory('second'), 30_000)).toMatchObject([{ lines: [] }]);
});

it('a run that starts during an outage is sent once, as soon as that ends', async () => {
  fakeRandom(0.5);
  const { session, replace } = await start({ minBackoffMs: 600_000, maxBackoffMs: 600_000 });
  session.emit('session.started');
  await replace(hangsUp('unavailable'));
  await replace(down, 60_000);
  session.startRun();
  const [socket] = await replace(inMemory('second'));
  expect(socket?.types).toEqual([CLAIM, 'run.started']);
});

it('a new log in memory gets the open starts unchanged, and only once', async () => {
  const { session, sockets, replace } = await start();
  session.ask({ prompt: 'May I?', run: session.startRun().id }).catch(() => undefined);
  session.emit('progress.status');
  for (const id of ['second', 'third']) {
    const [socket] = await replace(inMemory(id));
    expect(socket?.types).toEqual(['run.started', 'attention.requested', CLAIM]);
    expect(socket?.lines.slice(0, 2)).toEqual(sockets[0]!.lines.slice(0, 2));
    expect((await replace(inMemory(id)))[0]?.types).toEqual([CLAIM]);
  }
});

it.each([
  ['the same log', inMemory('first')],
  ['a durable log', up({ 'aepkit.cursor': {} })],
  ["someone else's server", up()],
])('%s gets only a claim', async (_, endpoint) => {
  const { session, replace } = await start();
  session.startRun();
  expect((await replace(endpoint))[0]?.types).toEqual([CLAIM]);
});

it('a resend that was cut off is repeated on the next connection', async () => {
  const { session, replace } = await start();
  session.startRun();
  await replace(hangsUp('unavailable', inMemory('second')));
  expect((await replace(inMemory('second')))[0]?.types).toEqual(['run.started', CLAIM]);
});

it.each(['attention.timeout', 'attention.answered', 'run.finished', 'session.ended'] as const)(
  "a question isn't resent after a %s that's still queued",
  async (type) => {
    const { session, replace } = await start();
    const data = { kind: 'input', prompt: 'Which?' } as const;
    const subject = session.emit('attention.requested', { run: 'r', data });
    await replace(down);
    if (type === 'attention.answered') session.emit(type, { subject, data: { answer: {} } });
    else session.emit(type as 'attention.timeout', { subject, run: 'r' });
    const [socket] = await replace(inMemory('second'), 30_000);
    expect(socket?.types).toContain(type);
    expect(socket?.types).not.toContain('attention.requested');
  },
);
