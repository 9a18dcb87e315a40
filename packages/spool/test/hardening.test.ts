import { execFileSync } from 'node:child_process';
import { chown, mkdir, readdir, readFile, symlink, truncate, writeFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { createNamedPipe, needs, skipUnless } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { openSpool } from '../src/index.js';
import { hasLines } from '../src/internal.js';
import { drainAll, lines } from './support.js';

it.each([['a\nb'], ['a\rb'], ['']])('spool rejects %j as a line', async (text) => {
  await using dir = await tempDir();
  const spool = await openSpool({ path: dir.file('s') });
  await expect(spool.append(lines('fine', text))).rejects.toMatchObject({ code: 'invalid-line' });
  expect((await spool.stats()).lines).toBe(0);
});

it('spool rejects a line that is too long in bytes', async () => {
  await using dir = await tempDir();
  const spool = await openSpool({ path: dir.file('s'), maxLineBytes: 4 });
  await expect(spool.append(lines('ok', 'äöü'))).rejects.toMatchObject({ code: 'line-too-long' });
  expect(await spool.append(lines('äö'))).toEqual({ stored: 1, dropped: 0 });
});

it.each([{ maxBytes: 0 }, { maxLineBytes: 0 }, { maxBytes: NaN }, { path: '' }])(
  'spool rejects the options %j',
  async (options) => {
    await using dir = await tempDir();
    await expect(openSpool({ path: dir.file('s'), ...options })).rejects.toThrow(RangeError);
  },
);

it('spool splits a large append, so that memory and lost lines stay limited', async () => {
  await using dir = await tempDir();
  const spool = await openSpool({ path: dir.file('s') });
  const texts = Array.from({ length: 2500 }, (_, n) => `${n}:${'x'.repeat(200)}`);
  await spool.append(lines(...texts));
  expect(
    (await readdir(dir.file('s'))).filter((name) => name.endsWith('.lines')).length,
  ).toBeGreaterThanOrEqual(3);
  expect(await drainAll(spool)).toEqual(texts);
});

it('spool reports a full disk, keeps stored lines, and continues when there is room', async (context) => {
  await using dir = await tempDir();
  const mount = dir.file('mount');
  await mkdir(mount);
  try {
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=128k', 'tmpfs', mount], { stdio: 'ignore' });
  } catch {
    context.skip('needs the right to mount a small tmpfs; the simulated full disk runs everywhere');
  }
  try {
    const spool = await openSpool({ path: `${mount}/s` });
    const stored: string[] = [];
    let refusal: unknown;
    for (let n = 0; refusal === undefined && n < 100; n += 1) {
      const text = `${n}:${'x'.repeat(5000)}`;
      await spool.append(lines(text)).then(
        () => stored.push(text),
        (error: unknown) => (refusal = error),
      );
    }
    expect(refusal).toMatchObject({ code: 'no-space' });
    expect(stored.length).toBeGreaterThan(5);
    expect(await spool.stats()).toMatchObject({ lines: stored.length, dropped: 1 });
    expect(await drainAll(spool)).toEqual(stored);
    expect(await spool.append(lines('again'))).toEqual({ stored: 1, dropped: 0 });
    expect(await drainAll(spool)).toEqual(['again']);
  } finally {
    execFileSync('umount', [mount]);
  }
});

/** The name of an entry before all that are appended. */
const FIRST = '0000000000000-aaaaaaaaaaaa-k-1-2.lines';

it.each<[string, (path: string, elsewhere: string) => unknown]>([
  ['a folder', (path) => mkdir(path)],
  ['a link to a file elsewhere', (path, elsewhere) => symlink(elsewhere, path)],
  ['a link that leads nowhere', (path) => symlink('nowhere', path)],
  ['a pipe that nobody writes to', (path) => createNamedPipe(path)],
])('spool moves %s away without reading it', async (_, plant) => {
  needs('symbolic links');
  await using dir = await tempDir();
  const path = dir.file('s');
  const spool = await openSpool({ path });
  await spool.append(lines('mine'));
  await writeFile(dir.file('elsewhere'), 'x\n');
  await plant(`${path}/${FIRST}`, dir.file('elsewhere'));
  expect(await drainAll(spool)).toEqual(['mine']);
  expect((await spool.stats()).lines).toBe(0);
  expect((await readdir(path)).filter((name) => name.startsWith('odd-'))).toHaveLength(1);
  expect(await readFile(dir.file('elsewhere'), 'utf8')).toBe('x\n');
});

it('spool ignores a file of another user', async () => {
  skipUnless(process.getuid?.() === 0, 'needs root');
  await using dir = await tempDir();
  const path = dir.file('s');
  const spool = await openSpool({ path });
  await spool.append(lines('mine'));
  await writeFile(`${path}/${FIRST}`, 'x\n');
  await chown(`${path}/${FIRST}`, 65_534, 65_534);
  expect(await drainAll(spool)).toEqual(['mine']);
});

it('spool reads only as much of a file as its name states', async () => {
  await using dir = await tempDir();
  const path = dir.file('s');
  const spool = await openSpool({ path });
  await spool.append(lines('mine'));
  await writeFile(`${path}/${FIRST}`, 'x\n');
  // Larger than any string can be.
  await truncate(`${path}/${FIRST}`, 2 ** 32);
  expect(await drainAll(spool)).toEqual(['x', 'mine']);
});

it('spool rejects an append after the last possible place, and continues when that line was delivered', async () => {
  await using dir = await tempDir();
  const path = dir.file('s');
  const spool = await openSpool({ path });
  await writeFile(`${path}/9999999999999-aaaaaaaaaaaa-k-1-2.lines`, 'x\n');
  await expect(spool.append(lines('mine'))).rejects.toMatchObject({ code: 'unavailable' });
  expect(await drainAll(spool)).toEqual(['x']);
  expect(await spool.append(lines('mine'))).toEqual({ stored: 1, dropped: 0 });
  expect(await drainAll(spool)).toEqual(['mine']);
});

it('spool ignores a name that only ends like an entry', async () => {
  await using dir = await tempDir();
  const path = dir.file('s');
  const spool = await openSpool({ path });
  await writeFile(`${path}/copy of 0000000000001-aaaaaaaaaaaa-k-1-2.lines`, 'x\n');
  expect(hasLines(path)).toBe(false);
  await spool.append(lines('mine'));
  expect(hasLines(path)).toBe(true);
});

it('spool fails immediately if no folder can be created', async () => {
  needs('/proc');
  await expect(openSpool({ path: '/proc/aepkit/deep' })).rejects.toMatchObject({
    code: 'unavailable',
  });
});
