import { type CursorRecord, encodeRecord, hello, MAX_UINT, type Uint } from '@aepkit/weida-codec';
import { describe, expect, it } from 'vitest';

import { Broker, consume } from '../src/broker/index.js';
import {
  chunk,
  codeOf,
  collect,
  data,
  pair,
  rawClient,
  settle,
  take,
  textOf,
  TRANSPORTS,
  until,
  whole,
} from './support.js';

async function withQueue(transport?: (typeof TRANSPORTS)[number], queueBytes?: number) {
  const both = await pair(transport);
  const broker = new Broker(both.server, { '/q': { queueBytes } });
  return { ...both, stats: () => broker.stats('/q')! };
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
    const { peer, stats } = await withQueue(transport, 2000);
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
    const consumers = ['a', '#', 'b'].map((filter) => consume(peer, '/q', { filter }));
    for (const { ready } of consumers) await ready;
    const seen = consumers.map(collect);
    for (let i = 0; i < 4; i++) await peer.push('/q', i, { topic: 'a' });
    await settle();
    expect(seen).toEqual([['0', '2'], ['1', '3'], []]);
  });

  it('released or abandoned message is delivered again after the others, with its attempt [W-244, W-245]', async () => {
    const { peer } = await withQueue(transport);
    for (const text of ['a', 'b']) await peer.request('/q', text);
    const consumer = consume(peer, '/q', { credit: 1 });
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
    const consumer = consume(client({ maxLocalStreams: 4 }), '/q');
    for (let i = 0; i < 12; i++) {
      const delivery = await take(consumer);
      if (i % 3 === 0) expect((await delivery.bytes()).length).toBe(500_000);
      if (i % 3 === 1) delivery.discard();
      expect([delivery.attempt, await delivery.processed()]).toEqual([1, true]);
    }
    expect(stats().bytes).toBe(0);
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

  it('unfinished messages of a queue share one byte budget', async () => {
    const { path, peer } = await withQueue('unix', 5000);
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
      [MAX_UINT, 4],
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

  it('queue relays Processed for the unchanged body under the id of the producer, and never reports Stored [W-240, W-247, W-248, W-426]', async () => {
    const { peer } = await withQueue('inproc');
    const records: CursorRecord[] = [];
    // After this message, the ids of producer and consumer differ.
    await peer.request('/q');
    const pushed = peer.push('/q', 'abc', {
      report: { levels: [5, 2, 3, 4, 2], onRecord: (record) => records.push(record) },
    });
    await until(() => records.length);
    const consumer = consume(peer, '/q');
    await take(consumer);
    const delivery = await take(consumer);
    expect([await delivery.text(), records.length, await delivery.processed()]).toEqual([
      'abc',
      1,
      true,
    ]);
    await pushed;
    expect(records).toEqual([
      { level: 2, offset: 3 },
      { level: 5, offset: 3 },
    ]);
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

  it('push with a report fails unsent on a socket', async () => {
    const { peer, stats } = await withQueue();
    expect([
      await codeOf(peer.push('/q', '', { report: { levels: [2], onRecord() {} } })),
      stats().bytes,
    ]).toEqual(['unsupported', 0]);
  });

  it('only a valid configuration creates queues [W-385, W-386, W-420]', async () => {
    const { server, peer } = await withQueue();
    const queues = (length: number) =>
      Object.fromEntries(Array.from({ length }, (_, i) => [`/${i}`, {}]));
    for (const bad of [
      queues(65),
      { '/0': {}, '/echo': {} },
      { '/0': {}, '/1': { queueBytes: 0 } },
    ]) {
      expect(() => new Broker(server, bad)).toThrow();
    }
    await consume(peer, '/0').ready;
    expect(await codeOf(peer.request('/0'))).toBe('unknown-endpoint');
    new Broker(server, queues(64));
    expect(await codeOf(peer.request('/0'))).toBe('ok');
  });
});
