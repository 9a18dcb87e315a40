import { appendFileSync, cpSync, renameSync, rmSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';

import { wireEvent } from '@aepkit/envelope';
import { DEFAULT_MAX_BYTES } from '@aepkit/envelope/internal';
import type { Replayed, ReplayFrom } from '@aepkit/hub';
import { expect, it, onTestFinished, vi } from 'vitest';

import type { FileLog } from '../../src/index.js';
import { event, padded, range, read, readAll, seqsOf, setup } from '../support.js';

/** Each of these fills a file if the limit is 80,000 bytes, and seven of them fit. */
async function fillFiles(log: FileLog, from: number, to: number): Promise<string[]> {
  const cursors = [];
  for (const seq of range(from, to)) {
    await log.append([padded(seq, 10_000)]);
    cursors.push(log.cursor());
  }
  return cursors;
}

it.each([{}, { buffer: 2 }, { bufferBytes: 1 }])(
  'a cursor gets every Event, before and after a restart, with %j',
  async (limits) => {
    const { open } = await setup();
    const before = await open(limits);
    // Each session counts down, which a replay by position would put in order.
    const seqs = range(0, 12).reverse();
    for (const seq of seqs) {
      const admissions = await before.append([event(seq, { session: `s${seq % 3}` })]);
      expect(admissions).toEqual(['admitted']);
    }
    expect(await read(before)).toEqual(seqs);
    await before.close();
    const log = await open(limits);
    for (const offset of range(0, 13)) {
      expect(await read(log, offset)).toEqual(seqs.slice(offset));
      expect(await read(log, 0, offset)).toEqual(seqs.slice(0, offset));
    }
  },
);

it('large batches are read in bounded chunks, from any offset', async () => {
  const { open } = await setup();
  const before = await open();
  await before.append([padded(0, 200_000, { subject: 'é😀' })]);
  await before.append(range(1, 6).map((seq) => padded(seq, 400_000)));
  await before.append([event(6)]);
  await before.close();
  const log = await open({ bufferBytes: 1 });
  await log.append([padded(7, 200_000, { subject: 'é😀' })]);
  await log.append([event(8)]);
  const chunks = await Array.fromAsync(log.replay({ type: 'offset', offset: 0 }, 9));
  expect(chunks.map(seqsOf)).toEqual([[0], [1, 2, 3], [4, 5], [6], [7], [8]]);
  expect(await read(log, 6)).toEqual([6, 7, 8]);
});

it.each([
  ['in a quiet session', event(0, { session: 'quiet' })],
  ['above the rest of its session', event(99)],
  ['without a position', event(0, { type: 'control.cancel', seq: undefined, data: {} })],
])('an Event %s is forgotten with its file', async (_, old) => {
  const log = await (await setup()).open({ maxBytes: 80_000 });
  await log.append([old]);
  await fillFiles(log, 1, 10);
  expect(await readAll(log)).toEqual(range(3, 10));
  expect(await read(log)).toEqual(['gap', ...range(3, 10)]);
  expect(await log.findOriginal(old)).toBeUndefined();
  // If it counted as a duplicate, it would be acknowledged without being stored.
  expect(await log.append([old])).toEqual(['admitted']);
});

it.each<ReplayFrom>([{ type: 'all' }, { type: 'offset', offset: 0 }])(
  'a replay fails if retention overtakes it: %j',
  async (from) => {
    const log = await (await setup()).open({ maxBytes: 80_000, pageSizes: { pageLength: 1 } });
    await fillFiles(log, 0, 3);
    const replay = log.replay(from, log.offset());
    expect(seqsOf((await replay[Symbol.asyncIterator]().next()).value as Replayed[])).toEqual([0]);
    await fillFiles(log, 3, 10);
    await expect(Array.fromAsync(replay)).rejects.toMatchObject({
      name: 'LogError',
      code: 'replay-evicted',
    });
  },
);

it('resends are recognized beyond the latest 16 MiB', async () => {
  const log = await (await setup()).open();
  const old = [
    event(0),
    event(0, { id: 'c', type: 'control.cancel', seq: undefined, data: {} }),
    event(0, { id: 'h', type: 'agent.heartbeat', seq: undefined, session: undefined }),
  ];
  await log.append(old);
  for (const seq of range(1, 19)) await log.append([padded(seq, 1_000_000)]);
  expect(await log.append(old)).toEqual(old.map(() => 'duplicate'));
});

it('an Event above the default size limit is not mistaken for damage', async () => {
  const log = await (await setup()).open({ bufferBytes: 1 });
  const data = { text: 'x'.repeat(DEFAULT_MAX_BYTES) };
  await log.append([wireEvent({ ...event(0).event, data }, { maxBytes: Infinity }), event(1)]);
  expect(await read(log)).toEqual([0, 1]);
});

it('files are kept up to the last byte of the limit, and then the oldest goes', async () => {
  const { open, size } = await setup();
  const before = await open({ maxBytes: 80_000 });
  await fillFiles(before, 0, 3);
  await before.close();
  // A new limit is recorded in a file of its own.
  const maxBytes = size() + 4096;
  const exact = await open({ maxBytes });
  expect([await read(exact), exact.bytes()]).toEqual([[0, 1, 2], maxBytes]);
  await exact.close();
  expect(await read(await open({ maxBytes: maxBytes + 4095 }))).toEqual(['gap', 1, 2]);
});

it('a cursor into a deleted file gets a gap and all that is kept', async () => {
  const { open, size } = await setup();
  const options = { maxBytes: 80_000, bufferBytes: 1 };
  const before = await open(options);
  const cursors = await fillFiles(before, 0, 10);
  expect(size()).toBeLessThanOrEqual(80_000);
  await before.close();
  for (const log of [before, await open(options)]) {
    expect([await read(log, 2), await read(log, 3)]).toEqual([
      ['gap', ...range(3, 10)],
      range(3, 10),
    ]);
    expect(
      await Promise.all(cursors.slice(1, 4).map((cursor) => log.resolveCursor(cursor))),
    ).toEqual([
      { offset: 2, hasGap: true },
      { offset: 3, hasGap: false },
      { offset: 4, hasGap: false },
    ]);
  }
});

it.each([false, true])(
  'a replay fails if its next file is deleted, with skipEvicted: %s',
  async (skipEvicted) => {
    const log = await (await setup()).open({ maxBytes: 80_000, bufferBytes: 1 });
    await fillFiles(log, 0, 7);
    const replay = log.replay({ type: 'offset', offset: 0, skipEvicted }, 7);
    const chunks = replay[Symbol.asyncIterator]();
    await chunks.next();
    await fillFiles(log, 7, 8);
    expect(await chunks.next()).toMatchObject({ value: [{ offset: 2 }] });
    await fillFiles(log, 8, 10);
    await expect(chunks.next()).rejects.toMatchObject({ name: 'LogError', code: 'replay-evicted' });
  },
);

it('a file that someone has removed is a gap, now and after a restart', async () => {
  const { open, files } = await setup();
  const before = await open({ maxBytes: 80_000, bufferBytes: 1 });
  await fillFiles(before, 0, 3);
  rmSync(files()[1]!);
  expect(await read(before)).toEqual([0, 'gap', 2]);
  await before.close();
  expect(await read(await open())).toEqual([0, 'gap', 2]);
});

it.each([0, 9])(
  'a cursor that a restore has undone continues after the %i Events of the backup',
  async (count) => {
    const [store, backup] = [await setup(), await setup()];
    const before = await store.open({ maxBytes: 80_000 });
    await fillFiles(before, 0, count);
    await before.close();
    cpSync(store.path, backup.path, { recursive: true });
    const undone = await store.open();
    await undone.append([event(9), event(10)]);
    const restored = await backup.open();
    await restored.append(range(20, 25).map((seq) => event(seq)));
    expect(await restored.resolveCursor(undone.cursor())).toEqual({ offset: count, hasGap: true });
    expect(await read(restored, count)).toEqual(range(20, 25));
  },
);

it('a cursor from another log is refused, even if both are empty', async () => {
  const [log, other] = [await (await setup()).open(), await (await setup()).open()];
  expect(await log.resolveCursor(other.cursor())).toBeUndefined();
});

it('files without a time in their names still open, and their cursors work', async () => {
  const { open, files } = await setup();
  const before = await open();
  await before.append([event(0)]);
  const cursor = before.cursor().replace(/-\w+/, '');
  await before.close();
  renameSync(files()[0]!, files()[0]!.replace(/-\w+\.jsonl$/, '.jsonl'));
  const log = await open();
  await log.append([event(1)]);
  expect(await log.resolveCursor(cursor)).toEqual({ offset: 1, hasGap: false });
  expect(await read(log)).toEqual([0, 1]);
});

it('bookmarks outlive the file that they were saved in', async () => {
  const { open } = await setup();
  const before = await open({ maxBytes: 80_000 });
  await before.setBookmark('a', 'old');
  await before.setBookmark('b', 'kept');
  await fillFiles(before, 0, 10);
  await before.setBookmark('a', 'new');
  await before.close();
  const log = await open();
  expect([await log.bookmark('a'), await log.bookmark('b')]).toEqual(['new', 'kept']);
});

it("a new file's first commit doesn't put an old bookmark after the new one", async () => {
  const { open } = await setup();
  for (const [seq, text] of ['old', 'new'].entries()) {
    const before = await open();
    await Promise.all([before.setBookmark('a', text), before.append([event(seq)])]);
    await before.close();
  }
  expect(await (await open()).bookmark('a')).toBe('new');
});

it('a cursor at the end of a deleted file gets no gap, even after idle runs', async () => {
  const { open } = await setup();
  const cursors = [];
  for (const maxBytes of [900_000, 800_000, 700_000]) {
    const before = await open({ maxBytes });
    if (cursors.length === 0) await before.append([padded(0, 140_000), padded(1, 140_000)]);
    cursors.push(before.cursor());
    await before.close();
  }
  const log = await open({ maxBytes: 80_000 });
  await fillFiles(log, 2, 8);
  expect(await read(log)).toEqual(['gap', ...range(2, 8)]);
  for (const cursor of cursors) {
    expect(await log.resolveCursor(cursor)).toEqual({ offset: 2, hasGap: false });
  }
});

it('an undone cursor gets a gap, even if the Events that took its place have expired', async () => {
  const [store, backup] = [await setup(), await setup()];
  await (await store.open({ maxBytes: 80_000 })).close();
  cpSync(store.path, backup.path, { recursive: true });
  const undone = await store.open({ maxBytes: 80_000 });
  const cursors = await fillFiles(undone, 0, 3);
  const restored = await backup.open({ maxBytes: 80_000 });
  await fillFiles(restored, 0, 10);
  expect(await read(restored)).toEqual(['gap', ...range(3, 10)]);
  expect(await restored.resolveCursor(cursors[2]!)).toEqual({ offset: 3, hasGap: true });
});

it('a cursor from between two restores gets a gap, even once the files have expired', async () => {
  const [store, backup] = [await setup(), await setup()];
  await (await store.open({ maxBytes: 80_000 })).close();
  cpSync(store.path, backup.path, { recursive: true });
  const first = await store.open({ maxBytes: 80_000 });
  await fillFiles(first, 0, 3);
  await first.close();
  const cursors = await fillFiles(await backup.open({ maxBytes: 80_000 }), 0, 3);
  const restored = await store.open({ maxBytes: 80_000 });
  await fillFiles(restored, 3, 10);
  expect(await restored.resolveCursor(cursors[2]!)).toEqual({ offset: 3, hasGap: true });
});

it('files stay in order when a run begins after the oldest were deleted', async () => {
  const { open } = await setup();
  for (const [from, to] of [
    [0, 10],
    [10, 11],
  ] as const) {
    const before = await open({ maxBytes: 80_000 });
    await fillFiles(before, from, to);
    await before.close();
  }
  expect(await read(await open())).toEqual(['gap', ...range(4, 11)]);
});

it('the newest file stays, even if its batch is larger than the limit', async () => {
  const log = await (await setup()).open({ maxBytes: 5000, bufferBytes: 1 });
  await fillFiles(log, 0, 2);
  expect(await read(log)).toEqual(['gap', 1]);
});

it('a tiny file counts as 4 KiB, and a torn one with its whole size', async () => {
  const { open, files, size } = await setup();
  const before = await open();
  await before.append([event(0)]);
  expect(before.bytes()).toBe(4096);
  await before.close();
  appendFileSync(files()[0]!, Buffer.alloc(5000));
  const torn = size();
  // The loss is recorded in a new file.
  expect((await open()).bytes()).toBe(torn + 4096);
});

it('a start finds batches beyond its first read, and larger than a read', async () => {
  const { open } = await setup();
  const before = await open({ bufferBytes: 1 });
  await before.append([event(0)]);
  await before.append(range(1, 6).map((seq) => padded(seq, 900_000)));
  await before.append([event(6)]);
  await before.close();
  const onError = vi.fn();
  expect([(await open({ bufferBytes: 1, onError })).offset(), onError.mock.calls]).toEqual([7, []]);
});

it('neither the cursor nor a replay runs ahead of the commit while a file is deleted', async () => {
  const log = await (await setup()).open({ maxBytes: 80_000, bufferBytes: 1 });
  await fillFiles(log, 0, 7);
  const appended = fillFiles(log, 7, 8);
  const replays = [];
  for (; log.offset() === 7; await setImmediate()) {
    expect(log.cursor()).toMatch(/:7$/);
    replays.push(log.replay({ type: 'offset', offset: 7 }, Infinity));
  }
  await appended;
  expect(await Array.fromAsync(replays.at(-1)!)).toEqual([]);
});

it("an upstream's loss has an offset, and gives a position a marker, also after a restart", async () => {
  const { open } = await setup();
  const before = await open();
  await before.append([event(0), event(1)]);
  await before.missed({ session: 's1', epoch: 0, seq: 5 });
  await before.append([event(5)]);
  await before.close();
  for (const log of [before, await open()]) {
    expect(await log.findLoss(2)).toBe(3);
    expect(await read(log)).toEqual([0, 1, 5]);
    const positions = [{ session: 's1', epoch: 0, seq: 0 }];
    const [steps] = await Array.fromAsync(log.replay({ type: 'positions', positions }, 4));
    expect(steps).toMatchObject([
      { wire: { event: { seq: 1 } } },
      { type: 'exhausted', session: 's1', epoch: 0, seq: 5 },
      { wire: { event: { seq: 5 } } },
      { type: 'session-end' },
    ]);
  }
});

it('a loss is a commit of its own, even among appends of the same tick', async () => {
  const log = await (await setup()).open();
  const commits: unknown[] = [];
  log.onCommit(({ offset, loss }) => commits.push([offset, loss]));
  await Promise.all([log.append([event(0)]), log.missed(), log.append([event(1)]), log.close()]);
  expect(commits).toEqual([
    [1, undefined],
    [2, 'unknown'],
    [3, undefined],
  ]);
});

it("a loss in an older file has no offset of its own, and doesn't shift the later ones", async () => {
  const { open, edit } = await setup();
  const before = await open();
  await before.append([event(0)]);
  await before.missed();
  await before.close();
  edit((lines) => lines.with(2, lines[2]!.replace('"aepkit.after":2', '"aepkit.after":1')));
  const log = await open();
  await log.append([event(1)]);
  expect([log.offset(), await read(log, 1)]).toEqual([2, [1]]);
});

it('a time starts at the first file that was written since, even if the clock was set back', async () => {
  const { open } = await setup();
  const start = Date.now();
  const now = vi.spyOn(Date, 'now');
  onTestFinished(() => now.mockRestore());
  const log = await open({ maxBytes: 80_000 });
  for (const [seq, minutes] of [10, 30, 20, 20, 40].entries()) {
    now.mockReturnValue(start + minutes * 60_000);
    await fillFiles(log, seq, seq + 1);
  }
  const offsets = [0, 11, 30, 31, 41].map((minutes) => log.findOffset(start + minutes * 60_000));
  expect(await Promise.all(offsets)).toEqual([0, 1, 1, 4, 5]);
});

it("a loss gives only its own session a marker, also when it's read from the index", async () => {
  const { open } = await setup();
  const before = await open();
  await before.append([event(0)]);
  await before.missed({ session: 'other', epoch: 0, seq: 5 });
  await before.append([event(5)]);
  await before.close();
  const log = await open();
  const positions = ['s1', 'other'].map((session) => ({ session, epoch: 0, seq: 0 }));
  const steps = await Array.fromAsync(log.replay({ type: 'positions', positions }, log.offset()));
  expect(steps.flat().filter(({ type }) => type === 'exhausted')).toEqual([
    { type: 'exhausted', session: 'other', epoch: 0, seq: 5 },
  ]);
});
