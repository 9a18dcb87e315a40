import { rm, writeFile } from 'node:fs/promises';

import type { PluginValues } from '@aepkit/plugin';
import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { noticesPlugin } from '../../../../src/core/index.js';
import { startHistory } from '../../../core/support.js';

const start = (data: string) => startHistory({ data }, [noticesPlugin]);
const doctor = (data: string) =>
  Array.fromAsync(
    noticesPlugin.doctor?.({ data } as PluginValues<never>, { monitor: undefined }) ?? [],
  );

it.each<[string, (file: string) => Promise<void>]>([
  ['empty', (file) => writeFile(file, '')],
  ['missing', (file) => rm(file)],
])('tells the owner, and nobody else, that the history was %s', async (_, lose) => {
  await using dir = await tempDir();
  await (await start(dir.path)).close();
  await (await start(dir.path)).close();
  expect(await doctor(dir.path)).toEqual([]);

  await lose(dir.file('history.sqlite'));
  await (await start(dir.path)).close();
  expect(await doctor(dir.path)).toMatchObject([
    { level: 'warning', remedy: expect.stringContaining('aep history restore') as string },
  ]);

  await using monitor = await start(dir.path);
  for (const as of ['anonymous', 'owner-file'] as const) {
    expect((await monitor.call('GET /api/notices', { as })).body).toEqual({ notices: [] });
    expect((await monitor.call('DELETE /api/notices/history-lost', { as })).status).not.toBe(200);
  }
  const { body } = await monitor.call('GET /api/notices');
  expect(body).toMatchObject({ notices: [{ id: 'history-lost' }] });
  await monitor.call('DELETE /api/notices/history-lost');
  expect(await doctor(dir.path)).toEqual([]);
});
