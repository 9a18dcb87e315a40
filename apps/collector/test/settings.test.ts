import { promises } from 'node:fs';

import { integer } from '@aepkit/config';
import { checkConfiguration } from '@aepkit/endpoint';
import { memoryLog } from '@aepkit/hub';
import { chooseLimit, DEFAULT_RETENTION_MS } from '@aepkit/hub/durable';
import { definePlugin, type LogOptions } from '@aepkit/plugin';
import { buildSession, tempDir, watchLogger } from '@aepkit/testkit';
import { replaceBuiltins } from '@aepkit/testkit/system';
import { expect, it, vi } from 'vitest';

import { COLLECTOR } from '../src/collector.js';
import { describeError } from '../src/settings.js';
import { post, replay, start } from './support.js';

const DAY_MS = 86_400_000;
const POSTGRES = 'postgres://aepkit@127.0.0.1/aepkit';

/** A store that has always kept 30 days. */
const mine = definePlugin({
  name: 'mine',
  settings: { 'mine-copies': integer({ default: 1, help: 'How many copies to keep.' }) },
  store: {
    schemes: ['mine'],
    open({ retentionMs: given, onWarning }: LogOptions) {
      const recorded = 30 * DAY_MS;
      chooseLimit('retentionMs', { given, fallback: DEFAULT_RETENTION_MS, recorded, onWarning });
      return memoryLog();
    },
  },
});

it('a forgotten --store-mb stops the start, and names the value that keeps the Events', async () => {
  await using dir = await tempDir();
  const first = await start({ data: dir.path, 'store-mb': 20_000 });
  await post(first.url, buildSession(3));
  await first.close();
  await expect(start({ data: dir.path })).rejects.toThrow(
    /had a limit of 20000 MB, and the default of 512 MB would delete.*start with --store-mb 20000/,
  );

  await (await start({ data: dir.path, 'store-mb': 512 })).close();
  expect(await replay((await start({ data: dir.path })).url)).toHaveLength(3);
});

it('a forgotten --store-days does too, and a lower one is announced', async () => {
  await using dir = await tempDir();
  const settings = { data: dir.path, store: 'mine://a', plugins: [mine] };
  await expect(start(settings)).rejects.toThrow('start with --store-days 30.');
  const { logger, until } = watchLogger();
  await start({ ...settings, 'store-days': 7 }, { logger });
  await until(/deleting Events beyond 7 days. The log had a limit of 30 days/);
});

it("a forgotten limit that the log didn't record is named without a value", () => {
  const details = { code: 'limit-unset', option: 'maxBytes', problem: 'Events would be deleted' };
  expect(describeError(Object.assign(new Error(), details))).toContain(
    'To keep them, set --store-mb to its previous value.',
  );
});

it('--store-days applies to a folder', async () => {
  await using dir = await tempDir();
  const first = await start({ data: dir.path, 'store-days': 7 });
  expect(first.describe()).toEqual([expect.stringMatching(/512 MB .*, for 7 days$/)]);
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
    Promise.resolve({ bavail: path.endsWith('volume') ? 1e8 : 1e12, bsize: 1, blocks: 1e12 });
  replaceBuiltins(promises, { statfs });
  const { logger, until } = watchLogger();
  const { url } = await start({ data: dir.path, store: dir.file('volume') }, { logger });
  await until(/room for about 93 MB.*Lower --store-mb/);
  expect(await (await fetch(`${url}/metrics`)).text()).toContain('aep_disk_free_bytes 100000000\n');
});

it.each([
  ['store-password-file', 'password', undefined],
  ['mine-copies', 3, undefined],
  ['mine-copies', 3, POSTGRES],
  ['store-mb', 512, POSTGRES],
  ['store-mb', 512, 'mine://a'],
  ['synchronous', 'full', POSTGRES],
  ['buffer-bytes', 2 ** 20, POSTGRES],
])('%s = %j is an error with the store %s, even in a dry run', async (key, value, store) => {
  await using dir = await tempDir();
  const options = { data: dir.path, plugins: [mine], [key]: value, ...(store && { store }) };
  await expect(checkConfiguration({ ...COLLECTOR, sources: { options } })).rejects.toThrow(
    `${key} has no effect on a`,
  );
});
