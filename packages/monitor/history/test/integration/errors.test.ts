import { execFileSync } from 'node:child_process';
import { closeSync, openSync, statSync, writeFileSync, writeSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { toHistoryError } from '../../src/errors.js';
import { openHistory } from '../../src/index.js';
import { at, query, testStore } from '../support.js';

it.each([
  [4618, 'no shared memory'],
  [5130, 'no shared memory'],
  [5386, 'no shared memory'],
  [4874, 'disk is full'],
  [10, 'another disk'],
  [13, 'disk is full'],
  [14, 'permissions'],
  [1032, 'replaced or removed'],
  [7, 'memory'],
  [3850, 'cannot lock'],
])('an error says what helps where SQLite says little (result code %i)', (errcode, advice) => {
  const error = toHistoryError(
    Object.assign(new Error('disk I/O error'), { errcode }),
    'data/history.db',
  );
  expect(error).toMatchObject({
    code: 'unavailable',
    message: expect.stringMatching(
      new RegExp(`^data/history.db: .*${advice}.* \\(disk I/O error\\)$`),
    ) as string,
  });
});

it.each([
  ['ENOSPC', 'disk is full'],
  ['EROFS', 'permissions'],
  ['EMFILE', 'ulimit'],
])('an error of the file system says what helps (%s)', (code, advice) => {
  const error = toHistoryError(Object.assign(new Error(code), { code }), 'data/history.db');
  expect(error.advice).toContain(advice);
  expect(error.advice).not.toContain('history.db');
});

it('openHistory names a full disk when SQLite reports an I/O error', async () => {
  needs('sh');
  await using store = await testStore();
  await store.history.close();
  const program = `import { openHistory } from '@aepkit/history'; await openHistory({ path: process.argv[1] }).catch(({ message }) => console.log(message))`;
  // The process may write files of up to a few KiB, so there is no room for the shared memory of
  // SQLite.
  const output = execFileSync(
    'sh',
    [
      '-c',
      `trap '' XFSZ; ulimit -f 8; exec "$@"`,
      'sh',
      process.execPath,
      '--input-type=module',
      '-e',
      program,
      store.path,
    ],
    {
      cwd: fileURLToPath(new URL('..', import.meta.url)),
      encoding: 'utf8',
    },
  );
  expect(output).toMatch(/the disk is full.*\(disk I\/O error\)\n$/);
});

it('append and stats reject after a read found the file damaged', async () => {
  await using store = await testStore();
  await store.history.append(
    Array.from({ length: 3000 }, (_, seq) => at(seq, { data: { padding: 'x'.repeat(500) } })),
  );
  await store.history.close();
  const { size } = statSync(store.path);
  const file = openSync(store.path, 'r+');
  writeSync(file, Buffer.alloc(size / 10), 0, undefined, Math.floor(size / 2));
  closeSync(file);
  const history = await store.reopen();
  expect(await history.stats()).toMatchObject({ events: 3000 });
  const damaged = {
    code: 'corrupt',
    message: expect.stringContaining('aep history repair') as string,
  };
  await expect(query(history)).rejects.toMatchObject(damaged);
  await expect(history.stats()).rejects.toMatchObject(damaged);
  await expect(history.append([at(3000)])).rejects.toMatchObject(damaged);
});

it('a file whose first page was erased is damaged, not a file of another program', async () => {
  await using folder = await tempDir();
  writeFileSync(folder.file('history.db'), Buffer.alloc(100_000));
  await expect(openHistory({ path: folder.file('history.db') })).rejects.toMatchObject({
    code: 'corrupt',
  });
});

it('sessions and ids that differ only after U+0000 stay apart, also after the store was opened again', async () => {
  await using store = await testStore();
  const events = ['a', 'a\u0000b', 'a\u0000c'].flatMap((session) =>
    ['i', 'i\u0000d', 'i\u0000e'].map((id, seq) => at(seq, { session, id: `${session}${id}` })),
  );
  expect(new Set(await store.history.append(events))).toEqual(new Set(['admitted']));
  const history = await store.reopen();
  expect(new Set(await history.append(events))).toEqual(new Set(['duplicate']));
  expect((await history.sessions()).map(({ session, count }) => [session, count])).toEqual([
    ['a\u0000c', 3],
    ['a\u0000b', 3],
    ['a', 3],
  ]);
  expect((await query(history, { session: 'a\u0000b' })).map(({ event }) => event.id)).toEqual([
    'a\u0000bi',
    'a\u0000bi\u0000d',
    'a\u0000bi\u0000e',
  ]);
});
