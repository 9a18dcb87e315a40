import { mkdirSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';

import { tempDir } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { isRotatedName } from '../src/file-names.js';
import { compareAge, type Sibling, siblingsOf, watchedNames } from '../src/watcher.js';
import { nodeFileSystem } from '../src/writer.js';

describe('watchedNames', () => {
  it('watchedNames returns the folder of the path and of the target of a symbolic link', async () => {
    await using dir = await tempDir();
    mkdirSync(dir.file('store'));
    writeFileSync(dir.file('store', 'one'), '');
    writeFileSync(dir.file('plain'), '');
    symlinkSync(dir.file('store', 'one'), dir.file('link'));
    symlinkSync(dir.file('gone'), dir.file('dangling'));
    symlinkSync(dir.file('store'), dir.file('alias'));
    expect(await watchedNames(dir.file('plain'), nodeFileSystem)).toEqual([{ directory: dir.path, base: 'plain' }]);
    expect(await watchedNames(dir.file('missing'), nodeFileSystem)).toEqual([{ directory: dir.path, base: 'missing' }]);
    expect(await watchedNames(dir.file('dangling'), nodeFileSystem)).toEqual([{ directory: dir.path, base: 'dangling' }]);
    expect(await watchedNames(dir.file('alias', 'one'), nodeFileSystem)).toEqual([{ directory: dir.file('alias'), base: 'one' }]);
    expect(await watchedNames(dir.file('link'), nodeFileSystem)).toEqual([
      { directory: dir.path, base: 'link' },
      { directory: dir.file('store'), base: 'one' },
    ]);
  });
});

describe('siblingsOf', () => {
  it('siblingsOf lists each rotated file once, oldest first', async () => {
    await using dir = await tempDir();
    for (const name of ['a', 'a.1', 'a.2', 'a.3.gz', 'b.1']) writeFileSync(dir.file(name), '');
    mkdirSync(dir.file('a.folder'));
    symlinkSync(dir.file('gone'), dir.file('a.dangling'));
    const flat = { ...nodeFileSystem, info: async (path: string) => ({ ...(await nodeFileSystem.info(path))!, bornNs: 0n }) };
    utimesSync(dir.file('a.1'), 2, 2);
    utimesSync(dir.file('a.2'), 1, 1);
    const place = { directory: dir.path, base: 'a' };
    const fileSystem = { ...flat, info: async (path: string) => ((await nodeFileSystem.info(path)) === undefined ? undefined : flat.info(path)) };
    expect((await siblingsOf([place, place], isRotatedName, fileSystem)).map(({ path }) => path)).toEqual([dir.file('a.2'), dir.file('a.1')]);
    expect(await siblingsOf([{ directory: dir.file('none'), base: 'a' }], isRotatedName, fileSystem)).toEqual([]);
  });
});

describe('compareAge', () => {
  it('compareAge compares creation times before modification times, and returns 0 if unknown', () => {
    const file = (bornNs: bigint, modifiedNs: bigint): Sibling => ({ path: '', info: { id: '', key: '', size: 0, isFile: true, bornNs, modifiedNs } });
    expect([compareAge(file(1n, 9n), file(2n, 3n)), compareAge(file(2n, 3n), file(2n, 2n)), compareAge(file(0n, 1n), file(0n, 1n))].map(Math.sign)).toEqual([-1, 1, 0]);
  });
});
