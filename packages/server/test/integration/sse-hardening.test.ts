import { once } from 'node:events';

import { parseEventId } from '@aepkit/binding-sse/internal/client';
import {
  type Client,
  connect,
  type HttpClientOptions,
  type ResumeItem,
  type StreamOptions,
} from '@aepkit/client/http';
import type { WireEvent } from '@aepkit/envelope';
import { buildSession, buildWire, cuttingProxy } from '@aepkit/testkit';
import { backgroundTimers } from '@aepkit/utils';
import { afterEach, beforeAll, describe, expect, it, vi } from 'vitest';

import { body, closeAll, datas, endpoint, messages } from '../sse-support.js';

const consumers = new Set<Client>();
afterEach(async () => {
  for (const consumer of consumers) await consumer.close();
  consumers.clear();
  await closeAll();
});

/** Runs a consumer until `enough` is true, and returns all items. */
async function collect(
  {
    url,
    filter,
    from,
    live,
    ...options
  }: HttpClientOptions & Pick<StreamOptions, 'filter' | 'from' | 'live'> & { readonly url: string },
  enough: (items: readonly ResumeItem[]) => boolean,
  seen: (item: ResumeItem) => unknown = () => undefined,
): Promise<ResumeItem[]> {
  const items: ResumeItem[] = [];
  const consumer = connect(url, { minBackoffMs: 1, maxBackoffMs: 5, ...options });
  consumers.add(consumer);
  for await (const item of consumer.subscribe({ filter, from, live }).items()) {
    items.push(item);
    await seen(item);
    if (enough(items)) break;
  }
  return items;
}

const eventsOf = (items: readonly ResumeItem[]): WireEvent[] =>
  items.flatMap((item) => (item.type === 'event' ? item : []));
const tick = (): Promise<void> => new Promise(setImmediate);

describe('a session name', () => {
  const names: [string, string][] = [
    ['LF and fields', 's\ndata: {"x":1}\n\nid: y'],
    ['another message', 'abc\ndata: injected-event\n\nid: next'],
    ['CRLF and fields', '0\r\nevent: admin\r\ndata: pwned\r\n\r\n'],
    ['NUL', 'a\0b'],
    ['a space at the start', ' leading'],
    ['a tab at the start', '\tleading'],
    ['more bytes than fit into a header', '語'.repeat(1_400)],
  ];

  it.each(names)('a session with %s gets one message without an id', async (_, session) => {
    const { get, emit } = await endpoint();
    await emit(buildWire({ session, seq: 1 }));
    const parts = messages(body(await (await get('/stream?from=all&live=0')).closed()));
    expect(parts).toHaveLength(3);
    expect(parts[1]!.split('\n').map((line) => line.split(':')[0])).toEqual(['event', 'data']);
  });

  it.each(names)('a session with %s can be resumed after its position', async (_, session) => {
    const { url, emit } = await endpoint();
    await emit(...buildSession(3, { session, source: 'aep://test' }));
    const options = { url, from: 'all', filter: { session: [session] } } as const;
    const first = await collect(options, (items) => eventsOf(items).length === 2);
    expect(eventsOf(first).map(({ event }) => event.seq)).toEqual([0, 1]);
    const from = [{ session, epoch: 0, seq: 1 }];
    const second = await collect({ ...options, from, live: false }, () => false);
    expect(eventsOf(second).map(({ event }) => event.seq)).toEqual([2]);
  });

  it.each(['a:b:c', ':', 'a b ', 'größe 日本 🙂', '\ufeffx', '%0A'])(
    'the session %j can be resumed with Last-Event-ID',
    async (session) => {
      const { get, emit } = await endpoint();
      await emit(...buildSession(3, { session, source: 'aep://test' }));
      const text = body(await (await get('/stream?from=all&live=0')).closed());
      const ids = text
        .split('\n')
        .flatMap((line) => (line.startsWith('id: ') ? line.slice(4) : []));
      expect(ids.map(parseEventId)).toEqual([0, 1, 2].map((seq) => ({ session, epoch: 0, seq })));
      const resumed = body(
        await (await get('/stream?live=0', [`Last-Event-ID: ${ids[1]!}`])).closed(),
      );
      expect(datas(resumed).map((data) => (JSON.parse(data) as { seq: number }).seq)).toEqual([2]);
    },
  );
});

describe('a connection that is cut again and again, and an emitter that restarts', () => {
  it('consumer delivers each Event once although connections break and the emitter restarts [B-001, B-002, B-111, B-169, B-217]', async () => {
    const { port, emit } = await endpoint();
    const proxy = await cuttingProxy(port, '\n\nevent: ', 3);
    const sent: string[] = [];
    const send = async (...events: WireEvent[]): Promise<void> => {
      sent.push(...events.map(({ event }) => event.id));
      await emit(...events);
    };
    let step = 0;
    const steps = [
      () => send(...buildSession(5, { epoch: 1 })),
      () => send(...buildSession(4, { epoch: 1, first: 5 }), ...buildSession(2, { session: 's2' })),
      // The emitter has restarted, with a later epoch from 0.
      () => send(...buildSession(6, { epoch: 2 })),
      () =>
        send(
          ...buildSession(3, { session: 's3' }),
          ...buildSession(1, { session: 's2', first: 2 }),
        ),
      async () => proxy.heal(),
    ];
    try {
      const items = await collect(
        { url: `http://127.0.0.1:${proxy.port}/stream`, from: 'all' },
        (all) => step === steps.length && eventsOf(all).length >= sent.length,
        async (item) => {
          if (item.type === 'closed' || (item.type === 'open' && step === 0)) {
            await steps[step++]?.();
          }
          if (step === steps.length) proxy.heal();
        },
      );
      expect(proxy.cuts()).toBeGreaterThanOrEqual(4);
      expect(
        eventsOf(items)
          .map(({ event }) => event.id)
          .toSorted(),
      ).toEqual(sent.toSorted());
      expect(items.filter(({ type }) => type === 'gap' || type === 'invalid')).toEqual([]);
    } finally {
      await proxy.close();
    }
  });

  it('consumer does the same with positions if its filter names the sessions', async () => {
    const { port, emit } = await endpoint();
    const proxy = await cuttingProxy(port, '\n\nevent: ', 3);
    const events = [...buildSession(7, { epoch: 1 }), ...buildSession(8, { epoch: 2 })];
    await emit(...events);
    try {
      const items = await collect(
        { url: `http://127.0.0.1:${proxy.port}/stream`, filter: { session: ['s1'] }, from: 'all' },
        (all) => eventsOf(all).length >= events.length,
      );
      expect(proxy.cuts()).toBeGreaterThanOrEqual(4);
      expect(eventsOf(items).map(({ event }) => event.id)).toEqual(
        events.map(({ event }) => event.id),
      );
      expect(items.flatMap((item) => (item.type === 'open' ? item.resume : []))).toEqual([
        'all',
        ...Array.from({ length: proxy.cuts() }, () => 'positions'),
      ]);
    } finally {
      await proxy.close();
    }
  });

  it('consumer gets Events that were published while no client was connected', async () => {
    const { url, emit } = await endpoint();
    await emit(...buildSession(3));
    const first = await collect({ url, from: 'all' }, (items) => eventsOf(items).length === 3);
    const position = first.at(-1);
    await emit(...buildSession(10, { first: 3 }));
    const from = position?.type === 'event' ? [position.position!] : [];
    const second = await collect({ url, from }, (items) => eventsOf(items).length === 10);
    expect(eventsOf(second).map(({ event }) => event.seq)).toEqual([
      3, 4, 5, 6, 7, 8, 9, 10, 11, 12,
    ]);
  });

  it('consumer reports a gap if Events were evicted meanwhile', async () => {
    const { url, emit } = await endpoint({ buffer: { perSession: 5 } });
    await emit(...buildSession(3));
    const options = {
      url,
      filter: { session: ['s1'] },
      from: [{ session: 's1', epoch: 0, seq: 2 }],
    };
    await emit(...buildSession(20, { first: 3 }));
    const items = await collect(options, (all) => eventsOf(all).length === 5);
    expect(items.slice(0, 3)).toEqual([
      { type: 'open', resume: 'positions' },
      { type: 'exhausted', session: 's1', epoch: 0, seq: 18 },
      {
        type: 'gap',
        reason: 'exhausted',
        session: 's1',
        after: { epoch: 0, seq: 2 },
        earliest: { epoch: 0, seq: 18 },
      },
    ]);
  });
});

describe('a reader that stops reading', () => {
  const text = 'x'.repeat(4_000);
  let flood: WireEvent[];
  // One in ten Events is `notice`. The others may be dropped.
  beforeAll(() => {
    flood = Array.from({ length: 6_000 }, (_, seq) =>
      buildWire({
        id: `e-${seq}`,
        seq,
        severity: seq % 10 === 0 ? 'notice' : 'info',
        data: { text },
      }),
    );
  });
  const batchAt = (first: number): WireEvent[] => flood.slice(first, first + 100);

  it('a client that stops reading needs bounded memory, and later gets all Events [B-179, B-180, B-181, B-226]', async () => {
    const { get, emit, hub } = await endpoint({
      buffer: { perSession: 50_000 },
      hub: { maxQueuedBytes: 256 * 1024 },
    });
    const client = await get('/stream');
    await client.until(/: stream\n\n/);
    client.stall();
    let most = 0;
    for (let first = 0; first < 6_000; first += 100) {
      await emit(...batchAt(first));
      most = Math.max(most, hub.stats().queuedBytes);
      await tick();
    }
    expect(most).toBeLessThan(2 * 256 * 1024);
    client.resume();
    await expect.poll(() => hub.stats().delivered, { timeout: 30_000 }).toBe(6_000);
    await hub.close();
    await client.closed();
    const got = datas(body(client.received()));
    expect(got).toEqual(flood.map(({ json }) => json));
    expect(hub.stats()).toMatchObject({ catchUps: 1, dropped: 0 });
  });

  it('a client that stops reading during a replay needs bounded memory, and can continue [B-226]', async () => {
    const { get, emit, hub } = await endpoint({ buffer: { perSession: 50_000 } });
    for (let first = 0; first < 6_000; first += 100) await emit(...batchAt(first));
    const client = await get('/stream?from=all&live=0');
    await client.until(/: stream/);
    client.stall();
    for (let ticks = 0; ticks < 200; ticks += 1) await tick();
    expect(client.socket.bytesRead).toBeLessThan(10_000_000);
    expect(hub.stats().connections).toBe(1);
    client.resume();
    await client.closed();
    expect(datas(body(client.received()))).toHaveLength(6_000);
  });

  it('a stream whose next Event was evicted gets a gap marker, and goes on [B-218]', async () => {
    const { get, emit } = await endpoint({ buffer: { perSession: 3_000 } });
    for (let first = 0; first < 3_000; first += 100) await emit(...batchAt(first));
    const client = await get('/stream?from=all&live=0');
    await client.until(/: stream/);
    client.stall();
    for (let first = 3_000; first < 5_900; first += 100) await emit(...batchAt(first));
    client.resume();
    await client.closed();
    const text = body(client.received());
    const [, rest = ''] = text.split(': replay-exhausted s1 0:2900\n\n');
    expect(datas(rest)).toEqual(batchAt(2_900).map(({ json }) => json));
    expect(messages(text).at(-1)).toBe(': replay-complete');
  });

  it('the server releases a client that disconnects', async () => {
    const { get, emit, hub } = await endpoint();
    const client = await get('/stream');
    await client.until(/: stream\n\n/);
    client.stall();
    for (let first = 0; first < 2_000; first += 100) await emit(...batchAt(first));
    client.destroy();
    while (hub.stats().connections > 0) await tick();
    expect(hub.stats().queuedBytes).toBe(0);
  });
});

describe('shutdown with open streams', () => {
  it('the server ends each stream with a comment when it shuts down', async () => {
    const { get, hub, server, emit } = await endpoint();
    const clients = [await get('/stream'), await get('/stream?from=all')];
    for (const client of clients) await client.until(/: stream\n\n/);
    await emit(...buildSession(1));
    for (const client of clients) await client.until(/s1:0:0\n\n/);
    const closed = once(server, 'close');
    server.close();
    await hub.close();
    await closed;
    for (const client of clients) {
      const received = await client.closed();
      expect(messages(body(received)).at(-1)).toBe(': shutting-down');
      expect(received.endsWith('0\r\n\r\n')).toBe(true);
    }
  });

  it('the server shuts down although a client does not read', async () => {
    using _grace = shortenGrace();
    const { get, hub, server, emit } = await endpoint({
      hub: { shutdownTimeoutMs: 50, maxQueuedBytes: 64 * 1024 * 1024 },
    });
    const client = await get('/stream');
    await client.until(/: stream\n\n/);
    client.stall();
    for (let round = 0; round < 100; round += 1) {
      await emit(
        ...buildSession(100, {
          first: round * 100,
          severity: 'notice',
          data: { text: 'x'.repeat(1_000) },
        }),
      );
    }
    const closed = once(server, 'close');
    server.close();
    await hub.close();
    await closed;
    client.destroy();
  });
});

describe('requests with a position', () => {
  it('a client gets no information about sessions that its filter excludes', async () => {
    const { get, emit } = await endpoint({ buffer: { perSession: 2 } });
    await emit(...buildSession(5, { session: 'secret' }));
    const filter = encodeURIComponent('{"session":"mine"}');
    const from = encodeURIComponent('[{"session":"secret","epoch":0,"seq":0}]');
    for (const query of [`filter=${filter}&from=${from}`, `filter=${filter}&from=all`]) {
      expect(messages(body(await (await get(`/stream?live=0&${query}`)).closed()))).toEqual([
        ': stream until replay-complete',
        ': replay-complete',
      ]);
    }
    const header = await get(`/stream?live=0&filter=${filter}`, ['Last-Event-ID: secret:0:0']);
    expect(messages(body(await header.closed()))).toEqual([
      ': stream until replay-complete',
      ': replay-complete',
    ]);
  });

  it('a client gets the last Event quickly, however many are stored', async () => {
    const { get, emit } = await endpoint({ buffer: { perSession: 2_000 } });
    for (let first = 0; first < 2_000; first += 100) await emit(...buildSession(100, { first }));
    await emit(...buildSession(1, { first: 2_000 }));
    const received = await (await get('/stream?live=0', ['Last-Event-ID: s1:0:1999'])).closed();
    expect(datas(body(received))).toHaveLength(1);
  });
});

describe('hostile requests', () => {
  it.each([
    ['many open brackets', `/stream?filter=${'['.repeat(2_000)}`],
    ['an endless list of positions', `/stream?from=${'['.repeat(2_000)}`],
    [
      'a prototype as a filter',
      `/stream?filter=${encodeURIComponent('{"__proto__":"x","constructor":"y"}')}`,
    ],
    ['parameters named like methods', '/stream?constructor=1&__proto__=2&toString=3&live=0'],
    ['parameters without values', '/stream?&&&=&==&live=0&%'],
  ])('the server answers a request with %s', async (_, path) => {
    const { get, hub } = await endpoint();
    const client = await get(path);
    const [, status] = await client.until(/^HTTP\/1.1 (\d+) [^]*\r\n\r\n/);
    expect(['200', '400']).toContain(status);
    client.destroy();
    while (hub.stats().connections > 0) await tick();
  });
});

/** Shortens the 2 s for the end of a stream. */
const shortenGrace = () =>
  vi
    .spyOn(backgroundTimers, 'setTimeout')
    .mockImplementation((run, ms) => setTimeout(run, ms === 2_000 ? 50 : ms).unref());
