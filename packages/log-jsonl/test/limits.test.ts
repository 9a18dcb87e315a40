import fs, { cpSync, promises, readdirSync, readFileSync, statSync } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { join } from 'node:path';
import { Writable } from 'node:stream';

import { fakeClock } from '@aepkit/testkit/fake-clock';
import { replaceBuiltins } from '@aepkit/testkit/system';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import type { Deletion, FileLog, FileLogOptions } from '../src/index.js';
import { SegmentWriter } from '../src/segment-writer.js';
import { event, fileMethods, padded, range, read, readAll, sender, setup } from './support.js';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const DISK_FULL = Object.assign(new Error('no space left'), { code: 'ENOSPC' });

/** Each of these takes about 10,500 bytes. */
async function fill(log: FileLog, from: number, to: number): Promise<void> {
  for (const seq of range(from, to)) await log.append([padded(seq, 10_000)], sender('ada'));
}

/** A closed store with the Events 0 to 11 in a single file, and the cursor after each. */
async function setupLargeFile(options: Partial<FileLogOptions> = {}) {
  const store = await setup();
  const log = await store.open(options);
  await log.setBookmark('link', 'kept');
  const cursors: string[] = [];
  for (const seq of range(0, 12)) {
    await fill(log, seq, seq + 1);
    cursors.push(log.cursor());
  }
  await log.close();
  return { ...store, cursors };
}

function snapshot(path: string) {
  const names = readdirSync(path, { recursive: true, encoding: 'utf8' }).sort();
  const files = names.filter((name) => statSync(join(path, name)).isFile());
  return files.map((name) => [name, readFileSync(join(path, name), 'latin1')]);
}

/** Makes the next copy of a file's tail fail. */
function fillDiskOnce(): void {
  const createWriteStream = vi
    .fn(fs.createWriteStream)
    .mockReturnValueOnce(new Writable({ write: (_, __, done) => done(DISK_FULL) }) as never);
  replaceBuiltins(fs, { createWriteStream });
}

describe('a lower size limit', () => {
  it('deletes only what exceeds it, even in a single file, and says so', async () => {
    const { open, cursors, size } = await setupLargeFile();
    const [onWarning, onDelete] = [vi.fn(), vi.fn()];
    const log = await open({ maxBytes: 80_000, onWarning, onDelete });
    expect(await read(log)).toEqual(['gap', ...range(5, 12)]);
    expect(size()).toBeLessThan(80_000);
    expect(onDelete.mock.calls).toEqual([
      [{ reason: 'bytes', events: 5, bytes: expect.closeTo(53_000, -4) }],
    ]);
    expect(onWarning.mock.calls).toEqual([
      ['deleting Events beyond 0.1 MB. The log had no limit'],
      [expect.stringContaining('rebuilding the index of 7 log files (0.1 MB)')],
    ]);
    expect(await log.resolveCursor(cursors[9]!)).toEqual({ offset: 10, hasGap: false });
    expect(await log.append([padded(6, 10_000)], sender('ada'))).toEqual(['duplicate']);
  });

  it('goes on deleting in small steps, and keeps the bookmarks', async () => {
    const { open } = await setupLargeFile();
    const log = await open({ maxBytes: 80_000, bufferBytes: 1 });
    await fill(log, 12, 14);
    expect(await read(log)).toEqual(['gap', ...range(7, 14)]);
    await log.close();
    expect(await (await open({ maxBytes: 80_000 })).bookmark('link')).toBe('kept');
  });

  it('splits a piece again when it is lowered further', async () => {
    const { open } = await setupLargeFile();
    const onDelete = vi.fn();
    await (await open({ maxBytes: 300_000, onDelete })).close();
    expect(onDelete).not.toHaveBeenCalled();
    expect(await read(await open({ maxBytes: 75_000 }))).toEqual(['gap', ...range(6, 12)]);
  });

  it('keeps the last batch, even if that exceeds it', async () => {
    const { open } = await setupLargeFile();
    expect(await read(await open({ maxBytes: 9000 }))).toEqual(['gap', 11]);
  });

  it('makes room on a disk that has none', async () => {
    const { open, size } = await setupLargeFile();
    fillDiskOnce();
    const onError = vi.fn();
    const log = await open({ maxBytes: 100_000, onError });
    expect([await read(log), onError.mock.calls]).toEqual([['gap', ...range(4, 12)], []]);
    expect(size()).toBeLessThan(100_000);
  });

  it("leaves a file whole if there's no room to split it, and nothing to delete", async () => {
    const { open } = await setupLargeFile();
    fillDiskOnce();
    const onError = vi.fn();
    const log = await open({ maxBytes: 135_000, bufferBytes: 1, onError });
    await fill(log, 12, 14);
    expect([await read(log), onError.mock.calls]).toMatchObject([
      range(0, 14),
      [[{ code: 'oversize', cause: DISK_FULL }]],
    ]);
  });

  it.each(['has room', 'is full'])(
    'survives a crash at any step while the disk %s',
    async (disk) => {
      const { open, path } = await setupLargeFile();
      const crashes = await setup();
      const methods = await fileMethods();
      let count = 0;
      const spies = (['sync', 'datasync'] as const).map((name) =>
        vi.spyOn(methods, name).mockImplementation(function (this: FileHandle) {
          const filter = (file: string) => !/lock-[\w-]+$/.test(file);
          cpSync(path, join(crashes.path, String(count++)), { recursive: true, filter });
          return Promise.resolve();
        }),
      );
      onTestFinished(() => spies.forEach((spy) => spy.mockRestore()));
      if (disk === 'is full') fillDiskOnce();
      await (await open({ maxBytes: 100_000 })).close();
      for (const spy of spies) spy.mockResolvedValue();

      expect(count).toBeGreaterThan(6);
      for (const step of range(0, count)) {
        const onError = vi.fn();
        const copy = join(crashes.path, String(step));
        const log = await open({ path: copy, maxBytes: 100_000, onError });
        expect([await read(log), await log.bookmark('link'), onError.mock.calls]).toEqual([
          ['gap', ...range(4, 12)],
          'kept',
          [],
        ]);
        expect(readdirSync(copy).filter((name) => name.includes('.jsonl.'))).toEqual([]);
      }
    },
  );
});

it('a file ends at a fixed size, however high the limit is', async () => {
  const { open, files } = await setup();
  await fill(await open({ maxBytes: Infinity, pageSizes: { maxFileBytes: 20_000 } }), 0, 6);
  expect(files()).toHaveLength(3);
});

describe('without a size limit', () => {
  it('a log keeps everything, even if it had a limit before', async () => {
    const { open } = await setup();
    const limited = await open({ maxBytes: 80_000 });
    await fill(limited, 0, 4);
    await limited.close();
    const report = vi.fn();
    const log = await open({ onDelete: report, onWarning: report });
    await fill(log, 4, 12);
    expect([await read(log), report.mock.calls]).toEqual([range(0, 12), []]);
  });

  it('a log records that it has none, so that a later limit is announced', async () => {
    const { open } = await setupLargeFile();
    const onWarning = vi.fn();
    await open({ maxBytes: 2e9, onWarning });
    expect(onWarning).toHaveBeenCalledWith('deleting Events beyond 2000 MB. The log had no limit');
  });
});

describe('a size limit', () => {
  it('reports every Event and byte that it deletes, and no loss as an Event', async () => {
    const { open, files } = await setup();
    const deletions: Deletion[] = [];
    const log = await open({ maxBytes: 80_000, onDelete: (deleted) => deletions.push(deleted) });
    const sizes = new Map<string, number>();
    for (const seq of range(0, 12)) {
      if (seq < 2) await log.missed();
      await fill(log, seq, seq + 1);
      for (const file of files()) sizes.set(file, statSync(file).size);
    }
    for (const file of files()) sizes.delete(file);
    expect(await readAll(log)).toEqual(range(5, 12));
    expect(deletions).toEqual(
      [...sizes.values()].map((bytes) => ({ reason: 'bytes', bytes, events: 1 })),
    );
  });

  it('goes on if onDelete throws', async () => {
    const onDelete = vi
      .fn()
      .mockRejectedValueOnce(new Error('a bug'))
      .mockImplementation(() => {
        throw new Error('a bug');
      });
    const log = await (await setup()).open({ maxBytes: 80_000, onDelete });
    await fill(log, 0, 12);
    expect(await read(log)).toEqual(['gap', ...range(5, 12)]);
  });

  it('is still known after the file that first recorded it is gone', async () => {
    const { open } = await setup();
    const log = await open({ maxBytes: 80_000 });
    await fill(log, 0, 12);
    await log.close();
    const onWarning = vi.fn();
    await open({ maxBytes: 79_000, onWarning });
    expect(onWarning).toHaveBeenCalledWith(expect.stringContaining('had a limit of 0.1 MB'));
  });
});

describe('a limit of age', () => {
  const TWO_HOURS = { retentionMs: 2 * HOUR_MS };

  it('deletes Events while nothing arrives, never early, and at most an eighth late', async () => {
    const clock = fakeClock();
    const { open, files, path } = await setup();
    const onDelete = vi.fn();
    const log = await open({ ...TWO_HOURS, onDelete });
    await log.setBookmark('link', 'kept');
    for (const seq of range(0, 4)) {
      await log.append([event(seq)]);
      await clock.advance(10 * 60_000);
    }
    const after = async (minutes: number) => {
      for (let minute = 0; minute < minutes; minute++) {
        await clock.advance(60_000);
        // An empty commit waits for the check, but writes nothing.
        await log.append([]);
      }
      return [await read(log), await readAll(log)];
    };
    expect(await after(90)).toEqual([range(0, 4), range(0, 4)]);
    expect(await after(2)).toEqual([
      ['gap', 2, 3],
      [2, 3],
    ]);
    expect(await after(20)).toEqual([['gap'], []]);
    expect(snapshot(path).join()).not.toContain('"s1"');
    expect(files()).toHaveLength(1);
    // The empty file that took their place expires too, which isn't worth a report.
    await after(125);
    const deleted = [{ reason: 'age', events: 2 }];
    expect(onDelete.mock.calls).toMatchObject([deleted, deleted]);

    expect(await log.append([event(0)], sender('kim'))).toEqual(['admitted']);
    await log.close();
    const next = await open(TWO_HOURS);
    expect([next.offset(), await next.bookmark('link')]).toEqual([5, 'kept']);
  });

  it.each(['has room', 'is full'])(
    'applies to an earlier, longer file if the disk %s',
    async (disk) => {
      fakeClock();
      const { open } = await setup();
      const before = await open();
      for (const seq of range(0, 10)) {
        await before.append([event(seq)]);
        vi.setSystemTime(Date.now() + DAY_MS);
      }
      await before.close();
      if (disk === 'is full') fillDiskOnce();
      const onDelete = vi.fn();
      const log = await open({ retentionMs: 3 * DAY_MS, onDelete });
      expect(await read(log)).toEqual(['gap', 7, 8, 9]);
      expect(onDelete.mock.calls).toMatchObject([[{ reason: 'age', events: 7 }]]);
    },
  );

  it.each([
    [undefined, [0]],
    [7 * DAY_MS, ['gap']],
  ])('of %j ms leaves %j after two weeks of being switched off', async (retentionMs, expected) => {
    const clock = fakeClock();
    const { open } = await setup();
    const before = await open({ retentionMs });
    await before.append([event(0)]);
    await before.close();
    await clock.advance(14 * DAY_MS);
    const log = await open({ retentionMs });
    expect([await read(log), log.offset()]).toEqual([expected, 1]);
  });

  it("isn't held up by a file from a clock that was a year ahead", async () => {
    const clock = fakeClock();
    const { open } = await setup();
    const today = Date.now();
    vi.setSystemTime(today + 365 * DAY_MS);
    const before = await open(TWO_HOURS);
    await before.append([event(0)]);
    vi.setSystemTime(today);
    await before.append([event(1)]);
    expect(await read(before)).toEqual([0, 1]);
    await before.close();
    await clock.advance(DAY_MS);
    expect(await read(await open(TWO_HOURS))).toEqual(['gap']);
  });

  it('keeps recent Events when a later batch is dated a year back', async () => {
    fakeClock();
    const { open } = await setup();
    const today = Date.now();
    const before = await open(TWO_HOURS);
    for (const [seq, behindMs] of [0, 365 * DAY_MS, 60_000].entries()) {
      vi.setSystemTime(today - behindMs);
      await before.append([event(seq)]);
    }
    await before.close();
    expect(await read(await open(TWO_HOURS))).toEqual([0, 1, 2]);
  });

  it('expires old Events in a file whose first batch is dated in the future', async () => {
    fakeClock();
    const { open } = await setup();
    const today = Date.now();
    vi.setSystemTime(today + 365 * DAY_MS);
    const before = await open();
    for (const [seq, days] of [365, -2, -1, 0].entries()) {
      vi.setSystemTime(today + days * DAY_MS);
      await before.append([event(seq)]);
    }
    await before.close();
    expect(await read(await open(TWO_HOURS))).toEqual(['gap', 3]);
  });

  it('frees a disk that the last file has filled', async () => {
    const clock = fakeClock();
    const { open, files } = await setup();
    const before = await open(TWO_HOURS);
    await before.append([event(0)]);
    await before.close();
    await clock.advance(DAY_MS);
    const append = vi.spyOn(SegmentWriter.prototype, 'write').mockRejectedValueOnce(DISK_FULL);
    onTestFinished(() => append.mockRestore());
    await (await open(TWO_HOURS)).close();
    expect([files().length, await read(await open())]).toEqual([1, ['gap']]);
  });

  it.each([0, 999, 1.5, Number.NaN])('of %d ms is refused', async (retentionMs) => {
    await expect((await setup()).open({ retentionMs })).rejects.toThrow(RangeError);
  });
});

it.each([
  [100e6, 512e6, 1],
  [100e6, 80e6, 0],
  [100e6, Infinity, 0],
])('with %d bytes free, a limit of %d causes %i warnings', async (bavail, maxBytes, count) => {
  replaceBuiltins(promises, { statfs: () => Promise.resolve({ bavail, bsize: 1, blocks: 1e9 }) });
  const onWarning = vi.fn();
  await (await setup()).open({ maxBytes, onWarning });
  expect(onWarning.mock.calls).toEqual(
    Array(count).fill([expect.stringMatching(/room for about 93 MB.*Lower maxBytes/)]),
  );
});

it("a torn batch is a gap even if the start can't record it", async () => {
  const { open, files, size } = await setupLargeFile();
  fs.truncateSync(files()[0]!, size() - 5);
  const append = vi.spyOn(SegmentWriter.prototype, 'write').mockRejectedValue(DISK_FULL);
  const log = await open().finally(() => append.mockRestore());
  await fill(log, 12, 13);
  expect(await log.findLoss(11)).toBe(12);
  await log.close();
  expect(await read(await open(), 11)).toEqual(['gap', 12]);
});
