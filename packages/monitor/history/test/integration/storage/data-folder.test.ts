import { copyFile, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';

import { startPlugins } from '@aepkit/endpoint/testing';
import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { openHistory } from '../../../src/index.js';
import { DATA_LAYOUT, historyFile } from '../../../src/storage/data-folder.js';
import { historyStore } from '../../../src/storage/index.js';
import { backupData, openData, rescueData, restoreData } from '../../../src/storage/maintenance.js';

/** Creates a history that's too old to upgrade, and whose monitor was killed. */
async function createOldHistory(path: string): Promise<void> {
  await using live = await tempDir();
  const file = historyFile(live.path);
  await (await openHistory({ path: file })).close();
  using db = new DatabaseSync(file);
  db.exec('PRAGMA user_version = 9');
  await copyFile(file, path);
  await copyFile(`${file}-wal`, `${path}-wal`);
}

it.for<[string, (data: string) => unknown]>([
  ['a monitor', (data) => startPlugins([], { store: historyStore, settings: { data } })],
  ['an offline command', openData],
  ['a backup', (data) => backupData(data, join(data, 'copy'))],
  ['a repair', rescueData],
  ['a restore', (data) => restoreData(join(data, 'other'), historyFile(data))],
])("%s leaves a history that's too old untouched, and says so", async ([, use]) => {
  await using dir = await tempDir();
  const path = historyFile(dir.path);
  await createOldHistory(path);
  const readBytes = () => Promise.all([readFile(path, 'hex'), readFile(`${path}-wal`, 'hex')]);
  const before = await readBytes();

  await expect(Promise.resolve(dir.path).then(use)).rejects.toThrow('too old to be upgraded');
  expect(await readBytes()).toEqual(before);
});

it('lets an uninstall delete all that is in the folder, including the state of any plugin', async () => {
  await using dir = await tempDir();
  await using endpoint = await startPlugins([], {
    store: historyStore,
    settings: { data: dir.path },
  });
  const schema = (value: unknown): value is number => value === 1;
  await (await endpoint.host.state.open({ name: 'foreign', schema, ifLost: '' })).save(1);
  const entries = await readdir(dir.path, { withFileTypes: true });
  expect(entries.filter((each) => !DATA_LAYOUT.owns(each.name, each.isDirectory()))).toEqual([]);
});
