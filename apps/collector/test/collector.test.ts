import { existsSync } from 'node:fs';
import { readdir, writeFile } from 'node:fs/promises';

import {
  ownerTokenFile,
  readOwnerToken,
  writeOwnerToken,
} from '@aepkit/access/internal/owner-token';
import { buildSession, reservePort, tempDir, watchLogger } from '@aepkit/testkit';
import { replaceFile } from '@aepkit/utils/files';
import { expect, it } from 'vitest';

import { post, replay, start } from './support.js';

const TOKEN = 'a-token-for-the-collector';

it('a collector stores Events in its data folder by default, and says so', async () => {
  await using dir = await tempDir();
  const events = buildSession(3);
  const first = await start({ data: dir.path });
  expect(first.describe()).toEqual([`keeping all Events in ${dir.file('events')}`]);
  expect(await post(first.url, events)).toBe(202);
  await first.close();

  const second = await start({ data: dir.path });
  expect(await replay(second.url)).toEqual(events.map(({ json }) => json));
});

it("a collector has none of the monitor's routes or settings", async () => {
  await using dir = await tempDir();
  const { url } = await start({ data: dir.path });
  expect(await (await fetch(`${url}/events`)).json()).toMatchObject({ role: 'collector' });
  for (const path of ['/', '/api/sessions', '/hooks/claude-code']) {
    expect((await fetch(url + path)).status, path).toBe(404);
  }
  await expect(start({ data: dir.path, spool: 'off' })).rejects.toThrow('unknown option spool');
});

it('the tokens in the data folder are required, wherever the Events go', async () => {
  await using dir = await tempDir();
  await replaceFile(dir.file('tokens'), `ci emit ${TOKEN}\n`);
  const { url } = await start({ data: dir.path, store: dir.file('elsewhere') });
  expect(await post(url, buildSession(1))).toBe(401);
  expect(await post(url, buildSession(1), { authorization: `Bearer ${TOKEN}` })).toBe(202);
  expect(existsSync(dir.file('events'))).toBe(false);
});

it("a second collector on a data folder leaves the first one's owner token alone", async () => {
  await using dir = await tempDir();
  const first = await start({ data: dir.path });
  await expect(start({ data: dir.path })).rejects.toThrow('another server is writing');

  const { logger, messages } = watchLogger();
  const second = await start({ data: dir.path, store: dir.file('second') }, { logger });
  expect(messages.map(([text]) => text)).toEqual([expect.stringContaining(first.url)]);
  await second.close();
  expect(await readOwnerToken(ownerTokenFile(dir.path))).toMatchObject({ url: first.url });
});

it("a crashed collector's owner token is replaced, even if its process id is in use", async () => {
  await using dir = await tempDir();
  const file = ownerTokenFile(dir.path);
  const stale = { url: `http://127.0.0.1:${await reservePort()}`, token: 'a'.repeat(43) };
  await writeOwnerToken(file, { ...stale, pid: process.pid });
  const { url } = await start({ data: dir.path });
  expect(await readOwnerToken(file)).toMatchObject({ url });
});

it.each(['data', 'store'])(
  'a %s that is a file is refused, and nothing is created',
  async (key) => {
    await using dir = await tempDir();
    await writeFile(dir.file('file'), '');
    await expect(start({ data: dir.file('data'), [key]: dir.file('file') })).rejects.toThrow(
      /cannot use the (data folder|store).*is not a folder/,
    );
    expect(await readdir(dir.path)).toEqual(['file']);
  },
);
