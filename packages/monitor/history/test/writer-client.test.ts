import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import type { Worker } from 'node:worker_threads';

import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { resolveOptions } from '../src/options.js';
import { WriterClient } from '../src/writer-client.js';
import { at, testStore } from './support.js';

it('append rejects with unavailable when the writing thread dies, and continues with a new one', async () => {
  const started = once(process, 'worker') as Promise<[Worker]>;
  await using store = await testStore();
  const [thread] = await started;
  await store.history.append([at(0)]);
  void thread.terminate();
  await expect(store.history.append([at(1)])).rejects.toMatchObject({
    name: 'HistoryError',
    code: 'unavailable',
  });
  expect(await store.history.append([at(2)])).toEqual(['admitted']);
});

it('a call rejects with the reason why the thread cannot open the file', async () => {
  await using folder = await tempDir();
  const path = folder.file('h.db');
  await writeFile(path, 'not a database'.repeat(200));
  const writer = new WriterClient(resolveOptions({ path }));
  await expect(writer.call('offset')).rejects.toMatchObject({ code: 'corrupt' });
  await writer.close();
});
