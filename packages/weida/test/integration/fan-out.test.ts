import { PassThrough, Readable } from 'node:stream';

import { describe, expect, it } from 'vitest';

import type { Message, ServeOptions, StreamResult } from '../../src/index.js';
import {
  codeOf,
  collect,
  LOCAL,
  pair,
  rawClient,
  settle,
  stopTimers,
  take,
  textOf,
  type Transport,
  TRANSPORTS,
  until,
} from '../support.js';

const PIECE_BYTES = 65_536;
const BUFFER_BYTES = 4 * PIECE_BYTES;
/** Far more than the publisher and the transport can buffer. */
const PIECES = 24;

/** Like a file that's read into one buffer, it has its next piece ready at once. */
function file(pieces = PIECES) {
  const buffer = Buffer.alloc(PIECE_BYTES);
  const source = {
    piecesRead: 0,
    isClosed: false,
    async *[Symbol.asyncIterator]() {
      try {
        while (source.piecesRead < pieces) yield buffer.fill(source.piecesRead++);
      } finally {
        source.isClosed = true;
      }
    },
  };
  return source;
}

const CONTENT = Buffer.concat(
  Array.from({ length: PIECES }, (_, index) => Buffer.alloc(PIECE_BYTES, index)),
);
const isIntact = async (message: Message): Promise<boolean> =>
  CONTENT.equals(await message.bytes({ maxBytes: Infinity }));

async function withPublisher(transport: Transport, options?: ServeOptions) {
  const both = await pair(transport, { subscriberBufferBytes: BUFFER_BYTES, ...options });
  const advance = stopTimers();
  const subscribe = async () => {
    const limits = { streamReceiveWindowBytes: BUFFER_BYTES, idleTimeoutMs: 600_000 };
    const subscription = both.client(limits).subscribe('/p');
    await subscription.ready;
    return subscription;
  };
  return { ...both, advance, subscribe, publisher: both.server.publisher('/p') };
}

describe.each(TRANSPORTS)('streamed publications over %s', (transport) => {
  it('source is read only as fast as a lone subscriber takes it, however long that is (NOTE-30)', async () => {
    const { publisher, subscribe, advance } = await withPublisher(transport);
    const subscription = await subscribe();
    const source = file();
    const result = publisher.stream('t', source, { maxWaitMs: 10 });
    await advance(100);
    expect(source.piecesRead).toBeLessThan(PIECES * 0.75);
    expect([await isIntact(await take(subscription)), await result]).toEqual([
      true,
      { delivered: 1, dropped: 0 },
    ]);
  });

  it('only the subscriber that keeps the others waiting is reset, and the caller learns of it [W-402]', async () => {
    const { publisher, subscribe, advance } = await withPublisher(transport);
    const [stalled, healthy] = [await subscribe(), await subscribe()];
    const result = publisher.stream('t', file(), { maxWaitMs: 100 });
    const received = take(healthy).then(isIntact);
    await advance(99);
    expect(publisher.dropped).toBe(0);
    await advance(1);
    expect([await received, await result]).toEqual([true, { delivered: 1, dropped: 1 }]);
    // A full socket has no space for the RESET chunk.
    expect([publisher.dropped, await codeOf(textOf(take(stalled)))]).toEqual([
      1,
      transport === LOCAL ? 'connection-lost' : 'canceled',
    ]);
  });

  it('subscriber that leaves midway is dropped, and the source is closed', async () => {
    const { publisher, subscribe, advance } = await withPublisher(transport);
    const subscription = await subscribe();
    const source = file(Infinity);
    const result = publisher.stream('t', source);
    await take(subscription);
    subscription.close();
    await advance(1000);
    expect([await result, source.isClosed]).toEqual([{ delivered: 0, dropped: 1 }, true]);
  });

  it('subscriber can read concurrent messages in any order, and still gets small ones', async () => {
    const { publisher, subscribe } = await withPublisher(transport, {
      subscriberBufferBytes: 2 * BUFFER_BYTES,
    });
    const subscription = await subscribe();
    const results = [publisher.stream('a', file())];
    await settle();
    results.push(publisher.stream('b', file()));
    const [first, second] = [await take(subscription), await take(subscription)];
    await settle();
    expect(publisher.publish('c', Buffer.alloc(PIECE_BYTES))).toBe(1);
    expect([await isIntact(second), await isIntact(first)]).toEqual([true, true]);
    expect(await Promise.all(results)).toMatchObject([{ dropped: 0 }, { dropped: 0 }]);
  });

  it('message waits beyond the idle timeout for a subscriber that is reading an earlier one', async () => {
    const { publisher, subscribe, advance } = await withPublisher(transport, {
      idleTimeoutMs: 20_000,
    });
    const subscription = await subscribe();
    const results = Promise.all([publisher.stream('a', file()), publisher.stream('b', file())]);
    let bytes = 0;
    for await (const { length } of await take(subscription)) {
      // Pause after each quarter.
      const quarter = Math.floor((4 * bytes) / CONTENT.length);
      bytes += length;
      if (bytes >= ((quarter + 1) * CONTENT.length) / 4) await advance(6000);
    }
    expect(await isIntact(await take(subscription))).toBe(true);
    expect(await results).toMatchObject([{ delivered: 1 }, { delivered: 1 }]);
  });

  it('idle source is closed when the server closes', async () => {
    const { publisher, subscribe, server } = await withPublisher(transport);
    const subscription = await subscribe();
    const source = new PassThrough();
    const result = publisher.stream('t', source);
    await take(subscription);
    await server.drain(0);
    expect([await result, source.destroyed]).toEqual([{ delivered: 0, dropped: 1 }, true]);
  });

  it('burst of messages waits for free streams', async () => {
    const { publisher, subscribe } = await withPublisher(transport);
    const seen = collect(await subscribe());
    const results = await Promise.all(
      Array.from({ length: 20 }, (_, index) => publisher.stream('t', Readable.from([`${index}`]))),
    );
    expect(results.filter(({ delivered }) => delivered === 1)).toHaveLength(20);
    await until(() => new Set(seen).size === 20);
  });
});

describe('limits of a streamed publication', () => {
  it('lone subscriber that stalls is dropped after the idle timeout', async () => {
    const { publisher, subscribe, advance } = await withPublisher('inproc');
    await subscribe();
    const result = publisher.stream('t', file(Infinity));
    await advance(29_999);
    expect(publisher.dropped).toBe(0);
    await advance(1);
    expect(await result).toEqual({ delivered: 0, dropped: 1 });
  });

  it('short waits add up to ten seconds, so a trickle cannot hold the others back', async () => {
    const { publisher, subscribe, advance } = await withPublisher('inproc');
    const [slow, healthy] = [await subscribe(), await subscribe()];
    collect(healthy);
    let result: StreamResult | undefined;
    void publisher.stream('t', file()).then((each) => (result = each));
    const chunks = (await take(slow))[Symbol.asyncIterator]();
    for (let second = 1; second < 10; second++) {
      await advance(1000);
      await chunks.next();
    }
    await advance(999);
    expect(result).toBeUndefined();
    await advance(1);
    expect(result).toEqual({ delivered: 1, dropped: 1 });
  });

  it('stalled subscriber is dropped before the others time out, even without maxWaitMs', async () => {
    const { publisher, subscribe, advance, peer } = await withPublisher('inproc');
    await subscribe();
    const healthy = peer.subscribe('/p');
    await healthy.ready;
    const result = publisher.stream('t', file(), { maxWaitMs: Infinity });
    const received = take(healthy).then(isIntact);
    await advance(15_000);
    expect([await received, await result]).toEqual([true, { delivered: 1, dropped: 1 }]);
  });

  it('slow subscriber can take its time with the end of a message, since nobody waits for it', async () => {
    const { publisher, subscribe, advance } = await withPublisher('inproc', {
      subscriberBufferBytes: 8_388_608,
    });
    const [slow, healthy] = [await subscribe(), await subscribe()];
    collect(healthy);
    const result = publisher.stream('t', file());
    await advance(20_000);
    expect([await isIntact(await take(slow)), await result]).toEqual([
      true,
      { delivered: 2, dropped: 0 },
    ]);
  });

  it('backlog of an earlier message does not make a subscriber late for the next one', async () => {
    const { publisher, subscribe, advance, peer } = await withPublisher('inproc', {
      subscriberBufferBytes: 6 * BUFFER_BYTES,
    });
    const busy = await subscribe();
    const other = peer.subscribe('/p', 'b');
    await other.ready;
    const earlier = publisher.stream('a', file());
    await settle();
    const later = publisher.stream('b', file(), { maxWaitMs: 100 });
    // This stands for a transport that buffers one piece more.
    const chunks = (await take(other))[Symbol.asyncIterator]();
    await chunks.next();
    await advance(100);
    collect(busy);
    while ((await chunks.next()).done !== true);
    expect(await Promise.all([earlier, later])).toMatchObject([{ delivered: 1 }, { delivered: 2 }]);
  });

  it("concurrent messages share a slow subscriber's buffer, and leave room for small ones", async () => {
    const { publisher, subscribe } = await withPublisher('inproc', {
      subscriberBufferBytes: 6 * BUFFER_BYTES,
    });
    const [slow, fast] = [await subscribe(), await subscribe()];
    const results = Promise.all(['a', 'b', 'c'].map((topic) => publisher.stream(topic, file())));
    const received = [await take(fast), await take(fast), await take(fast)].map(isIntact);
    await settle();
    expect(publisher.publish('d', 'small')).toBe(2);
    collect(slow);
    expect(await Promise.all(received)).toEqual([true, true, true]);
    expect(await results).toMatchObject([{ delivered: 2 }, { delivered: 2 }, { delivered: 2 }]);
  });

  it('frozen subscriber only delays one message, and is served again when it recovers', async () => {
    const { publisher, path, advance } = await withPublisher('unix');
    const raw = await rawClient(path);
    await raw.send({ kind: 'SUBSCRIBE', endpoint: '/p', filter: '' });
    const send = () => publisher.stream('t', Readable.from(['a']));
    const first = send();
    await advance(30_000);
    expect([await first, await send()]).toMatchObject([{ dropped: 1 }, { dropped: 1 }]);

    raw.park();
    await publisher.ready(Infinity);
    const recovered = await send();
    const waiting = send();
    raw.park();
    expect([recovered, await waiting]).toMatchObject([{ delivered: 1 }, { delivered: 1 }]);
  });

  it('source that fails aborts every copy', async () => {
    const { publisher, subscribe } = await withPublisher('inproc');
    const seen = collect(await subscribe());
    async function* broken() {
      yield 'half';
      throw new Error('disk failure');
    }
    await expect(publisher.stream('t', broken())).rejects.toThrow('disk failure');
    await until(() => seen.length);
    expect([seen, publisher.dropped]).toEqual([['!canceled'], 1]);
  });

  it('source is closed if nobody subscribes', async () => {
    const { publisher } = await withPublisher('inproc');
    const [source, idleSource] = [file(Infinity), new PassThrough()];
    for (const each of [source, idleSource]) {
      expect(await publisher.stream('t', each)).toEqual({ delivered: 0, dropped: 0 });
    }
    await settle();
    expect([source.isClosed, idleSource.destroyed]).toEqual([true, true]);
    await expect(publisher.stream('t', source, { maxWaitMs: -1 })).rejects.toThrow(RangeError);
  });
});
