import { chmod, mkdir, readdir, readFile, stat, symlink, writeFile } from 'node:fs/promises';

import { launch, tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { readProcessStat } from '@aepkit/utils/proc';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import {
  type OwnerToken,
  readOwnerToken,
  removeOwnerToken,
  writeOwnerToken,
} from '../src/owner-token.js';
import { createSecret } from '../src/secrets.js';

const URL_OF = 'http://127.0.0.1:8787';
const owner = (members: Partial<OwnerToken> = {}): OwnerToken => ({
  url: URL_OF,
  token: createSecret(),
  pid: process.pid,
  ...members,
});

describe('the file of an owner token', () => {
  it('writeOwnerToken creates a complete file for its owner only, and removeOwnerToken removes it', async () => {
    needs('file modes');
    await using dir = await tempDir();
    const file = dir.file('owner-token');
    const written = owner();
    const mask = process.umask(0);
    try {
      await writeOwnerToken(file, written);
    } finally {
      process.umask(mask);
    }
    expect((await stat(file)).mode & 0o777).toBe(0o600);
    expect(await readOwnerToken(file)).toEqual(written);
    expect(await readdir(dir.path)).toEqual(['owner-token']);
    await removeOwnerToken(file, written.token);
    expect(await readdir(dir.path)).toEqual([]);
    await removeOwnerToken(file, written.token);
  });

  it('writeOwnerToken replaces an old file, which the old endpoint then does not remove', async () => {
    await using dir = await tempDir();
    const file = dir.file('owner-token');
    const [first, second] = [owner(), owner({ url: 'http://127.0.0.1:9999' })];
    await writeOwnerToken(file, first);
    await writeOwnerToken(file, second);
    await removeOwnerToken(file, first.token);
    expect(await readOwnerToken(file)).toEqual(second);
  });

  it.each([
    ['a key', '-----BEGIN PRIVATE KEY-----\n'],
    ['another JSON file', '{"url":"http://127.0.0.1:1","token":"short","pid":1}'],
  ])('writeOwnerToken does not replace %s', async (_, text) => {
    await using dir = await tempDir();
    await writeFile(dir.file('file'), text, { mode: 0o600 });
    await expect(writeOwnerToken(dir.file('file'), owner())).rejects.toThrow(/an unrelated file/);
    expect(await readFile(dir.file('file'), 'utf8')).toBe(text);
    await expect(writeOwnerToken(dir.file('no', 'folder'), owner())).rejects.toMatchObject({
      code: 'ENOENT',
    });
    await mkdir(dir.file('folder'));
    await expect(writeOwnerToken(dir.file('folder'), owner())).rejects.toThrow();
  });

  it('writeOwnerToken names the remedy if other users can read the old file', async () => {
    needs('file modes');
    await using dir = await tempDir();
    await writeOwnerToken(dir.file('file'), owner());
    await chmod(dir.file('file'), 0o644);
    await expect(writeOwnerToken(dir.file('file'), owner())).rejects.toThrow('chmod 600');
  });

  it('writeOwnerToken leaves no file if it fails', async () => {
    await using dir = await tempDir();
    const full = Object.defineProperty(owner(), 'token', {
      enumerable: true,
      get: () => {
        throw new Error('no space left');
      },
    });
    await expect(writeOwnerToken(dir.file('owner-token'), full)).rejects.toThrow('no space left');
    expect(await readdir(dir.path)).toEqual([]);
  });

  it('writeOwnerToken does not follow a link', async () => {
    needs('symbolic links');
    await using dir = await tempDir();
    await writeFile(dir.file('target'), 'x');
    await symlink(dir.file('target'), dir.file('link'));
    await expect(writeOwnerToken(dir.file('link'), owner())).rejects.toThrow();
    expect(await readFile(dir.file('target'), 'utf8')).toBe('x');
  });
});

describe('a client of the owner', () => {
  it('readOwnerToken returns the token with the address to send it to', async () => {
    await using dir = await tempDir();
    const file = dir.file('owner-token');
    const written = owner();
    await writeOwnerToken(file, written);
    for (const url of [
      URL_OF,
      `${URL_OF}/`,
      'http://localhost:8787',
      new URL('http://localhost:8787/prefix/'),
    ]) {
      expect(await readOwnerToken(file, { url })).toEqual(written);
    }
  });

  it.each([
    'http://127.0.0.1:8788',
    'https://127.0.0.1:8787',
    'http://127.0.0.2:8787',
    'http://[::1]:8787',
    'http://localhost.example:8787',
    'http://localhost:80',
    'http://example.com:8787',
    'nonsense',
  ])('readOwnerToken returns nothing for %s', async (url) => {
    await using dir = await tempDir();
    await writeOwnerToken(dir.file('owner-token'), owner());
    expect(await readOwnerToken(dir.file('owner-token'), { url })).toBeUndefined();
  });

  it('readOwnerToken returns nothing if the endpoint has ended, or there is no file', async () => {
    await using dir = await tempDir();
    const file = dir.file('owner-token');
    await writeOwnerToken(file, owner({ pid: 4_190_000 }));
    expect(await readOwnerToken(file)).toBeUndefined();
    expect(await readOwnerToken(dir.file('none'))).toBeUndefined();
    expect(await readOwnerToken(dir.file('none', 'at all'))).toBeUndefined();
    expect(await readOwnerToken(dir.path)).toBeUndefined();
  });

  it('readOwnerToken returns nothing if others can read the file', async () => {
    needs('file modes');
    await using dir = await tempDir();
    const file = dir.file('owner-token');
    await writeOwnerToken(file, owner());
    await chmod(file, 0o640);
    expect(await readOwnerToken(file)).toBeUndefined();
  });

  it.each([
    '',
    'null',
    '[]',
    '{}',
    'x'.repeat(10_000),
    JSON.stringify({ ...owner(), url: 'file:///etc/passwd' }),
    JSON.stringify({ ...owner(), token: 'with a\nnewline' }),
    JSON.stringify({ ...owner(), pid: -1 }),
    JSON.stringify({ ...owner(), pid: '1' }),
  ])('readOwnerToken returns nothing for a file with other content (%#)', async (text) => {
    await using dir = await tempDir();
    await writeFile(dir.file('owner-token'), text, { mode: 0o600 });
    expect(await readOwnerToken(dir.file('owner-token'))).toBeUndefined();
  });

  it('createSecret returns a token that cannot be guessed', () => {
    const tokens = new Set(Array.from({ length: 100 }, () => createSecret()));
    expect(tokens.size).toBe(100);
    for (const token of tokens) expect(token).toMatch(/^aepk_[\w-]{43}$/);
  });
});

it("a killed endpoint's token is stale even before its parent reaps it", async () => {
  needs('/proc');
  await using dir = await tempDir();
  // The caller's PATH may have nothing but Node and npm.
  const script = 'PATH=$PATH:/usr/bin:/bin; sleep 60 & echo $!; exec sleep 60';
  const parent = launch('sh', { args: ['-c', script] });
  onTestFinished(async () => void (await parent.stop()));
  const pid = Number((await parent.output(/\d+\n/))[0]);
  await vi.waitUntil(() => readProcessStat(parent.child.pid!).program === 'sleep', 30_000);
  await writeOwnerToken(dir.file('owner-token'), owner({ pid }));
  expect(await readOwnerToken(dir.file('owner-token'))).toBeDefined();

  process.kill(pid, 'SIGKILL');
  await vi.waitUntil(() => readProcessStat(pid).hasExited, 30_000);
  expect(await readOwnerToken(dir.file('owner-token'))).toBeUndefined();
});
