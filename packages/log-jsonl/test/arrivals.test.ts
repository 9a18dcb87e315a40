import { rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it, onTestFinished, vi } from 'vitest';

import type { FileLog } from '../src/index.js';
import { Segments } from '../src/segments.js';
import { event, padded, range, setup } from './support.js';

const HOUR_MS = 3_600_000;

it.each([1, 100_000])(
  'findTime has the arrival of the next Event, with blocks of %i bytes, also after a restart',
  async (blockBytes) => {
    const clock = fakeClock();
    const start = Date.now();
    const { open } = await setup();
    const log = await open({ pageSizes: { blockBytes } });
    const times = (each: FileLog) => Promise.all(range(0, 6).map((n) => each.findTime(n)));
    await log.append([event(0), event(1)]);
    expect(await log.findTime(2)).toBeUndefined();
    await clock.advance(HOUR_MS);
    await log.setBookmark('link', 'a');
    await log.missed();
    await clock.advance(HOUR_MS);
    await log.append([event(2)]);
    await log.missed();

    const later = start + 2 * HOUR_MS;
    const expected = [start, start, later, later, undefined, undefined];
    expect(await times(log)).toEqual(expected);
    await log.close();
    expect(await times(await open())).toEqual(expected);
  },
);

it('findTime passes over the Events that retention has deleted', async () => {
  const clock = fakeClock();
  const log = await (await setup()).open({ maxBytes: 80_000 });
  await log.append([padded(0, 50_000)]);
  await log.findTime(0);
  await clock.advance(HOUR_MS);
  await log.append([padded(1, 50_000)]);
  expect(await log.findTime(0)).toBe(Date.now());
});

it('findTime reads a block only once', async () => {
  const log = await (await setup()).open();
  await log.append([event(0), event(1)]);
  const reads = vi.spyOn(Segments.prototype, 'readBatches');
  onTestFinished(() => reads.mockRestore());
  await Promise.all([log.findTime(0), log.findTime(1)]);
  expect(reads).toHaveBeenCalledOnce();
});

it.each([1, 100_000])(
  'findOffset finds its place within a file, with blocks of %i bytes, whatever happens to the files',
  async (blockBytes) => {
    const { open, path, files } = await setup();
    const start = Date.now();
    const now = vi.spyOn(Date, 'now');
    onTestFinished(() => now.mockRestore());
    let log = await open({ pageSizes: { blockBytes } });
    for (const [seq, seconds] of [10, 12, 5000, 5002].entries()) {
      now.mockReturnValue(start + seconds * 1000);
      await log.append([event(seq, { data: { text: 'x' }, time: '2001-01-01T00:00:00Z' })]);
    }
    const find = () =>
      Promise.all([5, 12, 13, 5000, 5001, 9000].map((at) => log.findOffset(start + at * 1000)));
    const expected = [0, 1, 2, 2, 3, 4];
    expect(await find()).toEqual(expected);
    await log.erase(event(0).event.session!);
    expect(await find()).toEqual(expected);

    await log.close();
    rmSync(join(path, 'index'), { recursive: true });
    // What a crash leaves of a file that it had just created.
    writeFileSync(files()[0]!.replace('0000000001-', '0000000000-'), '');
    for (const file of files()) utimesSync(file, 4e9, 4e9);
    log = await open({ pageSizes: { blockBytes } });
    expect(await find()).toEqual(expected);
  },
);
