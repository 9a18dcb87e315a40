import {
  appendFileSync,
  copyFileSync,
  fstatSync,
  mkdirSync,
  statSync,
  truncateSync,
} from 'node:fs';
import { basename, join } from 'node:path';

import { fakeClock } from '@aepkit/testkit/fake-clock';
import { replaceFlushes } from '@aepkit/testkit/system';
import { describe, expect, it, vi } from 'vitest';

import { event, padded, range, read, readAll, sender, setup } from '../support.js';

/** A store that knows how much of each file has been flushed. */
async function setupDisk() {
  const store = await setup();
  const flushedBytes = new Map<number, number>();
  await replaceFlushes(async (file) => {
    const { ino, size } = fstatSync(file.fd);
    await file.stat();
    flushedBytes.set(ino, size);
  });
  return {
    ...store,
    flushedBytes,
    /** Returns what a power failure at this moment would leave. */
    async survivors() {
      const copy = await setup();
      mkdirSync(copy.path);
      // A new file needs its folder to be flushed too.
      for (const file of flushedBytes.has(statSync(store.path).ino) ? store.files() : []) {
        const target = join(copy.path, basename(file));
        copyFileSync(file, target);
        truncateSync(target, flushedBytes.get(statSync(file).ino) ?? 0);
      }
      return await read(await copy.open());
    },
  };
}

describe('a power failure', () => {
  it('costs nothing that was acknowledged', async () => {
    const { open, survivors } = await setupDisk();
    const log = await open();
    for (const seq of [0, 1]) await log.append([event(seq)]);
    expect(await survivors()).toEqual([0, 1]);
  });

  it('costs only the last second with fsync: 1000', async () => {
    const clock = fakeClock();
    const { open, survivors } = await setupDisk();
    const log = await open({ fsync: 1000 });
    for (const seq of [0, 2]) {
      await log.append([event(seq)]);
      await clock.advance(1000);
      // Writes wait for a flush.
      await log.append([event(seq + 1)]);
      expect(await survivors()).toEqual(range(0, seq + 1));
    }
  });

  it('costs nothing of a full file, or of a closed log', async () => {
    fakeClock();
    const { open, survivors } = await setupDisk();
    const log = await open({ maxBytes: 80_000, fsync: 1000 });
    await log.append([padded(0, 10_000)]);
    await log.append([event(1)]);
    expect(await survivors()).toEqual([0]);
    await log.close();
    expect(await survivors()).toEqual([0, 1]);
  });

  it("doesn't cost an Event that a killed run wrote, and the next called a duplicate", async () => {
    const { open, survivors, flushedBytes, files } = await setupDisk();
    for (const seq of [0, 1]) {
      const killed = await open();
      await killed.append([event(seq)]);
      await killed.close();
    }
    flushedBytes.delete(statSync(files()[1]!).ino);
    const log = await open({ fsync: 'always' });
    expect(await log.append([event(1)])).toEqual(['duplicate']);
    expect(await survivors()).toEqual([0, 1]);
  });

  it.each([1, 5, 400])(
    'that tears %i bytes off a batch costs the batch, and is a loss, recorded once',
    async (bytes) => {
      const { open, files, size } = await setup();
      const before = await open();
      await before.append([event(0)]);
      const kept = before.cursor();
      await before.append([event(1), event(2)]);
      const lost = before.cursor();
      await before.close();
      truncateSync(files()[0]!, size() - bytes);
      appendFileSync(files()[0]!, Buffer.alloc(100));

      const onError = vi.fn();
      const between = await open({ onError });
      await between.append([event(3), event(4), event(5)]);
      await between.close();
      const log = await open({ onError });
      expect(await read(log)).toEqual([0, 3, 4, 5]);
      expect(await log.resolveCursor(kept)).toEqual({ offset: 1, hasGap: false });
      expect(await log.resolveCursor(lost)).toEqual({ offset: 1, hasGap: true });
      expect([await log.findLoss(1), await log.findLoss(2)]).toEqual([2, undefined]);
      expect(onError).not.toHaveBeenCalled();
    },
  );

  it('that empties a new file sends no cursor back before that file', async () => {
    const { open, files } = await setup();
    let lost = '';
    for (const seq of [0, 1]) {
      const before = await open();
      await before.append([event(seq)]);
      lost = before.cursor();
      await before.close();
    }
    truncateSync(files()[1]!, 0);
    const log = await open();
    expect(await log.resolveCursor(lost)).toEqual({ offset: 1, hasGap: true });
    expect(await log.resolveCursor(log.cursor())).toEqual({ offset: 2, hasGap: false });
  });

  it('that undoes a batch also undoes the bookmark after it', async () => {
    const { open, files, size } = await setup();
    const before = await open();
    await before.setBookmark('link', 'old');
    const flushed = size();
    await Promise.all([before.append([event(0)]), before.setBookmark('link', 'new')]);
    await before.close();
    truncateSync(files()[0]!, flushed + 10);
    expect(await (await open()).bookmark('link')).toBe('old');
  });
});

describe.each([
  ['in the buffer', {}],
  ['beyond the buffer', { bufferBytes: 1 }],
])('damage %s', (_, options) => {
  /** Stores three batches of three Events, and then changes some of their twelve lines. */
  async function damage(change: (lines: string[]) => string[]) {
    const { open, edit } = await setup();
    const before = await open();
    const cursors = [];
    for (const [index, name] of ['ada', 'kim', 'lee'].entries()) {
      const events = range(index * 3, index * 3 + 3).map((seq) => event(seq, { session: name }));
      await before.append(events, sender(name));
      cursors.push(before.cursor());
    }
    await before.close();
    edit(change);
    const onError = vi.fn();
    return { log: await open({ ...options, onError }), cursors, onError };
  }

  it.each<[string, (lines: string[]) => string[], unknown[]]>([
    ['an Event', (lines) => lines.with(5, '?'), [0, 1, 2, 'gap', 5, 6, 7, 8]],
    ['two Events', (lines) => lines.toSpliced(4, 2, '?', '?'), [0, 1, 2, 'gap', 5, 6, 7, 8]],
    ['an Event that leaves no trace', (lines) => lines.toSpliced(5, 1), [0, 1, 2, 'gap', 6, 7, 8]],
    ['a marker', (lines) => lines.with(3, '?'), ['gap', 3, 4, 5, 6, 7, 8]],
    [
      "a marker's sender",
      (lines) => lines.with(3, lines[3]!.replace('sender', 'sendex')),
      ['gap', 3, 4, 5, 6, 7, 8],
    ],
    [
      "a marker's count",
      (lines) => lines.with(3, lines[3]!.replace('count', 'counx')),
      ['gap', 3, 4, 5, 6, 7, 8],
    ],
    ['lines around a marker', (lines) => lines.toSpliced(2, 3, '\0'), ['gap', 4, 5, 6, 7, 8]],
    ['a marker that leaves no trace', (lines) => lines.toSpliced(3, 1), ['gap', 6, 7, 8]],
  ])(
    'to %s is reported, and later Events keep their place and sender',
    async (_name, change, expected) => {
      const { log, cursors, onError } = await damage(change);
      expect(await read(log)).toEqual(expected);
      expect(onError.mock.calls).toMatchObject([[{ code: 'corrupt' }]]);
      expect(await log.findOwner('ada')).not.toBe('kim');
      expect(await log.resolveCursor(cursors[1]!)).toEqual({ offset: 6, hasGap: false });
      expect(await read(log, 6)).toEqual([6, 7, 8]);
    },
  );

  it.each(['?', '  '])('that turns the last marker into %j is a loss', async (text) => {
    const { log } = await damage((lines) => lines.with(11, text));
    await log.append([event(9)]);
    expect(await log.findLoss(6)).toBe(7);
    expect(await read(log, 6)).toEqual([9]);
    expect(await log.resolveCursor(log.cursor())).toEqual({ offset: 8, hasGap: false });
  });

  it("that a replay comes across doesn't hide a later loss", async () => {
    const { log } = await damage((lines) => lines.with(1, '?'));
    await log.missed();
    expect(await read(log)).toEqual(['gap', ...range(2, 9)]);
    expect(await log.findLoss(9)).toBe(10);
  });

  it('in two places of a file is logged once, but each gives cursors a gap', async () => {
    const { log, onError } = await damage((lines) => lines.with(11, '?').toSpliced(1, 1));
    expect([await read(log), await log.findLoss(6)]).toEqual([['gap', 3, 4, 5], 7]);
    expect(onError).toHaveBeenCalledOnce();
  });

  it('costs a replay of all only the Events up to it in their batch', async () => {
    const { log } = await damage((lines) => lines.with(5, '?'));
    expect(await readAll(log)).toEqual([0, 1, 2, 5, 6, 7, 8]);
  });

  it("to the marker of an upstream's loss doesn't hide the loss", async () => {
    const { open, edit } = await setup();
    const before = await open();
    await before.append([event(0)]);
    await before.missed();
    await before.append([event(1)]);
    await before.close();
    edit((lines) => lines.with(2, '?'));
    expect(await read(await open(options))).toEqual([0, 'gap', 1]);
  });
});
