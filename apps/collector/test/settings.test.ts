import { promises } from 'node:fs';

import { integer } from '@aepkit/config';
import { checkConfiguration } from '@aepkit/endpoint';
import { memoryLog } from '@aepkit/hub';
import { chooseLimit } from '@aepkit/hub/durable';
import { definePlugin, type LogOptions } from '@aepkit/plugin';
import { buildSession, tempDir, watchLogger } from '@aepkit/testkit';
import { replaceBuiltins, replaceFlushes } from '@aepkit/testkit/system';
import { expect, it, vi } from 'vitest';

import { COLLECTOR } from '../src/collector.js';
import { post, replay, start } from './support.js';

const DAY_MS = 86_400_000;
const POSTGRES = 'postgres://aepkit@127.0.0.1/aepkit';

/** A store that has always kept 30 days. */
const mine = definePlugin({
  name: 'mine',
  settings: { 'mine-copies': integer({ default: 1, help: 'How many copies to keep.' }) },
  store: {
    schemes: ['mine'],
    open({ retentionMs: given, onWarning, onDelete }: LogOptions) {
      const recorded = 30 * DAY_MS;
      if (chooseLimit('retentionMs', { given, recorded, onWarning }) < recorded) {
        onDelete({ reason: 'age' });
        onDelete({ reason: 'age', events: 2 });
      }
      return memoryLog();
    },
  },
});

it('a store that had a limit starts without it, and then keeps everything', async () => {
  await using dir = await tempDir();
  const first = await start({ data: dir.path, 'store-mb': 20_000 });
  expect(first.describe()).toEqual([expect.stringContaining('keeping the newest 20000 MB of')]);
  await post(first.url, buildSession(3));
  await first.close();
  const second = await start({ data: dir.path });
  expect(second.describe()).toEqual([expect.stringContaining('keeping all Events')]);
  expect(await replay(second.url)).toHaveLength(3);
});

it("a plugin's log starts without --store-days, and announces a lower one and what it deletes", async () => {
  await using dir = await tempDir();
  const settings = { data: dir.path, store: 'mine://a', plugins: [mine] };
  await (await start(settings)).close();
  const { logger, until } = watchLogger();
  const collector = await start({ ...settings, 'store-days': 7 }, { logger });
  await until(/deleting Events beyond 7 days. The log had a limit of 30 days/);
  await until(/deleted old Events under the store's age limit/);
  await collector.close();
  await until(/deleted 2 old Events/);
});

it('--store-mb logs what it deletes', async () => {
  await using dir = await tempDir();
  const { logger, until } = watchLogger();
  const { url } = await start({ data: dir.path, 'store-mb': 1 }, { logger });
  for (const session of ['a', 'b']) {
    await post(url, buildSession(6, { session, data: { text: 'x'.repeat(1e5) } }));
  }
  await until(/deleted 6 old Events under the store's size limit/);
});

it.each([
  [{}, 503],
  [{ synchronous: 'normal' }, 202],
] as const)("with %j, an Event that can't be flushed gets %d", async (settings, status) => {
  await using dir = await tempDir();
  const flush = vi.fn(() => Promise.resolve());
  await replaceFlushes(flush);
  const { url } = await start({ data: dir.path, ...settings });
  flush.mockRejectedValueOnce(new Error('I/O error'));
  expect(await post(url, buildSession(1))).toBe(status);
});

it('below min-free-mb, a collector starts, serves readers, and tells senders what to do', async () => {
  await using dir = await tempDir();
  const first = await start({ data: dir.path });
  await post(first.url, buildSession(3));
  await first.close();

  let bavail = 1e8;
  replaceBuiltins(promises, { statfs: () => Promise.resolve({ bavail, bsize: 1, blocks: 1e12 }) });
  const collector = await start({ data: dir.path });
  const { url } = collector;
  const later = buildSession(1, { session: 'later' });
  const headers = { 'aep-version': '0.1', 'content-type': 'application/json' };
  const response = await fetch(`${url}/events`, { method: 'POST', headers, body: later[0]!.json });
  expect([response.status, await response.text()]).toEqual([
    503,
    expect.stringContaining(
      'Free some space, delete old Events with store-mb, or lower min-free-mb',
    ),
  ]);
  expect(await replay(url)).toHaveLength(3);
  expect((await fetch(`${url}/healthz`)).status).toBe(200);

  bavail = 3e8;
  await collector.reload();
  expect(await post(url, later)).toBe(202);
});

it('--store-days applies to a folder', async () => {
  await using dir = await tempDir();
  const first = await start({ data: dir.path, 'store-days': 7 });
  expect(first.describe()).toEqual([expect.stringContaining('keeping 7 days of Events in')]);
  await post(first.url, buildSession(3));
  await first.close();

  const later = Date.now() + 8 * DAY_MS;
  using _clock = vi.spyOn(Date, 'now').mockReturnValue(later);
  const { logger, until } = watchLogger();
  expect(await replay((await start({ data: dir.path, 'store-days': 7 }, { logger })).url)).toEqual(
    [],
  );
  await until(/deleted 3 old Events/);
});

it("a limit that doesn't fit on the store's disk is named at the start", async () => {
  await using dir = await tempDir();
  const statfs = (path: string) =>
    Promise.resolve({ bavail: path.endsWith('volume') ? 31e7 : 1e12, bsize: 1, blocks: 1e12 });
  replaceBuiltins(promises, { statfs });
  const { logger, until } = watchLogger();
  const settings = { data: dir.path, store: dir.file('volume'), 'store-mb': 200 };
  const { url } = await start(settings, { logger });
  await until(/room for about 93 MB.*Lower --store-mb/);
  expect(await (await fetch(`${url}/metrics`)).text()).toContain('aep_disk_free_bytes 310000000\n');
});

it.each([
  ['store-password-file', 'password', undefined],
  ['mine-copies', 3, undefined],
  ['mine-copies', 3, POSTGRES],
  ['store-mb', 512, POSTGRES],
  ['store-mb', 512, 'mine://a'],
  ['min-free-mb', 500, POSTGRES],
  ['buffer-bytes', 2 ** 20, POSTGRES],
])('%s = %j is an error with the store %s, even in a dry run', async (key, value, store) => {
  await using dir = await tempDir();
  const options = { data: dir.path, plugins: [mine], [key]: value, ...(store && { store }) };
  await expect(checkConfiguration({ ...COLLECTOR, sources: { options } })).rejects.toThrow(
    `${key} has no effect on a`,
  );
});
