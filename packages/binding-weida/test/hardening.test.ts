// Bad input, from a plain weida client.
import { Access } from '@aepkit/access';
import { type BackendOptions, createBackend, createHub } from '@aepkit/hub';
import { buildSession, buildWire } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { defined } from '@aepkit/utils';
import { connect, type Payload, serve } from '@aepkit/weida';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { weidaBinding, type WeidaBindingOptions } from '../src/index.js';

let servers = 0;

type Options = WeidaBindingOptions & Partial<BackendOptions> & { maxConnections?: number };

async function start({ maxConnections = 100, ...options }: Options = {}) {
  servers += 1;
  const address = `weida+inproc://binding-${servers}`;
  const hub = createHub({ maxQueuedBytes: 200_000, maxConnections });
  const server = await serve(address, { shutdownTimeoutMs: 1 });
  const access = new Access({ host: '127.0.0.1' });
  const { pingIntervalMs, ...limits } = options;
  weidaBinding(server, createBackend({ hub, access, ...limits }), defined({ pingIntervalMs }));
  const peer = connect(address, { shutdownTimeoutMs: 1 });
  onTestFinished(async () => {
    await peer.close();
    await server.close();
  });
  const ask = async (path: string, payload: Payload): Promise<unknown> =>
    await (await peer.request(path, payload)).json();
  return { hub, peer, ask };
}

const line = (more = {}): string => `${buildWire(more).json}\n`;

/** Sends some chunks, and then neither more nor an end. */
async function* stall(...chunks: string[]): AsyncGenerator<string> {
  yield* chunks;
  await new Promise(() => undefined);
}

it.each(['/events', '/stream'])('%s tells onRejected who sent a bad request', async (path) => {
  const onRejected = vi.fn();
  const { ask } = await start({ onRejected });
  await ask(path, 'not JSON');
  expect(onRejected.mock.calls).toMatchObject([
    ['weida', { status: 400 }, { name: expect.any(String) }],
  ]);
});

describe('a request to /events', () => {
  it.each([
    ['a torn line', line() + line().slice(0, 40), { status: 400, index: 1, line: 2 }],
    ['bytes that are not UTF-8', Buffer.from([0xff, 0x0a]), { status: 400, code: 'invalid-utf8' }],
    ['no Event', '', { status: 400, code: 'empty-batch' }],
    ['a command', line({ type: 'control.pause', seq: undefined }), { error: 'command-refused' }],
    ['too many Events', line().repeat(4), { status: 413, code: 'too-many-lines' }],
    ['a long line', line({ subject: 'x'.repeat(1000) }), { status: 413, code: 'too-large' }],
    ['too many bytes', 'x'.repeat(4001), { status: 413, code: 'body-too-large' }],
    ['an endless stream', stall('x'.repeat(3000), 'x'.repeat(3000)), { code: 'body-too-large' }],
  ])(
    '/events stores nothing of a request with %s, and serves the next',
    async (_, payload, reply) => {
      const { hub, ask } = await start({
        maxBatchEvents: 3,
        maxEventBytes: 1000,
        maxBodyBytes: 4000,
      });
      expect(await ask('/events', payload)).toMatchObject(reply);
      expect(await ask('/events', line())).toEqual({ accepted: 1 });
      expect(hub.stats().ingested).toBe(1);
    },
  );

  it('/events stores no whole line of a request that never ends', async () => {
    const { hub, ask } = await start({ bodyTimeoutMs: 10 });
    expect(await ask('/events', stall(line()))).toMatchObject({
      status: 408,
      code: 'body-timeout',
    });
    expect(hub.stats().ingested).toBe(0);
  });

  it('/events limits the bytes of unfinished requests, and frees those of a canceled one', async () => {
    const { hub, peer, ask } = await start({ maxBodyBytes: 4000, maxPendingBytes: 4000 });
    const cancel = new AbortController();
    const hold = vi.spyOn(hub, 'hold');
    const blocker = peer.request('/events', stall(line(), ' '.repeat(3600)), {
      signal: cancel.signal,
    });
    // Otherwise, the next request could take the room first.
    await expect.poll(() => hold).toHaveBeenCalled();
    await expect
      .poll(() => ask('/events', ' '.repeat(1000)))
      .toMatchObject({ code: 'bodies-pending' });
    cancel.abort();
    await expect(blocker).rejects.toMatchObject({ code: 'canceled' });
    await expect
      .poll(() => ask('/events', ' '.repeat(1000)))
      .toMatchObject({ code: 'empty-batch' });
    expect(hub.stats().ingested).toBe(0);
  });
});

describe('a request to /stream', () => {
  it.each([
    'not JSON',
    '[]',
    '{"captrue":"none"}',
    '{"capture":"none","capture":"full"}',
    '{"capture":null}',
    '{"live":0}',
    '{"from":"everything"}',
    '{"filter":{"type":"*.x"}}',
  ])('/stream rejects %s, and keeps no connection', async (request) => {
    const { hub, ask } = await start();
    expect(await ask('/stream', request)).toMatchObject({ status: 400, error: 'invalid-filter' });
    expect(hub.stats().connections).toBe(0);
  });

  it('/stream has one line for each Event, and ends a replay with a notice', async () => {
    const { peer, ask } = await start();
    const event = line({ seq: 5 });
    await ask('/events', event);
    const from = [{ session: 's1', epoch: 0, seq: 1 }];
    const reply = await peer.request('/stream', { from, live: false });
    expect(await reply.text()).toBe(
      `["exhausted",{"session":"s1","epoch":0,"seq":5}]\n${event}["closing","replay-complete"]\n`,
    );
  });

  it('/stream tells another user that it withholds text', async () => {
    const access = new Access({ host: '127.0.0.1', anonymousCeiling: 'metadata' });
    const stranger = access.admitPeer({ uid: 4_000_000_000 });
    access.admitPeer = () => stranger;
    const { peer } = await start({ access });
    const reply = await peer.request('/stream', { live: false });
    expect(await reply.text()).toBe('["withheld"]\n["closing","replay-complete"]\n');
  });

  it('/stream refuses another user by default, who can still send', async () => {
    const access = new Access({ host: '127.0.0.1' });
    const admitPeer = access.admitPeer.bind(access);
    access.admitPeer = (_, scope) => admitPeer({ uid: 4_000_000_000 }, scope);
    const { ask } = await start({ access });
    expect(await ask('/events', line())).toMatchObject({ accepted: 1 });
    expect(await ask('/stream', { live: false })).toMatchObject({
      status: 403,
      detail: expect.stringContaining('reading needs a token') as string,
    });
  });

  it('/stream pings a quiet reader, and frees the place of one that leaves', async () => {
    const { hub, peer, ask } = await start({ pingIntervalMs: 5, maxConnections: 1 });
    for await (const chunk of await peer.request('/stream')) {
      expect(Buffer.from(chunk).toString()).toMatch(/^\["ping"\]\n/);
      expect(await ask('/stream', '')).toMatchObject({ status: 503, error: 'limit-exceeded' });
      break;
    }
    await expect.poll(() => hub.stats().connections).toBe(0);
    expect(await ask('/stream', { live: false })).toEqual(['closing', 'replay-complete']);
  });

  it('/stream closes a reader whose queue overflows, and frees its place a little later', async () => {
    const { hub, peer, ask } = await start({ maxConnections: 1 });
    const clock = fakeClock();
    void (await peer.request('/stream'))[Symbol.asyncIterator]().next();
    const idle = { type: 'agent.idle', session: undefined, seq: undefined };
    for (let i = 0; i < 100; i++) {
      await ask('/events', line({ ...idle, subject: 'x'.repeat(10_000) }));
    }
    expect(hub.stats()).toMatchObject({ connections: 0, queuedBytes: 0 });
    expect(await ask('/stream', { live: false })).toMatchObject({ error: 'limit-exceeded' });
    await clock.advance(30_000);
    expect(await ask('/stream', { live: false })).toEqual(['closing', 'replay-complete']);
  });

  it('/stream waits for a reader that pauses, and then sends it every Event', async () => {
    const { hub, peer, ask } = await start();
    const clock = fakeClock();
    const reply = await peer.request('/stream');
    const events = buildSession(100, { subject: 'x'.repeat(10_000) });
    // Having started to read, the client doesn't discard the reply as unused.
    const chunks = reply[Symbol.asyncIterator]();
    const first = chunks.next();
    for (const { json } of events) await ask('/events', json);
    await clock.advance(120_000);
    expect(hub.stats()).toMatchObject({ connections: 1, behind: 1 });

    let text = Buffer.from((await first).value!).toString();
    while (!text.endsWith(`${events.at(-1)!.json}\n`)) {
      text += Buffer.from((await chunks.next()).value!).toString();
    }
    expect(text).toBe(events.map(({ json }) => `${json}\n`).join(''));
  });
});
