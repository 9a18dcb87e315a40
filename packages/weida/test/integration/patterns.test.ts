import { randomBytes } from 'node:crypto';
import { PassThrough, Readable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';

import { describe, expect, it } from 'vitest';

import { type Identity, type IncomingRequest, WeidaError } from '../../src/index.js';
import {
  CLIENT_KEY,
  codeOf,
  collect,
  LOCAL,
  pair,
  place,
  SERVER_KEY,
  settle,
  stopTimers,
  take,
  textOf,
  TRANSPORTS,
  until,
} from '../support.js';

const never = new Promise<never>(() => {});

describe.each(TRANSPORTS)('requests over %s', (transport) => {
  it('255 concurrent requests get their own replies in any order [W-016, W-352, W-353, W-401]', async () => {
    const { server, peer } = await pair(transport);
    const waiting: (() => void)[] = [];
    server.reply('/r', (request) => new Promise((resolve) => waiting.push(() => resolve(request))));
    const texts = Array.from({ length: 255 }, (_, i) => String(i));
    const replies = Promise.all(texts.map((text) => textOf(peer.request('/r', text))));
    await until(() => waiting.length === 255);
    for (const resolve of waiting.reverse()) resolve();
    expect(await replies).toEqual(texts);
  });

  it('request and reply stream at the same time [W-354, W-355]', async () => {
    const { server, peer } = await pair(transport);
    server.reply('/r', (request) => request);
    const source = new PassThrough();
    const chunks = (await peer.request('/r', source))[Symbol.asyncIterator]();
    source.write('a');
    expect(String((await chunks.next()).value)).toBe('a');
    source.end();
    expect((await chunks.next()).done).toBe(true);
    const large = randomBytes(3_000_000);
    expect(
      large.equals(await (await peer.request('/r', large)).bytes({ maxBytes: large.length })),
    ).toBe(true);
  });

  it('source may refill its buffer as soon as it is asked for the next piece', async () => {
    const { server, peer } = await pair(transport);
    server.reply('/r', (request) => request);
    const sent = randomBytes(3_000_000);
    async function* refill() {
      const buffer = Buffer.alloc(100_000);
      for (let offset = 0, count = 0; offset < sent.length; count += 1) {
        const size = [100_000, 65_536, 16_384, 700][count % 4]!;
        const length = sent.copy(buffer, 0, offset, offset + size);
        yield buffer.subarray(0, length);
        offset += length;
      }
    }
    const reply = await peer.request('/r', refill());
    expect(sent.equals(await reply.bytes({ maxBytes: sent.length }))).toBe(true);
  });

  it.each(['a web stream', 'a Node.js stream', 'a generator around a stream'])(
    'the writer of %s may refill its buffer once a write has completed',
    async (kind) => {
      const { server, peer } = await pair(transport);
      server.reply('/r', (request) => request);
      const sent = randomBytes(3_000_000);
      const web = new TransformStream<Uint8Array, Uint8Array>();
      const writer = web.writable.getWriter();
      const node = new PassThrough();
      async function* wrap() {
        for await (const chunk of web.readable) yield chunk;
      }
      const isNode = kind === 'a Node.js stream';
      const webBody = kind === 'a web stream' ? web.readable : wrap();
      const reply = peer.request('/r', isNode ? node : webBody);
      const received = reply.then((message) => message.bytes({ maxBytes: sent.length }));
      const buffer = Buffer.alloc(200_000);
      for (let offset = 0; offset < sent.length; offset += buffer.length) {
        sent.copy(buffer, 0, offset);
        await (isNode ? new Promise((done) => node.write(buffer, done)) : writer.write(buffer));
        await setImmediate();
      }
      node.end();
      await writer.close();
      expect(sent.equals(await received)).toBe(true);
    },
  );

  it.each([
    ['bytes', () => Buffer.alloc(1_000_000)],
    ['text', () => 'x'.repeat(1_000_000)],
    ['JSON', () => ['x'.repeat(1_000_000)]],
    ['a Node.js stream', () => Readable.from([Buffer.alloc(1_000_000)])],
    ['small pieces', () => ReadableStream.from(Array<Buffer>(1000).fill(Buffer.alloc(1000)))],
  ])('large request of %s gets a reply that starts before the request is read', async (_, body) => {
    const { server, peer } = await pair(transport);
    server.reply('/r', async function* (request) {
      yield Buffer.alloc(1_000_000);
      yield* request;
    });
    const reply = await peer.request('/r', body());
    expect((await reply.bytes({ maxBytes: Infinity })).length).toBeGreaterThanOrEqual(2_000_000);
  });

  it('messages carry JSON, metadata and the proved identity of their sender [W-020, W-024, W-219]', async () => {
    const { server, peer } = await pair(transport);
    const trace = { traceparent: `00-${'1'.repeat(32)}-${'2'.repeat(16)}-01`, tracestate: ' a=1' };
    server.reply('/r', async (request) => {
      Object.assign(request.replyHeader, request.trace);
      return { got: await request.json(), peer: request.peer };
    });
    const reply = await peer.request('/r', [1], trace);
    const identityOf = ({ fingerprint }: Identity) =>
      ({
        unix: {
          uid: process.getuid?.(),
          gid: process.getgid?.(),
          pid: process.platform === 'linux' ? process.pid : undefined,
        },
        pipe: expect.objectContaining({
          sid: expect.stringMatching(/^S-1-/) as unknown,
        }) as unknown,
        inproc: undefined,
        quic: { fingerprint, address: '127.0.0.1' },
      })[transport];
    expect([await reply.json(), reply.peer, reply.trace, reply.header.contentType]).toEqual([
      { got: [1], peer: identityOf(CLIENT_KEY) },
      identityOf(SERVER_KEY),
      trace,
      'application/json',
    ]);
    expect(await codeOf(reply.text())).toBe('invalid-argument');
  });

  it('failed requests get their ERROR code and leave the connection open [W-367, W-380, W-381, W-392]', async () => {
    const { server, client, errors } = await pair(transport);
    const changes: string[] = [];
    const peer = client({ onStatus: ({ type }) => changes.push(type) });
    server.reply('/silent', () => undefined);
    server.reply('/broken', () => Promise.reject(new Error('secret')));
    server.reply('/no', () => Promise.reject(new WeidaError('rejected', '😀'.repeat(900))));
    server.reply('/json', async (request) => [await request.json()]);
    for (const [path, code, wireCode] of [
      ['/echo/', 'unknown-endpoint', 1],
      ['/silent', 'no-reply', 5],
      ['/broken', 'internal', 4],
      ['/no', 'rejected', 2],
      ['/json', 'rejected', 2],
    ] as const) {
      for (const payload of ['{', Buffer.alloc(2_000_000)]) {
        await expect(peer.request(path, payload)).rejects.toMatchObject({
          code,
          wireCode,
          indeterminate: false,
          message: expect.not.stringContaining('secret'),
        });
      }
    }
    expect([errors, changes.includes('disconnected'), await peer.drain()]).toEqual([
      ['internal', 'internal'],
      false,
      true,
    ]);
  });

  it('canceled request aborts the signal of its handler and is indeterminate [W-366]', async () => {
    const { server, peer } = await pair(transport);
    let request: IncomingRequest | undefined;
    server.reply('/r', (each) => {
      request = each;
      return never;
    });
    const controller = new AbortController();
    const call = peer.request('/r', 'x', { signal: controller.signal });
    await until(() => request?.signal.aborted === false);
    controller.abort();
    await expect(call).rejects.toMatchObject({ code: 'canceled', indeterminate: true });
    await until(() => request?.signal.aborted);
    if (transport !== LOCAL) expect(request?.signal.reason).toMatchObject({ wireCode: 3 });
    await expect(peer.request('/r', 'x', { signal: controller.signal })).rejects.toMatchObject({
      code: 'canceled',
      indeterminate: false,
    });
  });

  it('request beyond the limit of streams waits unsent, and other paths continue [W-098, W-100, W-353, W-410]', async () => {
    const { server, client } = await pair(transport, { maxConcurrentBidiStreams: 2 });
    const advance = stopTimers();
    const peer = client({ maxLocalStreams: 2 });
    server.reply('/r', () => never);
    const calls = Promise.allSettled([
      peer.request('/r'),
      peer.request('/r'),
      peer.request('/r', '', { timeoutMs: 5 }),
    ]);
    expect(await textOf(peer.request('/echo', 'x'))).toBe('x');
    await advance(30_000);
    expect(await calls).toMatchObject(
      [true, true, false].map((indeterminate) => ({ reason: { code: 'timeout', indeterminate } })),
    );
  });

  it('reply whose source fails is never read as whole [W-368]', async () => {
    const { server, peer } = await pair(transport);
    const source = new PassThrough();
    source.write('half');
    server.reply('/r', () => source);
    const reply = await peer.request('/r');
    source.destroy(new Error('disk'));
    await expect(reply.text()).rejects.toMatchObject({
      code: 'canceled',
      wireCode: 3,
      indeterminate: true,
    });
  });

  it('silent source of a reply is closed when the requester leaves', async () => {
    const { server, peer } = await pair(transport);
    const source = new PassThrough();
    server.reply('/r', () => source);
    (await peer.request('/r')).discard();
    await until(() => source.destroyed);
    expect([source.destroyed, await server.drain()]).toEqual([true, true]);
  });

  it('source that fails before the connection is open fails only its call', async () => {
    const { peer } = await pair(transport);
    await expect(
      peer.request('/echo', new PassThrough().destroy(new Error('no such file'))),
    ).rejects.toThrow('no such file');
  });

  it('authorize sees only the user or key and the path, and every unclear answer denies access [W-025, W-387, W-388, W-389, W-438]', async () => {
    const seen: unknown[] = [];
    const answers = ['allowed', 'rejected', 'hidden', undefined, true, Promise.resolve('allowed')];
    const { server, peer } = await pair(transport, {
      authorize: (...args) => answers[seen.push(args) - 1] as never,
    });
    for (const code of ['ok', 'rejected', 'unknown-endpoint', 'rejected', 'rejected', 'rejected']) {
      expect(await codeOf(peer.request('/echo'))).toBe(code);
    }
    expect(seen[0]).toEqual([
      {
        unix: { uid: process.getuid?.(), gid: process.getgid?.() },
        pipe: expect.objectContaining({
          sid: expect.stringMatching(/^S-1-/) as unknown,
        }) as unknown,
        inproc: undefined,
        quic: { fingerprint: CLIENT_KEY.fingerprint },
      }[transport],
      '/echo',
    ]);
    await peer.subscribe('/p').ready;
    expect(server.publisher('/p').publish('t', 'secret')).toBe(0);
  });
});

describe.each(TRANSPORTS)('pushes over %s', (transport) => {
  it('full puller makes the sender wait and loses nothing [W-369, W-414]', async () => {
    const { server, client } = await pair(transport, {
      endpointQueue: 2,
      maxConcurrentUniStreams: 2,
    });
    stopTimers();
    const peer = client({ maxLocalStreams: 3 });
    const jobs = server.pull('/j');
    let sent = 0;
    for (let i = 0; i < 9; i++) void peer.push('/j', i).then(() => sent++);
    await settle();
    // Two are in the queue. Over QUIC, two wait for it, and two more wait inside QUIC.
    expect(sent).toBe(transport === 'quic' ? 6 : 5);
    const seen = collect(jobs);
    expect(await peer.drain()).toBe(true);
    await settle();
    expect(seen.sort().join('')).toBe('012345678');
  });

  it('abandoned push is reset with CANCELED and never read as whole [W-362, W-368]', async () => {
    const { server, peer } = await pair(transport);
    const jobs = server.pull('/j');
    const [source, controller] = [new PassThrough(), new AbortController()];
    source.write('half');
    const push = codeOf(peer.push('/j', source, { signal: controller.signal }));
    const job = await take(jobs);
    controller.abort();
    await expect(job.text()).rejects.toMatchObject({ code: 'canceled', wireCode: 3 });
    expect(await push).toBe('canceled');
  });

  it('push resolves at the receipt, and a later rejection goes to onError [W-357, W-361]', async () => {
    const { client, errors } = await pair(transport);
    const late: string[] = [];
    const peer = client({ onError: ({ code }) => late.push(code) });
    await peer.push('/nothing', 'x');
    await peer.drain();
    // QUIC has acknowledged the whole message, so only the server learns of the loss (weida §9.2).
    expect(transport === 'quic' ? errors : late).toEqual(['unknown-endpoint']);
  });

  it('large message that nobody reads stops its sender, and is discarded after the idle timeout', async () => {
    const { server, client } = await pair(transport, { idleTimeoutMs: 100 });
    const advance = stopTimers();
    const peer = client({ keepAliveMs: 50 });
    const jobs = server.pull('/j');
    let result: string | undefined;
    void codeOf(peer.push('/j', Buffer.alloc(2_000_000))).then((code) => (result = code));
    const job = await take(jobs);
    await advance(99);
    expect(result).toBeUndefined();
    await advance(1);
    // A Mac's socket passes only 8 KB at a time.
    await until(() => result);
    expect([result, await codeOf(job.text())]).toEqual([
      transport === LOCAL ? 'ok' : 'rejected',
      'canceled',
    ]);
  });

  it('pushes are numbered per topic, and an invalid one uses no number [W-220, W-222]', async () => {
    const { server, peer, client } = await pair(transport);
    const jobs = server.pull('/j');
    const ordered = client({ ordering: 'detect' });
    expect(await codeOf(ordered.push('/j', '', { topic: 'a', contentType: 'x'.repeat(300) }))).toBe(
      'invalid-argument',
    );
    for (const [sender, topic, sequence] of [
      [ordered, 'a', 0],
      [ordered, 'b', 0],
      [ordered, 'a', 1],
      [peer, 'a', undefined],
    ] as const) {
      await sender.push('/j', '', { topic });
      expect((await take(jobs)).header.sequence).toBe(sequence);
    }
  });

  it('aborted pull ends its loop and frees its path', async () => {
    const { server } = await pair(transport);
    const controller = new AbortController();
    const next = server.pull('/j', { signal: controller.signal }).next();
    expect(() => server.pull('/j')).toThrow('already in use');
    controller.abort();
    expect((await next).done).toBe(true);
    server.pull('/j');
  });
});

describe.each(TRANSPORTS)('publications over %s', (transport) => {
  it('each matching subscriber gets one copy, even if it came before the publisher [W-101, W-102, W-282, W-285, W-384, W-396]', async () => {
    const { server, peer } = await pair(transport);
    const subscriptions = [['px.*', 'px.#'], 'fx.#', ''].map((filter) =>
      peer.subscribe('/p', filter),
    );
    for (const { ready } of subscriptions) await ready;
    const publisher = server.publisher('/p');
    expect(publisher.publish('px.eur', 'a')).toBe(2);
    expect((await take(subscriptions[2]!)).topic).toBe('px.eur');
    const seen = subscriptions.map(collect);
    await until(() => seen[0]!.length);
    await settle();
    expect(seen).toEqual([['a'], [], []]);
    subscriptions[0]!.close();
    await until(() => publisher.subscribers === 2);
  });

  it('slow subscriber loses copies alone, and the numbers show how many [W-221, W-397, W-398, W-399]', async () => {
    const { server, client } = await pair(transport, { subscriberBufferBytes: 1_000_000 });
    stopTimers();
    const peer = client({ ordering: 'detect', streamReceiveWindowBytes: 65_536 });
    const [slow, fast] = [peer.subscribe('/p'), peer.subscribe('/p')];
    await Promise.all([slow.ready, fast.ready]);
    const publisher = server.publisher('/p');
    expect(() => publisher.publish('t', Buffer.alloc(1_000_001))).toThrow(
      expect.objectContaining({ code: 'too-large' }),
    );
    for (const receivers of [2, 1, 1]) {
      expect(publisher.publish('t', Buffer.alloc(1_000_000))).toBe(receivers);
      await textOf(take(fast));
      await settle();
    }
    publisher.publish('t', '');
    expect([
      (await take(slow)).missed,
      (await take(slow)).missed,
      (await take(fast)).missed,
      publisher.dropped,
    ]).toEqual([0, 2, 0, 2]);
  });

  it('coalescing publisher keeps the newest message of each topic, within its buffer [W-315]', async () => {
    const { server, peer, client } = await pair(transport, {
      coalesce: true,
      subscriberBufferBytes: 2500,
      maxLocalStreams: transport === LOCAL ? 2 : 1,
      maxConcurrentUniStreams: 1,
    });
    const subscription = client({
      coalesce: true,
      ordering: 'detect',
      maxParkedReverse: 1,
    }).subscribe('/p');
    await subscription.ready;
    const publisher = server.publisher('/p');
    await publisher.ready(Infinity);
    const publish = (texts: string[]) =>
      texts.map((text) => publisher.publish(text[0]!, text, { contentType: text }));
    expect(publish(['a0', 'a1', 'b0', 'b1', 'a2', 'c0', 'a3'])).toEqual([1, 1, 1, 1, 1, 0, 1]);
    for (const expected of [
      ['a0', 0],
      ['a3', 2],
      ['b1', 0],
    ]) {
      const message = await take(subscription);
      expect([await message.text(), message.missed]).toEqual(expected);
    }
    await publisher.ready(Infinity);
    expect([publish(['a4', 'b2', 'c1']), publisher.dropped]).toEqual([[1, 1, 1], 4]);
    publisher.close();
    expect([publisher.dropped, await codeOf(peer.subscribe('/p').ready)]).toEqual([
      6,
      'negotiation-failed',
    ]);
    expect(() => client({ coalesce: true, ordering: 'reassemble' })).toThrow(RangeError);
  });

  it('publisher that awaits ready loses no message of a burst, even if it closes directly afterwards', async () => {
    const { server, peer } = await pair(transport);
    const subscription = peer.subscribe('/p');
    await subscription.ready;
    const seen = collect(subscription);
    const publisher = server.publisher('/p');
    for (let i = 0; i < 300; i++) {
      await publisher.ready(Infinity);
      publisher.publish('t', i);
    }
    await server.drain();
    await settle();
    expect([new Set(seen).size, publisher.dropped]).toEqual([300, 0]);
  });
});

describe.each(TRANSPORTS)('connections over %s', (transport) => {
  it('client waits for a late server, and subscribes again after a restart', async () => {
    const { start, client } = await place(transport);
    const states = new Map<string, string>();
    const peer = client({ onStatus: ({ path, type }) => states.set(path, type) });
    const subscription = peer.subscribe('/p', 'a');
    expect(await codeOf(client({ reconnect: false }).request('/echo'))).toBe('unreachable');
    for (const round of ['first', 'second']) {
      // Any earlier, the request could go out on the connection that's being closed.
      await until(() => states.get('/p') === 'disconnected' && states.get('/echo') !== 'connected');
      const reply = textOf(peer.request('/echo', round));
      const server = await start();
      const publisher = server.publisher('/p');
      await until(() => publisher.publish('a', round));
      expect([await reply, await textOf(take(subscription))]).toEqual([round, round]);
      await server.close();
    }
  });

  it('draining server finishes its requests and then closes with SHUTDOWN [W-427]', async () => {
    const { server, client } = await pair(transport);
    const peer = client({ reconnect: false });
    const subscription = peer.subscribe('/p');
    await subscription.ready;
    let finish: ((text: string) => void) | undefined;
    server.reply('/r', () => new Promise((resolve) => (finish = resolve)));
    const reply = textOf(peer.request('/r'));
    await until(() => finish);
    const drained = server.drain();
    await settle();
    await expect(peer.request('/r')).rejects.toMatchObject(
      transport === 'quic'
        ? { code: 'shutdown', wireCode: 6 }
        : { code: 'unreachable', indeterminate: false },
    );
    finish!('done');
    expect([await reply, await drained, await codeOf(subscription.next())]).toEqual([
      'done',
      true,
      transport === LOCAL ? 'connection-lost' : 'shutdown',
    ]);
  });

  it.each(['server', 'peer'] as const)(
    '%s waits one second at close, and then aborts a stuck request [W-417]',
    async (side) => {
      const both = await pair(transport);
      const advance = stopTimers();
      both.server.reply('/r', () => never);
      let error: unknown;
      both.peer.request('/r').catch((each: unknown) => (error = each));
      await settle();
      const closed = both[side].close();
      await advance(999);
      expect(error).toBeUndefined();
      await advance(1);
      expect(error).toMatchObject({ indeterminate: true });
      await closed;
    },
  );
});
