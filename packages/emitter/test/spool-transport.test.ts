import { readdirSync, truncateSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';

import { type AepEvent, type WireEvent, wireEvent } from '@aepkit/envelope';
import { openSpool } from '@aepkit/spool';
import { buildEvent, tempDir } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { backgroundTimers } from '@aepkit/utils';
import { describe, expect, it, vi } from 'vitest';

import { memoryTransport, type Transport, TransportError } from '../src/index.js';
import { spoolTransport, type SpoolTransportOptions } from '../src/spool.js';
import { collect, drained, faults } from './support.js';

const signal = new AbortController().signal;
const seqs = (events: readonly WireEvent[]): (number | undefined)[] =>
  events.map(({ event }) => event.seq);
const wire = (seq: number, more: Partial<AepEvent> = {}): WireEvent =>
  wireEvent({ ...buildEvent(), id: `id-${String(seq)}`, session: 's', seq, ...more });

async function spooled(path: string, more: Partial<SpoolTransportOptions> = {}) {
  const inner = memoryTransport();
  const transport = await spoolTransport({
    path,
    transport: inner,
    minBackoffMs: 1,
    maxBackoffMs: 2,
    ...more,
  });
  return { inner, transport, send: (...batch: WireEvent[]) => transport.send(batch, { signal }) };
}

describe('spoolTransport', () => {
  it('spool writes nothing to the disk while the transport delivers', async () => {
    await using dir = await tempDir();
    const { inner, transport, send } = await spooled(dir.file('spool'));
    await send(wire(0), wire(1));
    await send(wire(2));
    expect(inner.batches).toEqual([2, 1]);
    const spool = await openSpool({ path: dir.file('spool') });
    expect(await spool.stats()).toMatchObject({ lines: 0 });
    await transport.close();
    expect(inner.closed).toBe(true);
  });

  it('undelivered Events wait on the disk, and stay in order while new ones arrive', async () => {
    await using dir = await tempDir();
    const { inner, transport, send } = await spooled(dir.file('spool'), { maxBatchEvents: 3 });
    inner.fail(true);
    for (let seq = 0; seq < 20; seq += 2) await send(wire(seq), wire(seq + 1));
    expect(inner.events).toEqual([]);
    inner.fail(undefined);
    for (let seq = 20; seq < 60; seq += 1) await send(wire(seq));
    expect(await drained(transport)).toBe(true);
    await send(wire(60));
    expect(seqs(inner.events)).toEqual(Array.from({ length: 61 }, (_, seq) => seq));
    await transport.close();
  });

  it('a spooled batch is on the disk before send resolves, with one flush of the folder', async () => {
    await using dir = await tempDir();
    const { inner, transport, send } = await spooled(dir.path);
    await using file = await open(import.meta.filename);
    using sync = vi.spyOn(Object.getPrototypeOf(file) as FileHandle, 'sync');
    inner.fail(true);
    await send(wire(0), wire(1, { severity: 'error' }), wire(2));
    expect(sync.mock.settledResults.filter(({ type }) => type === 'fulfilled')).toHaveLength(3 + 1);
    await transport.close();
  });

  it('spool delivers again after failures, without a flush', async () => {
    await using dir = await tempDir();
    let failures = 0;
    const { inner, transport, send } = await spooled(dir.file('spool'), {
      onError: (): void => inner.fail(++failures < 3 || undefined),
    });
    inner.fail(true);
    await send(wire(0));
    await expect.poll(() => seqs(inner.events)).toEqual([0]);
    await transport.close();
  });

  it('spool starts with the shortest delay again after another process has emptied it', async () => {
    await using dir = await tempDir();
    fakeClock();
    using planned = vi.spyOn(backgroundTimers, 'setTimeout');
    const { inner, transport, send } = await spooled(dir.path, {
      minBackoffMs: 1_000,
      maxBackoffMs: 60_000,
    });
    const other = await openSpool({ path: dir.path });
    inner.fail(true);
    for (const seq of [0, 1, 2]) {
      await send(wire(seq));
      expect(planned.mock.lastCall?.[1]).toBeLessThanOrEqual(1_000);
      await other.drain(() => Promise.resolve());
      await transport.flush({ signal });
    }
    await transport.close();
  });

  it('spool sends the Events of an earlier process first', async () => {
    await using dir = await tempDir();
    const first = await spooled(dir.file('spool'));
    first.inner.fail(true);
    await first.send(wire(0), wire(1, { severity: 'error' }));
    await first.transport.close();
    const second = await spooled(dir.file('spool'));
    await second.send(wire(2));
    expect(await drained(second.transport)).toBe(true);
    expect(seqs(second.inner.events)).toEqual([0, 1, 2]);
    expect(second.inner.events[1]!.json).toBe(wire(1, { severity: 'error' }).json);
    await second.transport.close();
  });

  it('spool does not store the accepted part of a batch', async () => {
    await using dir = await tempDir();
    const noRetry = { minBackoffMs: 60_000, maxBackoffMs: 60_000 };
    const { inner, transport, send } = await spooled(dir.file('spool'), noRetry);
    inner.fail(new TransportError('half', { retryable: true, accepted: 2 }));
    await send(wire(0), wire(1), wire(2));
    inner.fail(undefined);
    await drained(transport);
    expect(seqs(inner.events)).toEqual([2]);
    await transport.close();
  });

  it('an Event that the endpoint rejects is lost alone, also from the spool', async () => {
    await using dir = await tempDir();
    const rejected: unknown[] = [];
    const taken: (number | undefined)[] = [];
    let down = true;
    const inner: Transport = {
      async send(batch) {
        if (down) throw new Error('down');
        const index = batch.findIndex(({ event }) => event.seq === 1);
        if (index >= 0) {
          throw new TransportError('no', {
            retryable: false,
            ...(batch.length % 2 === 0 ? { index } : {}),
          });
        }
        taken.push(...seqs(batch));
      },
    };
    for (const count of [3, 4]) {
      down = true;
      const { transport, send } = await spooled(dir.file(`spool${String(count)}`), {
        transport: inner,
        onRejected: (events) => rejected.push(events),
      });
      await send(...Array.from({ length: count }, (_, seq) => wire(seq)));
      down = false;
      expect(await drained(transport)).toBe(true);
      await expect(send(wire(1))).rejects.toMatchObject({ retryable: false });
      await transport.close();
    }
    expect(rejected).toEqual([1, 1]);
    expect(taken).toEqual([0, 2, 0, 2, 3]);
  });

  it('spool neither waits for a transport that hangs nor calls it again meanwhile', async () => {
    await using dir = await tempDir();
    let calls = 0;
    let release: (() => void) | undefined;
    const taken: (number | undefined)[] = [];
    const inner: Transport = {
      async send(batch) {
        calls += 1;
        if (calls === 1) {
          await new Promise<void>((resolve) => {
            release = resolve;
          });
        }
        taken.push(...seqs(batch));
      },
    };
    const { transport, send } = await spooled(dir.file('spool'), {
      transport: inner,
      directTimeoutMs: 10,
    });
    await send(wire(0));
    await send(wire(1));
    expect(calls).toBe(1);
    release!();
    expect(await drained(transport)).toBe(true);
    // The one that hung arrived after all: its second copy is a redelivery.
    expect(taken).toEqual([0, 0, 1]);
    await transport.close();
  });

  it('a full disk drops and reports debug and info, and other Events stay in the queue [B-183, B-184]', async () => {
    await using dir = await tempDir();
    let dropped = 0;
    const { inner, transport, send } = await spooled(dir.file('spool'), {
      maxBytes: 3 * 4096,
      // A retry that had read an Event before it was dropped could still deliver it.
      minBackoffMs: 3_600_000,
      maxBackoffMs: 3_600_000,
      onDropped: (events) => {
        dropped += events;
      },
    });
    inner.fail(true);
    await send(wire(0));
    await send(wire(1, { severity: 'error' }));
    await send(wire(2, { severity: 'debug' }));
    await send(wire(3));
    expect(dropped).toBe(1);
    await send(wire(4, { severity: 'notice' }));
    expect(dropped).toBe(2);
    await send(wire(5, { severity: 'notice' }));
    expect(dropped).toBe(3);
    await expect(send(wire(6, { severity: 'notice' }))).rejects.toMatchObject({
      retryable: true,
      accepted: 0,
    });
    expect(dropped).toBe(3);
    inner.fail(undefined);
    await drained(transport);
    expect(seqs(inner.events)).toEqual([1, 4, 5]);
    await transport.close();
  });

  it('an emitter keeps all Events of notice and above in order without endpoint and disk', async () => {
    await using dir = await tempDir();
    const inner = memoryTransport();
    inner.fail(true);
    const transport = await spoolTransport({
      path: dir.file('spool'),
      transport: inner,
      maxBytes: 4096,
      minBackoffMs: 1,
      maxBackoffMs: 2,
    });
    const { emitter } = collect({ transport, minBackoffMs: 1, maxBackoffMs: 2, maxBatchEvents: 5 });
    const session = await emitter.session();
    for (let count = 0; count < 50; count += 1) {
      session.emit('progress.status', { severity: 'notice' });
    }
    expect(await emitter.flush({ timeoutMs: 100 })).toMatchObject({ done: false, lost: 0 });
    inner.fail(undefined);
    expect(await emitter.flush()).toMatchObject({ done: true, lost: 0 });
    expect(await drained(transport)).toBe(true);
    const events = inner.events.map(({ event }) => event);
    expect([...new Set(events.map(({ seq }) => seq))]).toEqual(
      Array.from({ length: 50 }, (_, seq) => seq),
    );
    expect(faults(events)).toEqual([]);
    await emitter.close();
  });

  it('two processes share a folder: each keeps its own order, and nothing is lost', async () => {
    await using dir = await tempDir();
    const [a, b] = [await spooled(dir.file('spool')), await spooled(dir.file('spool'))];
    a.inner.fail(true);
    b.inner.fail(true);
    for (let seq = 0; seq < 10; seq += 1) {
      await a.send(wire(seq, { id: `a${String(seq)}`, session: 'a' }));
      await b.send(wire(seq, { id: `b${String(seq)}`, session: 'b' }));
    }
    b.inner.fail(undefined);
    expect(await drained(b.transport)).toBe(true);
    expect(await drained(a.transport)).toBe(true);
    for (const name of ['a', 'b']) {
      expect(
        b.inner.events.filter(({ event }) => event.session === name).map(({ event }) => event.seq),
      ).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
    }
    await a.transport.close();
    await b.transport.close();
  });

  it('invalid lines are reported and skipped', async () => {
    await using dir = await tempDir();
    const spool = await openSpool({ path: dir.file('spool') });
    await spool.append([{ text: 'nonsense' }, { text: wire(0).json }]);
    await spool.close();
    const rejected: unknown[] = [];
    const { inner, transport } = await spooled(dir.file('spool'), {
      onRejected: (_events, error) => rejected.push(error),
    });
    expect(await drained(transport)).toBe(true);
    expect(seqs(inner.events)).toEqual([0]);
    expect(rejected).toHaveLength(1);
    await transport.close();
  });

  it.each([
    ['reports the Events that a power failure has destroyed', true],
    ['reports no loss if its Events have reached the disk', false],
  ])('spool %s', async (_, isCutOff) => {
    await using dir = await tempDir();
    const earlier = await openSpool({ path: dir.path });
    await earlier.append([0, 1].map((seq) => ({ text: wire(seq).json })));
    const [unflushed = ''] = readdirSync(dir.path).filter((name) => name.endsWith('.lines'));
    await earlier.append([{ text: wire(2).json }]);
    if (isCutOff) truncateSync(dir.file(unflushed));

    const onRejected = vi.fn();
    const { inner, transport } = await spooled(dir.path, { onRejected });
    expect(await drained(transport)).toBe(true);
    await transport.close();
    expect(seqs(inner.events)).toEqual(isCutOff ? [2] : [0, 1, 2]);
    const error = { code: 'spool-damaged' };
    expect(onRejected.mock.calls).toMatchObject(isCutOff ? [[2, error]] : []);
  });

  it('spool ignores errors of callbacks, and close ends a drain that fails', async () => {
    await using dir = await tempDir();
    const boom = (): never => {
      throw new Error('hook');
    };
    const { inner, transport, send } = await spooled(dir.file('spool'), {
      onError: boom,
      onDropped: boom,
      onRejected: boom,
    });
    inner.fail(true);
    await send(wire(0));
    await expect(transport.flush({ signal })).rejects.toThrow('simulated failure');
    await transport.close();
    const spool = await openSpool({ path: dir.file('spool') });
    expect(await spool.stats()).toMatchObject({ lines: 1 });
  });
});
