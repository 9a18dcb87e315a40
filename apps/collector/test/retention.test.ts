import { proveOwner } from '@aepkit/access/owner-token';
import { definePlugin } from '@aepkit/plugin';
import { askData } from '@aepkit/plugin-core';
import { ownerTokenFile } from '@aepkit/storage/data-folder';
import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { startCollector } from '../src/index.js';
import { ndjson, post, postLongAgo } from './support.js';

it('collector deletes sessions that are older than the settings allow, but no pinned ones', async () => {
  await using dir = await tempDir();
  const collector = await startCollector({ port: 0, data: dir.path, 'keep-days': 30 });
  const { token = '' } = (await proveOwner(ownerTokenFile(dir.path))) ?? {};
  const send = async (path: string, method: string, body: object = {}): Promise<unknown> => {
    const response = await fetch(`${collector.url}/api/${path}`, {
      method,
      headers: { authorization: `Bearer ${token}` },
      ...(method === 'GET' ? {} : { body: JSON.stringify(body) }),
    });
    return await response.json();
  };
  const start = (session: string) => buildWire({ session, time: '2999-01-01T00:00:00Z' });
  await postLongAgo(collector.url, [start('pinned'), start('old')]);
  await post(collector.url, ndjson([start('new')]));
  await send('sessions/1/marks', 'PUT', { pinned: true });
  expect(await send('prune', 'POST')).toEqual({ sessions: 1, events: 1 });
  await expect
    .poll(() => send('sessions', 'GET'))
    .toMatchObject({ sessions: [{ session: 'new' }, { session: 'pinned' }] });
  await collector.close();
});

it('a start that fails deletes no sessions', async () => {
  await using dir = await tempDir();
  const data = dir.file('data');
  const first = await startCollector({ port: 0, data });
  await postLongAgo(first.url, [buildWire()]);
  await first.close();
  const other = await startCollector({ port: 0, data: dir.file('other') });
  const failing = definePlugin({
    name: 'failing',
    setup: () => ({
      // A request takes long enough for a deletion that has already begun.
      async start(url) {
        await fetch(`${url}/healthz`);
        throw new Error('no');
      },
    }),
  });

  const settings = { data, 'keep-days': 1 };
  await expect(startCollector({ ...settings, port: other.port })).rejects.toMatchObject({
    code: 'address-unusable',
  });
  await expect(startCollector({ ...settings, port: 0, plugins: [failing] })).rejects.toMatchObject({
    code: 'plugin-failed',
  });
  await other.close();
  expect(await (await askData(data, '/api/sessions')).json()).toMatchObject({ sessions: [{}] });
});
