import { type CursorRecord, encodeRecord, hello, type Uint } from '@aepkit/weida-codec';
import { describe, expect, it } from 'vitest';

import { Broker, consume, type QueueOptions } from '../../src/broker/index.js';
import {
  chunk,
  codeOf,
  collect,
  data,
  pair,
  rawClient,
  settle,
  stopTimers,
  take,
  textOf,
  type Transport,
  TRANSPORTS,
  until,
  whole,
} from '../support.js';

async function withQueue(transport?: Transport, options?: QueueOptions) {
  const both = await pair(transport);
  const broker = new Broker(both.server, {
    '/q': { redeliveryDelayMs: 0, ...options },
    '/dead': {},
  });
  return { ...both, stats: (path = '/q') => broker.stats(path)! };
}

async function rawConsumer(path: string, greeting?: Uint8Array) {
  const raw = await rawClient(path, greeting);
  const parked = Array.from({ length: 4 }, raw.park);
  await raw.send({ kind: 'SUBSCRIBE', endpoint: '/q', filter: '' });
  return {
    ...raw,
    parked,
    grant: (limit: Uint) => raw.send({ kind: 'CREDIT', endpoint: '/q', filter: '', limit }),
  };
}

describe.each(TRANSPORTS)('queues over %s', (transport) => {
  it('full queue rejects messages until one is processed [W-331, W-377, W-378, W-418, W-419]', async () => {
    const { peer, stats } = await withQueue(transport, { maxQueuedBytes: 2000 });
    expect(
      (await peer.request('/q', 'abc', { topic: 'é', contentType: 'x' })).header.achieved,
    ).toBe(2);
    const delivery = await take(consume(peer, '/q'));
    expect([await codeOf(peer.request('/q')), stats()]).toEqual([
      'rejected',
      { waiting: 0, unsettled: 1, bytes: 1030 },
    ]);
    expect([
      await delivery.text(),
      await delivery.processed(),
      stats().bytes,
      await codeOf(peer.request('/q')),
    ]).toEqual(['abc', true, 0, 'ok']);
  });

  it('queue gives each message to one matching consumer, in turn [W-371, W-383]', async () => {
    const { peer } = await withQueue(transport);
    const consumers = ['a', '#', 'b'].map((filter) => consume(peer, '/q', { filter, credit: 2 }));
    for (const { ready } of consumers) await ready;
    const seen = consumers.map(collect);
    for (let i = 0; i < 4; i++) await peer.push('/q', i, { topic: 'a' });
    await until(() => seen.flat().length === 4);
    expect(seen).toEqual([['0', '2'], ['1', '3'], []]);
  });

  it('released or abandoned message is delivered again after the others, with its attempt [W-244, W-245, W-246]', async () => {
    const { peer } = await withQueue(transport);
    for (const text of ['a', 'b']) await peer.request('/q', text);
    const consumer = consume(peer, '/q');
    await (await take(consumer)).release();
    const second = await take(consumer);
    expect([await second.text(), second.header.deliveryAttempt, await second.processed()]).toEqual([
      'b',
      undefined,
      true,
    ]);
    const abandoned = await take(consumer);
    consumer.close();
    const again = await take(consume(peer, '/q'));
    expect([
      abandoned.attempt,
      again.attempt,
      await again.text(),
      await abandoned.processed(),
    ]).toEqual([2, 3, 'a', false]);
  });

  it('consumer settles large messages, read or not, with more credit than streams', async () => {
    const { peer, client, stats } = await withQueue(transport);
    for (let i = 0; i < 12; i++) await peer.request('/q', Buffer.alloc(500_000));
    const consumer = consume(client({ maxLocalStreams: 4 }), '/q', { credit: 32 });
    for (let i = 0; i < 12; i++) {
      const delivery = await take(consumer);
      if (i % 3 === 0) expect((await delivery.bytes()).length).toBe(500_000);
      if (i % 3 === 1) delivery.discard();
      expect([delivery.attempt, await delivery.processed()]).toEqual([1, true]);
    }
    expect(stats().bytes).toBe(0);
  });

  it('released message waits one second, while later ones are delivered', async () => {
    const { peer, stats } = await withQueue(transport, { redeliveryDelayMs: undefined });
    const advance = stopTimers();
    await peer.request('/q', 'a');
    const consumer = consume(peer, '/q', { credit: 2 });
    await (await take(consumer)).release();
    await peer.request('/q', 'b');
    expect(await textOf(take(consumer))).toBe('b');
    await advance(999);
    expect(stats()).toMatchObject({ waiting: 1, unsettled: 1 });
    await advance(1);
    expect(await textOf(take(consumer))).toBe('a');
  });

  it('message moves to the dead letters after its last attempt, and is not lost [W-419]', async () => {
    const { peer, stats } = await withQueue(transport, { maxAttempts: 2, deadLetters: '/dead' });
    await peer.request('/q', 'a', { topic: 't' });
    const consumer = consume(peer, '/q');
    await (await take(consumer)).release();
    await (await take(consumer)).release();
    const dead = await take(consume(peer, '/dead'));
    expect([await dead.text(), dead.topic, dead.attempt]).toEqual(['a', 't', 3]);
    expect(stats()).toEqual({ waiting: 0, unsettled: 0, bytes: 1026 });
    await dead.processed();
    expect([stats().bytes, stats('/dead').unsettled]).toEqual([0, 0]);
  });

  it('queue relays Processed and stages of the application under the id of the producer, and never reports Stored [W-240, W-247, W-248, W-426]', async () => {
    const { peer } = await withQueue(transport);
    const records: CursorRecord[] = [];
    // After this message, the ids of producer and consumer differ.
    await peer.request('/q');
    await peer.push('/q', 'abc', {
      report: { levels: [5, 2, 16, 3, 4, 2], onRecord: (record) => records.push(record) },
    });
    await until(() => records.length);
    const consumer = consume(peer, '/q', { credit: 2 });
    await take(consumer);
    const delivery = await take(consumer);
    delivery.report(3, 3);
    delivery.report(16, 1);
    await until(() => records.length === 2);
    expect([await delivery.text(), await delivery.processed()]).toEqual(['abc', true]);
    await until(() => records.length === 3);
    expect(records).toEqual([
      { level: 2, offset: 3 },
      { level: 16, offset: 1 },
      { level: 5, offset: 3 },
    ]);
  });
});

describe.each(TRANSPORTS)('workers over %s', (transport) => {
  async function withJobs(count: number, options?: QueueOptions) {
    const queue = await withQueue(transport, options);
    for (let id = 0; id < count; id++) await queue.peer.request('/q', id);
    return { ...queue, worker: queue.client() };
  }

  it('worker that fails costs only its own job an attempt', async () => {
    const { worker, stats } = await withJobs(5, { maxAttempts: 1, deadLetters: '/dead' });
    const jobs = consume(worker, '/q');
    await take(jobs);
    jobs.close();
    await until(() => stats().unsettled === 0);
    expect([stats().waiting, stats('/dead').waiting]).toEqual([4, 1]);
  });

  it('worker gets no further job until its loop asks for one', async () => {
    const { worker, stats } = await withJobs(2);
    stopTimers();
    const jobs = consume(worker, '/q');
    await (await take(jobs)).processed();
    await settle();
    expect(stats()).toMatchObject({ waiting: 1, unsettled: 0 });
    expect(await textOf(take(jobs))).toBe('1');
  });

  it('job from a lost connection earns no credit on the next one', async () => {
    const { server, start, client, worker } = await withJobs(1);
    const jobs = consume(worker, '/q');
    const stale = await take(jobs);

    await server.drain(0);
    const restarted = new Broker(await start(), { '/q': {} });
    for (const text of ['a', 'b']) await client().request('/q', text);
    const running = await take(jobs);
    const next = take(jobs);

    expect(await stale.processed()).toBe(false);
    await settle();
    expect(restarted.stats('/q')).toMatchObject({ waiting: 1, unsettled: 1 });
    await running.processed();
    expect(await textOf(next)).toBe('b');
  });

  it.each(['signal', 'drain', 'close'] as const)(
    'worker that stops by %s lets its running jobs make calls and settle, and starts no other',
    async (method) => {
      const { peer, worker, stats } = await withJobs(3);
      const advance = stopTimers();
      const stopping = new AbortController();
      const jobs = consume(worker, '/q', { credit: 8, signal: stopping.signal });
      const running = [await take(jobs), await take(jobs)];
      await settle();
      const stopped = method === 'signal' ? stopping.abort() : worker[method]();
      expect((await jobs.next()).done).toBe(true);
      for (const job of running) {
        await advance(4000);
        expect(await textOf(worker.request('/echo', 'result'))).toBe('result');
        expect(await job.processed()).toBe(true);
      }
      expect(await stopped).not.toBe(false);
      await until(() => stats().unsettled === 0);
      expect([stats().waiting, (await take(consume(peer, '/q'))).attempt]).toEqual([1, 2]);
    },
  );

  it('worker gives up on a hung job at the timeout of drain, and at once if its loop is left', async () => {
    const { peer, worker, stats } = await withJobs(2);
    const advance = stopTimers();
    const left = consume(peer, '/q');
    await Promise.all([take(left), take(consume(worker, '/q'))]);
    const [closed, drained] = [peer.close(), worker.drain(5000)];
    await left.return!();
    await closed;
    await advance(5000);
    expect([await drained, stats().waiting]).toEqual([false, 2]);
  });
});

describe('rules of queues', () => {
  it('queue confirms only a whole message, and only as Accepted [W-228, W-229, W-230, W-242, W-426]', async () => {
    const { path, peer, stats } = await withQueue();
    const raw = await rawClient(path);
    const half = raw.open(chunk(data('/q', { contentLen: 1 }), 'a'));
    await settle();
    half.socket.end();
    expect([(await half.decoded()).frame.kind, stats().bytes]).toEqual(['ERROR', 0]);
    expect(await raw.send(data('/q', { achieved: 4, deliveryAttempt: 9 }), 'b')).toEqual(
      whole({ kind: 'DATA', achieved: 2 }),
    );
    expect((await take(consume(peer, '/q'))).header).toEqual(
      data('/q', { contentLen: 1, reportId: 1, report: [5] }),
    );
  });

  it.each([
    ['offers Accepted if it has a queue', { '/q': {} }, 2, []],
    ['does not offer Accepted without a queue', {}, 2, ['negotiation-failed']],
    ['does not offer Stored', { '/q': {} }, 3, ['negotiation-failed']],
  ] as const)('server %s (NOTE-31) [W-308]', async (_, queues, acknowledgement, expected) => {
    const { server, path, errors } = await pair();
    new Broker(server, queues);
    const guarantees = { acknowledgement };
    const raw = await rawClient(path, whole(hello({ offered: guarantees, required: guarantees })));
    await settle();
    expect(errors).toEqual(expected);
    if (expected.length > 0) return;
    expect((await raw.control.decoded(16)).frame).toMatchObject({ guaranteesOffered: guarantees });
    expect(await raw.send(data('/q'), 'a')).toEqual(whole({ kind: 'DATA', achieved: 2 }));
  });

  it('unfinished messages of a queue share one byte budget', async () => {
    const { path, peer } = await withQueue('unix', { maxQueuedBytes: 5000 });
    const raw = await rawClient(path);
    const [first, second] = [1, 2].map(() => raw.open(chunk(data('/q'), Buffer.alloc(3000))));
    expect((await second!.decoded()).frame).toMatchObject({ kind: 'ERROR', code: 2 });
    first!.socket.destroy();
    await settle();
    expect(await codeOf(peer.request('/q', Buffer.alloc(3000)))).toBe('ok');
  });

  it('queue delivers up to the highest credit, and keeps what finds no parked connection [W-320, W-321, W-322, W-326, W-327]', async () => {
    const { path, peer, stats } = await withQueue();
    for (let i = 0; i < 6; i++) await peer.request('/q');
    const raw = await rawConsumer(path);
    for (const [limit, unsettled] of [
      [0, 0],
      [2, 2],
      [2, 2],
      [1, 2],
      [3, 3],
      [2n ** 64n - 1n, 4],
    ] as const) {
      await raw.grant(limit);
      expect(stats()).toMatchObject({ unsettled, waiting: 6 - unsettled });
    }
  });

  it('only Processed for the whole payload, from its own consumer, settles a message [W-241, W-330, W-339, W-341]', async () => {
    const { path, peer, stats, errors } = await withQueue();
    await peer.request('/q', 'abc');
    const raw = await rawConsumer(path);
    await raw.grant(9);
    for (const [sender, reportId, level, offset] of [
      [await rawClient(path), 1, 5, 3],
      [raw, 1, 2, 3],
      [raw, 2, 5, 2],
      [raw, 1, 5, 3],
    ] as const) {
      await sender.send({ kind: 'CURSOR', reportId }, encodeRecord({ level, offset }));
      expect(stats().unsettled).toBe(1);
    }
    await raw.send({ kind: 'CURSOR', reportId: 3 }, Uint8Array.of(5));
    expect([errors, stats().waiting]).toEqual([['protocol-violation'], 1]);
  });

  it('queue keeps a message whose header is too large for its consumer [W-090]', async () => {
    const { path, peer, errors } = await withQueue();
    await peer.request('/q', 'a');
    await (await rawConsumer(path, whole(hello({ maxHeaderBytes: 3 })))).grant(9);
    expect([await textOf(take(consume(peer, '/q'))), errors]).toEqual(['a', ['limit-exceeded']]);
  });

  it('push with invalid report levels fails unsent [W-236, W-237]', async () => {
    const { peer, stats } = await withQueue('inproc');
    for (const levels of [[], [6], [0.5], Array.from({ length: 17 }, (_, i) => 16 + i)]) {
      expect([
        await codeOf(peer.push('/q', '', { report: { levels, onRecord() {} } })),
        stats().bytes,
      ]).toEqual(['invalid-argument', 0]);
    }
  });

  it('only a valid configuration creates queues [W-385, W-386, W-420]', async () => {
    const { server, peer } = await withQueue();
    const queues = (length: number) =>
      Object.fromEntries(Array.from({ length }, (_, i) => [`/${i}`, {}]));
    for (const bad of [
      queues(65),
      { '/0': {}, '/echo': {} },
      { '/0': {}, '/1': { maxQueuedBytes: 0 } },
      { '/0': { redeliveryDelayMs: -1 } },
      { '/0': { maxAttempts: 3 } },
      { '/0': { maxAttempts: 3, deadLetters: '/1' } },
      { '/0': { maxAttempts: 3, deadLetters: '/0' } },
      { '/0': { deadLetters: '/1' }, '/1': {} },
    ]) {
      expect(() => new Broker(server, bad)).toThrow();
    }
    await consume(peer, '/0').ready;
    expect(await codeOf(peer.request('/0'))).toBe('unknown-endpoint');
    new Broker(server, queues(64));
    expect(await codeOf(peer.request('/0'))).toBe('ok');
  });
});

describe.each(TRANSPORTS)('stopping a broker over %s', (transport) => {
  async function withJobs(count: number) {
    const errors: string[] = [];
    const { server, peer } = await pair(transport, {
      onError: ({ code, message }) => errors.push(`${code}: ${message}`),
    });
    new Broker(server, { '/q': { maxAttempts: 1, deadLetters: '/dead' }, '/dead': {} });
    for (let id = 0; id < count; id++) await peer.request('/q', id);
    return { server, errors, jobs: consume(peer, '/q') };
  }

  it('drain resolves to false, and reports once what each queue has lost', async () => {
    const { server, errors, jobs } = await withJobs(3);
    await (await take(jobs)).release();
    expect(await Promise.all([server.drain(), server.drain()])).toEqual([false, false]);
    expect(errors).toEqual([
      expect.stringMatching(/^shutdown: .* 2 messages in \/q\./),
      expect.stringMatching(/^shutdown: .* 1 message in \/dead\./),
    ]);
  });

  it('drain counts a running job as lost', async () => {
    const { server, peer, errors } = await withQueue(transport, { redeliveryDelayMs: 60_000 });
    await peer.request('/q');
    await textOf(take(consume(peer, '/q')));
    expect([await server.drain(), errors]).toEqual([false, ['shutdown']]);
  });

  it('drain resolves to true and reports nothing once every job is processed', async () => {
    const { server, errors, jobs } = await withJobs(1);
    await (await take(jobs)).processed();
    expect([await server.drain(), errors]).toEqual([true, []]);
  });
});
