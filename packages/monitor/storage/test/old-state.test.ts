import { mkdir, readdir, writeFile } from 'node:fs/promises';

import { startPlugins } from '@aepkit/endpoint/testing';
import { openHistory } from '@aepkit/history';
import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { DATA_LAYOUT } from '../src/data-folder.js';
import { historyStore } from '../src/index.js';

const ID = '01J9ZQ4V6T8X3M5N7P9R1S3T5V';
const start = (data: string) => startPlugins([], { store: historyStore, settings: { data } });

it('takes over the id and the state files of an earlier version', async () => {
  await using dir = await tempDir();
  await (await openHistory({ path: dir.file('history.sqlite') })).close();
  await mkdir(dir.file('follow'));
  await writeFile(dir.file('endpoint-id'), `${ID}\n`);
  for (const name of ['browser-keys', 'replies', 'follow/0123456789abcdef']) {
    await writeFile(dir.file(`${name}.json`), '[]');
  }

  await using endpoint = await start(dir.path);
  expect(endpoint.id).toBe(ID);
  expect(endpoint.host.notices.list()).toEqual([]);
  expect((await readdir(dir.file('plugin-state'))).sort()).toEqual([
    'browser-keys.json',
    'endpoint-id.json',
    'follow-0123456789abcdef.json',
  ]);
  expect((await readdir(dir.path)).filter((name) => /json|follow|-id/.test(name))).toEqual([]);
});

it("leaves a file of the user's alone that merely has such a name", async () => {
  await using dir = await tempDir();
  await writeFile(dir.file('mcp.json'), '{}');
  await (await start(dir.path)).close();
  await (await start(dir.path)).close();
  expect(await readdir(dir.path)).toContain('mcp.json');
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
