import type { WireEvent } from '@aepkit/envelope';
import { definePlugin } from '@aepkit/plugin';
import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { askData, retentionPlugin } from '../../src/index.js';
import { ndjson, post, startHistory } from '../support.js';

const startRetention = (settings: Record<string, unknown>) =>
  startHistory(settings, [retentionPlugin]);

/** Posts Events so that they arrive in the year 2020. */
async function postLongAgo(url: string, events: readonly WireEvent[]): Promise<void> {
  vi.setSystemTime('2020-01-01');
  await post(url, ndjson(events)).finally(() => vi.useRealTimers());
}

it('deletes sessions that are older than the settings allow, but no pinned ones', async () => {
  await using collector = await startRetention({ 'keep-days': 30 });
  const send = async (route: string, body?: object) => (await collector.call(route, { body })).body;
  const start = (session: string) => buildWire({ session, time: '2999-01-01T00:00:00Z' });
  await postLongAgo(collector.url, [start('pinned'), start('old')]);
  await post(collector.url, ndjson([start('new')]));
  await send('PUT /api/sessions/1/marks', { pinned: true });
  expect(await send('POST /api/prune', {})).toEqual({ sessions: 1, events: 1 });
  await expect
    .poll(() => send('GET /api/sessions'))
    .toMatchObject({ sessions: [{ session: 'new' }, { session: 'pinned' }] });
});

it('a new limit needs no restart, and deletes nothing before it is applied', async () => {
  await using collector = await startRetention({});
  await postLongAgo(collector.url, [buildWire({ session: 'old' })]);
  await collector.configure({ 'keep-days': 1 });
  expect((await collector.call('GET /api/storage')).body).toMatchObject({ sessions: 1 });
  expect((await collector.call('POST /api/prune')).body).toMatchObject({ sessions: 1 });
});

it('a start that fails deletes no sessions', async () => {
  await using dir = await tempDir();
  const data = dir.file('data');
  const first = await startRetention({ data });
  await postLongAgo(first.url, [buildWire()]);
  await first.close();
  const other = await startRetention({ data: dir.file('other') });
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
  await expect(startRetention({ ...settings, port: other.port })).rejects.toMatchObject({
    code: 'address-unusable',
  });
  await expect(startHistory(settings, [retentionPlugin, failing])).rejects.toMatchObject({
    code: 'plugin-failed',
  });
  await other.close();
  expect(await (await askData(data, '/api/sessions')).json()).toMatchObject({ sessions: [{}] });
});
