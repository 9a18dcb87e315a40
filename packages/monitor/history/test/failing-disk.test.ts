import fs, { fstatSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { performance } from 'node:perf_hooks';
import threads from 'node:worker_threads';

import { tempDir } from '@aepkit/testkit';
import { replaceBuiltins } from '@aepkit/testkit/system';
import { expect, it, onTestFinished, vi } from 'vitest';

import { type Database, openReader, openWriter } from '../src/database.js';
import { Wal } from '../src/wal-checkpoint.js';
import { at, sender, testStore } from './support.js';

function openEmpty(db: Database, path: string): Wal {
  db.exec('PRAGMA wal_checkpoint(TRUNCATE)');
  return new Wal(db, path);
}

/** As on Linux, a failed flush is reported once, and leaves a hole until that's written again. */
async function setupWal() {
  const dir = await tempDir();
  onTestFinished(dir.remove);
  const path = dir.file('history.db');
  const db = openWriter({ path });
  onTestFinished(() => db.close());
  const wal = openEmpty(db, path);
  db.exec('CREATE TABLE t (data); INSERT INTO t VALUES (randomblob(1500000))');

  const disk = { isFailing: false, isDirty: true, holeBytes: 0, waits: 0 };
  function flush(file: number): Error | null {
    const hasFailed = disk.isFailing && disk.isDirty;
    disk.isDirty = false;
    if (!hasFailed) return null;
    disk.holeBytes = fstatSync(file).size;
    return Object.assign(new Error('i/o error'), { code: 'EIO' });
  }
  const { writeSync } = fs;
  replaceBuiltins(fs, {
    fdatasync: (file: number, done: (error: Error | null) => void) => done(flush(file)),
    fdatasyncSync(file: number) {
      disk.waits += 1;
      const error = flush(file);
      if (error !== null) throw error;
    },
    writeSync(...args: Parameters<typeof writeSync>) {
      const bytes = writeSync(...args);
      disk.isDirty = true;
      disk.holeBytes -= bytes;
      return bytes;
    },
  });
  const busy = vi.spyOn(performance, 'eventLoopUtilization');
  busy.mockReturnValue({ active: 1000, idle: 0, utilization: 1 });
  onTestFinished(() => busy.mockRestore());
  return { path, db, disk, wal };
}

it.each([
  ['alone', false],
  ['while another program reads', true],
])('after a failed flush, the WAL takes no commit until it is repaired, %s', async (_, isRead) => {
  const { path, db, disk, wal } = await setupWal();
  const reader = openReader(path);
  onTestFinished(() => reader.close());
  if (isRead) reader.exec('BEGIN; SELECT count(*) FROM t');
  disk.isFailing = true;
  wal.checkpoint();
  for (const _ of [1, 2]) expect(() => wal.recover()).toThrow('i/o error');
  // Each attempt gives up after one chunk.
  expect(disk.waits).toBe(2);

  disk.isFailing = false;
  wal.recover();
  expect(disk.holeBytes).toBe(0);
  expect(statSync(`${path}-wal`).size > 0).toBe(isRead);
  expect(db.value('PRAGMA integrity_check')).toBe('ok');
  const { waits } = disk;
  wal.recover();
  expect(disk.waits).toBe(waits);
});

it("a restart doesn't forget a failed flush", async () => {
  const { path, db, disk, wal } = await setupWal();
  disk.isFailing = true;
  wal.checkpoint();
  disk.isFailing = false;
  new Wal(db, path).recover();
  expect(disk.holeBytes).toBe(0);
});

it('no commit waits for a flush while the disk is sound', async () => {
  const { disk, wal } = await setupWal();
  wal.checkpoint();
  wal.recover();
  expect(disk.waits).toBe(0);
});

it('a move waits for the disk, and once that has failed, so does every append', async () => {
  await using dir = await tempDir();
  const preload = new URL('programs/failing-disk.mjs', import.meta.url);
  preload.searchParams.set('failing', dir.file('failing'));
  replaceBuiltins(threads, {
    Worker: class extends threads.Worker {
      constructor(url: URL, options: threads.WorkerOptions) {
        super(url, { ...options, execArgv: ['--import', preload.href] });
      }
    },
  });
  await using store = await testStore();
  const { history } = store;
  const refused = { code: 'unavailable', advice: expect.stringContaining('I/O error') };
  await history.append([at(0)], sender('old'));

  writeFileSync(dir.file('failing'), '');
  await expect(history.move({ from: 'old', to: 'new' })).rejects.toMatchObject(refused);
  await expect(history.append([at(1)], sender('new'))).rejects.toMatchObject(refused);
  rmSync(dir.file('failing'));
  expect(await history.append([at(1)], sender('new'))).toEqual(['admitted']);
});
