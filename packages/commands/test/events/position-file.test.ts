import { mkdir, readdir, readFile, stat, symlink, writeFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { needs, watchFlushes } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import {
  createLogStore,
  openCursorStore,
  openSessionStore,
  type PositionFile,
} from '../../src/events/position-file.js';

const position = { source: 'aep://h/agent/a/session/s', session: 's', epoch: 0, seq: 3 };

it('a position file keeps the latest position of each session of each source across runs', async () => {
  needs('file modes');
  await using dir = await tempDir();
  const path = dir.file('deep', 'positions.json');
  const first = await openSessionStore({ path, isResumed: false });
  await first.save([position, { ...position, source: 'other' }]);
  await first.save([{ ...position, seq: 9 }]);
  expect(await (await openSessionStore({ path, isResumed: true })).load()).toEqual([
    { ...position, seq: 9 },
    { ...position, source: 'other' },
  ]);
  expect((await stat(path)).mode & 0o777).toBe(0o600);
  expect(await readdir(dir.file('deep'))).toEqual(['positions.json']);
});

it.each<[string, (file: PositionFile) => Promise<void>]>([
  ['a stream', async (file) => (await openSessionStore(file)).save([position])],
  ['a subscription', async (file) => (await openCursorStore(file)).save('c')],
  ['logs', (file) => createLogStore(file).save({})],
])('the saved position in %s survives a power failure', async (_, save) => {
  await using dir = await tempDir();
  const survivors = await watchFlushes(dir.path);
  await save({ path: dir.file('state'), isResumed: false });
  expect(survivors()).toEqual({ state: await readFile(dir.file('state'), 'utf8') });
});

it('positions are saved in the target of a link', async () => {
  needs('symbolic links');
  await using dir = await tempDir();
  await symlink('target', dir.file('link'));
  await (await openSessionStore({ path: dir.file('link'), isResumed: false })).save([position]);
  const target = await openSessionStore({ path: dir.file('target'), isResumed: true });
  expect(await target.load()).toEqual([position]);
});

it.each([
  '',
  '[]',
  '{"version":1}',
  '{"version":2,"positions":[],"logs":{}}',
  '{"version":1,"positions":[{"seq":1}],"logs":[]}',
  '{"version":1,"positions":[{"source":"a","session":"s","epoch":0,"seq":1.5}],"logs":{"a":{}}}',
])('a position file is rejected if it contains %j', async (text) => {
  await using dir = await tempDir();
  await writeFile(dir.file('p'), text);
  const file = { path: dir.file('p'), isResumed: true };
  await expect(openSessionStore(file)).rejects.toMatchObject({ exitCode: 2 });
  await expect(createLogStore(file).load()).rejects.toMatchObject({ exitCode: 2 });
});

it('a position file that cannot be written is an error, and leaves no draft', async () => {
  await using dir = await tempDir();
  await mkdir(dir.file('p'));
  for (const path of [
    dir.file('p'),
    ...(process.platform === 'linux' ? ['/proc/aepkit/positions.json'] : []),
  ]) {
    await expect(
      (await openSessionStore({ path, isResumed: false })).save([position]),
    ).rejects.toMatchObject({ exitCode: 1 });
  }
  expect(await readdir(dir.path)).toEqual(['p']);
});
