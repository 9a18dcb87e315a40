import { readFile, symlink, writeFile } from 'node:fs/promises';

import { tempDir } from '@aepkit/testkit';
import { needs, watchFlushes } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { addToken, createToken, listTokens, removeToken, rotateToken } from '../src/token-store.js';

const entry = (name: string) => ({ name, token: createToken(), scopes: ['emit'] as const });

it('parallel changes of a token file lose no token and no comment, and store only hashes', async () => {
  await using dir = await tempDir();
  const file = dir.file('tokens');
  await writeFile(file, '# ours\n', { mode: 0o600 });
  await addToken(file, entry('a'));
  await Promise.all([
    addToken(file, entry('b')),
    removeToken(file, 'a'),
    addToken(file, entry('c')),
  ]);

  expect((await listTokens(file)).map(({ name }) => name).sort()).toEqual(['b', 'c']);
  expect(await readFile(file, 'utf8')).toMatch(/^# ours\n(?:\w emit sha256:\w+\n){2}$/);
});

it('a token is added to and removed from the target of a link', async () => {
  needs('symbolic links');
  await using dir = await tempDir();
  await symlink('target', dir.file('link'));
  for (const name of ['a', 'b']) await addToken(dir.file('link'), entry(name));
  await removeToken(dir.file('link'), 'a');
  expect(await listTokens(dir.file('target'))).toMatchObject([{ name: 'b' }]);

  await symlink('loop', dir.file('loop'));
  await expect(removeToken(dir.file('loop'), 'a')).rejects.toMatchObject({ code: 'unusable-file' });
});

it('a power failure right after a revocation brings back neither the token nor the lock', async () => {
  await using dir = await tempDir();
  const survivors = await watchFlushes(dir.path);
  for (const name of ['leaked', 'other']) await addToken(dir.file('tokens'), entry(name));
  await removeToken(dir.file('tokens'), 'leaked');
  expect(survivors()).toEqual({ tokens: expect.stringMatching(/^other emit \S+\n$/) });
});

it('a name is added once, and removed once', async () => {
  await using dir = await tempDir();
  const file = dir.file('tokens');
  expect(await addToken(file, entry('a'))).toBe(1);
  await expect(addToken(file, entry('a'))).rejects.toMatchObject({ code: 'name-taken' });
  expect(await removeToken(file, 'a')).toBe(0);
  await expect(removeToken(file, 'a')).rejects.toMatchObject({ code: 'unknown-name' });
});

it('a rotation adds a token to a name, and can then remove the older ones alone', async () => {
  await using dir = await tempDir();
  const file = dir.file('tokens');
  const rotate = (name: string) =>
    rotateToken(file, name, (current) => ({
      ...current,
      token: createToken(),
      rate: (current.rate ?? 0) + 1,
    }));
  const removeOld = () => removeToken(file, 'a', { keepNewest: true });
  for (const name of ['a', 'b']) await addToken(file, entry(name));
  await expect(rotate('c')).rejects.toMatchObject({ code: 'unknown-name' });
  await expect(removeOld()).rejects.toMatchObject({ code: 'not-rotated' });

  expect([await rotate('a'), await rotate('a'), await removeOld()]).toEqual([3, 4, 2]);
  expect(await listTokens(file)).toMatchObject([{ name: 'b' }, { name: 'a', rate: 2 }]);

  await rotate('a');
  expect(await removeToken(file, 'a')).toBe(1);
});
