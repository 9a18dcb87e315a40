import { fstatSync, promises, statSync } from 'node:fs';

import { fakeClock } from '@aepkit/testkit/fake-clock';
import { needs, replaceBuiltins, replaceFlushes } from '@aepkit/testkit/system';
import { withResolvers } from '@aepkit/utils';
import { expect, it } from 'vitest';

import type { FileLogOptions } from '../src/index.js';
import { event, padded, range, read, setup } from './support.js';

const REFUSED = { code: 'unavailable', advice: expect.stringMatching(/^the disk is full. Free/) };

/** As on Linux, a file whose flush has failed has a hole until it's written again. */
async function setupDisk(options: Partial<FileLogOptions> = {}) {
  const clock = fakeClock();
  const store = await setup();
  const disk = { isFailing: false, flushes: 0, holes: new Set<number>() };
  await replaceFlushes((file) => {
    const stats = fstatSync(file.fd);
    disk.flushes += 1;
    if (!disk.isFailing || !stats.isFile() || disk.holes.has(stats.ino)) return Promise.resolve();
    disk.holes.add(stats.ino);
    return Promise.reject(Object.assign(new Error('no space'), { code: 'ENOSPC' }));
  });
  const { writeFile } = promises;
  replaceBuiltins(promises, {
    async writeFile(...args: Parameters<typeof writeFile>) {
      await writeFile(...args);
      disk.holes.delete(statSync(args[0] as string).ino);
    },
  });

  const reported = withResolvers<unknown>();
  const log = await store.open({ fsync: 1000, onError: reported.resolve, ...options });
  return { ...store, clock, disk, log, reported: reported.promise };
}

it('after a failed flush, even a duplicate is refused until the file is on the disk', async () => {
  const { clock, disk, log, reported } = await setupDisk();
  await log.append([event(0)]);
  disk.isFailing = true;
  await clock.advance(1000);
  expect(await reported).toMatchObject(REFUSED);
  for (const seq of [0, 1]) await expect(log.append([event(seq)])).rejects.toMatchObject(REFUSED);
  expect(await read(log)).toEqual([0]);

  disk.isFailing = false;
  expect(await log.append([event(1)])).toEqual(['admitted']);
  expect([await read(log), disk.holes.size]).toEqual([[0, 1], 0]);
});

it('by default, a batch whose flush fails is refused, and stored once when it is sent again', async () => {
  const { disk, log, open } = await setupDisk({ fsync: undefined });
  await log.append([event(0)]);
  disk.isFailing = true;
  await expect(log.append([event(1)])).rejects.toMatchObject(REFUSED);
  expect(await read(log)).toEqual([0]);

  disk.isFailing = false;
  expect(await log.append([event(1)])).toEqual(['admitted']);
  await log.close();
  expect(await read(await open())).toEqual([0, 1]);
});

it('by default, appends that wait together share one flush', async () => {
  const { disk, log } = await setupDisk({ fsync: undefined });
  const before = disk.flushes;
  await Promise.all(range(0, 50).map((seq) => log.append([padded(seq, 20_000)])));
  expect(disk.flushes - before).toBe(1);
});

it('a batch is refused if the file that it would follow fails to flush', async () => {
  const { disk, log, open, files } = await setupDisk({ maxBytes: 80_000 });
  await log.append([padded(0, 10_000)]);
  disk.isFailing = true;
  await expect(log.append([event(1)])).rejects.toMatchObject(REFUSED);

  disk.isFailing = false;
  await log.close();
  expect(files().filter((file) => disk.holes.has(statSync(file).ino))).toEqual([]);
  expect(await read(await open())).toEqual([0]);
});

it("a restart doesn't forget a failed flush", async () => {
  needs('Unix sockets');
  const { disk, log, open, files } = await setupDisk();
  await log.append([event(0)]);
  disk.isFailing = true;
  await log.close();

  disk.isFailing = false;
  expect(await read(await open())).toEqual([0]);
  expect(files().filter((file) => disk.holes.has(statSync(file).ino))).toEqual([]);
});

it('with an interval, no append waits for a flush while the disk is sound, nor once it has recovered', async () => {
  const { clock, disk, log, reported } = await setupDisk();
  async function countFlushes(seq: number): Promise<number> {
    const before = disk.flushes;
    await log.append([event(seq)]);
    return disk.flushes - before;
  }
  expect(await countFlushes(0)).toBe(0);
  disk.isFailing = true;
  await clock.advance(1000);
  await reported;
  disk.isFailing = false;
  expect(await countFlushes(1)).toBeGreaterThan(0);
  expect(await countFlushes(2)).toBe(0);
});
