import { type FileHandle, open } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { openSpool } from '../src/index.js';

/** Records whether each flush to the disk is of a file or a folder, instead of making it. */
async function watchFlushes(onFlush: () => unknown = () => undefined): Promise<string[]> {
  const flushed: string[] = [];
  const handle = await open(import.meta.filename);
  await handle.close();
  const spy = vi.spyOn(Object.getPrototypeOf(handle) as FileHandle, 'sync');
  spy.mockImplementation(async function (this: FileHandle) {
    await onFlush();
    flushed.push((await this.stat()).isFile() ? 'file' : 'folder');
  });
  onTestFinished(() => spy.mockRestore());
  return flushed;
}

it('by default, an append resolves once its files and their folders are on the disk', async () => {
  await using dir = await tempDir();
  const flushed = await watchFlushes();
  const spool = await openSpool({ path: dir.file('new/spool') });
  expect(flushed.splice(0)).toEqual(['folder', 'folder']);
  await spool.append([{ text: 'a' }, { text: 'b', expendable: true }]);
  expect(flushed).toEqual(['file', 'file', 'folder']);
});

it('appends that are written during one flush share the next', async () => {
  await using dir = await tempDir();
  const spool = await openSpool({ path: dir.path });
  const flushed = await watchFlushes(() =>
    vi.waitUntil(async () => (await spool.stats()).lines === 10, { interval: 1, timeout: 20_000 }),
  );
  await Promise.all(Array.from({ length: 10 }, () => spool.append([{ text: 'a' }])));
  expect(flushed.filter((kind) => kind === 'file')).toHaveLength(10);
  expect(flushed.filter((kind) => kind === 'folder')).toHaveLength(2);
});

it('an append rejects if its flush fails, and later ones work again', async () => {
  await using dir = await tempDir();
  const spool = await openSpool({ path: dir.path });
  await watchFlushes(vi.fn().mockRejectedValueOnce(Object.assign(new Error(), { code: 'EIO' })));
  await expect(spool.append([{ text: 'a' }])).rejects.toMatchObject({ code: 'unavailable' });
  expect(await spool.append([{ text: 'b' }])).toEqual({ stored: 1, dropped: 0 });
});

it('with fsync: false, nothing waits for the disk', async () => {
  await using dir = await tempDir();
  const flushed = await watchFlushes();
  await (await openSpool({ path: dir.file('spool'), fsync: false })).append([{ text: 'a' }]);
  expect(flushed).toEqual([]);
});
