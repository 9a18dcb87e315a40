import { readdirSync, readlinkSync, realpathSync, statSync, symlinkSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

import { launchNode, tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { ignoreErrors } from '@aepkit/utils';
import { expect, it } from 'vitest';

import { backupHistory, openHistory, readHistory } from '../../src/index.js';
import { lockFile } from '../../src/prepare-file.js';
import { at, testStore } from '../support.js';

it('a file can be locked again only after its lock was released', async () => {
  needs('file modes');
  await using folder = await tempDir();
  const path = folder.file('x.db');
  const unlock = lockFile(path);
  expect(() => lockFile(path)).toThrow(
    expect.objectContaining({ name: 'HistoryError', code: 'locked' }) as Error,
  );
  unlock();
  lockFile(path)();
  expect(statSync(`${path}.lock`).mode & 0o777).toBe(0o600);
});

it('a lock reports an error if its file cannot be created', async () => {
  await using folder = await tempDir();
  expect(() => lockFile(folder.file('missing', 'x.db'))).toThrow(
    expect.objectContaining({ code: 'unavailable' }) as Error,
  );
});

it('lock works even if a file is opened by another name', async () => {
  needs('symbolic links');
  await using store = await testStore();
  symlinkSync(store.path, `${store.path}-link`);
  await expect(openHistory({ path: store.path })).rejects.toMatchObject({
    code: 'locked',
    message: expect.stringContaining(realpathSync(store.path)) as string,
  });
  await expect(openHistory({ path: `${store.path}-link` })).rejects.toMatchObject({
    code: 'locked',
  });
  await store.reopen();
});

it('a history keeps other processes out until it is closed, also after its own process has tried to open it again', async () => {
  await using store = await testStore();
  const program = fileURLToPath(new URL('../programs/read-everything.mjs', import.meta.url));
  await expect(openHistory({ path: store.path })).rejects.toMatchObject({ code: 'locked' });
  expect(await launchNode(program, { args: [store.path] }).exit).toMatchObject({
    code: 0,
    stdout: 'locked\n',
  });
  await store.history.close();
  expect(await launchNode(program, { args: [store.path] }).exit).toMatchObject({
    code: 0,
    stdout: 'ok\n',
  });
});

// The SQLite of Node 22.16 needs this. That of Node 24.21 survives a lost lock.
it('commits reach the file after the writing process has read, copied and opened it again, and another program has closed it', async () => {
  await using store = await testStore();
  const program = fileURLToPath(new URL('../programs/count-events.mjs', import.meta.url));
  const count = async (): Promise<number> =>
    Number((await launchNode(program, { args: [store.path] }).exit).stdout);
  await store.history.append([at(0)]);
  await store.history.caughtUp();
  readHistory(store.path).close();
  await backupHistory(store.path, `${store.path}-copy`);
  await expect(openHistory({ path: store.path })).rejects.toMatchObject({ code: 'locked' });
  expect(await count()).toBe(1);
  await store.history.append([at(1)]);
  expect(await count()).toBe(2);
});

it('a closed history keeps none of its files open, even after a deletion', async ({ skip }) => {
  skip(process.platform !== 'linux', 'needs /proc');
  await using store = await testStore();
  const listOpen = (): unknown[] =>
    readdirSync('/proc/self/fd')
      .map((name) => ignoreErrors(() => readlinkSync(`/proc/self/fd/${name}`)))
      .filter((target) => target?.startsWith(store.history.path));
  await store.history.append([at(0)]);
  await store.history.delete([1]);
  expect(listOpen()).toContain(store.history.path);
  await store.history.close();
  expect(listOpen()).toEqual([]);
});
