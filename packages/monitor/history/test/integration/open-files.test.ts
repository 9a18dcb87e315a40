import { execFileSync } from 'node:child_process';
import { renameSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';

import { needs } from '@aepkit/testkit/system';
import { describe, expect, it } from 'vitest';

import { at, testStore } from '../support.js';

needs('removing files in use');

/** Another process copies the file. Closing it in this one would release the locks of SQLite. */
function replaceByCopy(path: string): void {
  const copy = 'fs.copyFileSync(process.argv[1], process.argv[2])';
  execFileSync(process.execPath, ['-e', copy, path, `${path}.copy`]);
  renameSync(`${path}.copy`, path);
}

const SUFFIXES = ['', '-wal', '-shm'];
const CHANGES: readonly (readonly [string, (path: string) => void])[] = [
  ['its database is replaced', replaceByCopy],
  ['its write-ahead log is removed', (path) => rmSync(`${path}-wal`)],
  ['its shared memory is replaced', (path) => replaceByCopy(`${path}-shm`)],
  ['its folder is removed', (path) => rmSync(dirname(path), { recursive: true })],
];

// Windows does not let a program replace an open file.
describe('the files of an open history', () => {
  it.each(CHANGES)('a history acknowledges nothing after %s', async (_, change) => {
    await using store = await testStore();
    await store.history.append([at(0)]);
    change(store.path);
    const wire = at(1);
    await expect(store.history.append([wire])).rejects.toMatchObject({ code: 'replaced' });
    const { source, id } = wire.event;
    await expect(store.history.has(source, id)).rejects.toMatchObject({ code: 'replaced' });
    await expect(store.history.setCheckpoint('a', 1)).rejects.toMatchObject({ code: 'replaced' });
  });

  it('stats notices replaced files without an append, and a new start has what was acknowledged', async () => {
    await using store = await testStore();
    await store.history.append([at(0)]);
    await store.history.caughtUp();
    for (const suffix of SUFFIXES) replaceByCopy(store.path + suffix);
    await expect(store.history.stats()).rejects.toMatchObject({ code: 'replaced' });
    const history = await store.reopen();
    expect(await history.stats()).toMatchObject({ events: 1 });
  });
});
