import { globSync } from 'node:fs';
import { appendFile, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';

import { type HistoryReader, openHistory } from '@aepkit/history';
import { openMemoryHistory } from '@aepkit/history/memory';
import { createClient } from '@aepkit/model/api/client';
import { signInWith } from '@aepkit/testkit/browser-keys';
import { startPushService } from '@aepkit/testkit/phone';
import { needs } from '@aepkit/testkit/system';
import { expect, it, onTestFinished } from 'vitest';

import { toLine } from '../../src/events.ts';
import { createHome, findSession } from '../../src/home.ts';
import { send, withLog } from '../../src/log.ts';
import { readShown } from '../../src/shown.ts';
import {
  FOLLOWED_LOG,
  type FrozenMonitor,
  monitorLog,
  PHONE_ORIGIN,
  serveMonitor,
  writeTranscript,
} from '../../src/stores/monitor.ts';
import { checkLog, expectFrozenVersion, findFrozen, thawHome } from '../support.ts';

const HISTORY = 'data/history.sqlite';

it.each(findFrozen('monitor'))('opens the history of %s as a log', async (_, folder) => {
  needs('POSIX paths');
  const [home, frozen] = await thawHome<FrozenMonitor>(folder);
  await checkLog(monitorLog(home), frozen);
});

it.each(findFrozen('monitor'))('shows all that a monitor of %s had', async (_, folder) => {
  needs('POSIX paths');
  const [home, frozen] = await thawHome<FrozenMonitor>(folder);
  const audited = (await readFile(home.file('data/audit.jsonl'), 'utf8')).trim().split('\n');
  await writeTranscript(home, 'later');
  using pushService = await startPushService();
  await using monitor = await serveMonitor(home, pushService.origin);
  const { api, url } = monitor;

  // The import that was asked for goes on.
  const { sessionId } = await findSession(api, 'later');
  await api.call('POST /api/delete', { body: { sessionIds: [sessionId] } });
  await send({ url, token: monitor.ownerToken }, [frozen.deletedLine]);
  await expect.poll(() => readShown(monitor)).toEqual(frozen.shown);
  expect((await api.call('GET /api/audit')).entries.length).toBeGreaterThan(audited.length);

  const words = { marmalade: 'shop/1', quince: 'shop/1', damsons: 'opencode', cider: 'imported' };
  for (const [text, session] of Object.entries(words)) {
    await expect
      .poll(() => api.call('GET /api/search', { text }))
      .toMatchObject({ results: [{ session: { session } }] });
  }

  const signIn = signInWith(frozen.phone.id, frozen.phone.privateKey);
  const { token = '' } = (await signIn(url, { origin: PHONE_ORIGIN })).body;
  await createClient({ url, token }).call('PUT /api/push', { body: pushService.subscription });
  expect(pushService.pushes[0]?.sender).toBe(frozen.pushKey);

  await appendFile(home.file(FOLLOWED_LOG), `${toLine('more', 0, { agent: 'scribe' })}\n`);
  await findSession(api, 'more');
  // Both are found by a hash. If that changed, new entries would appear beside the frozen ones.
  expect(globSync(home.file('data/plugin-state/follow-*.json'))).toHaveLength(1);
  const colors = await readFile(home.file('data/plugin-state/history-project-colors.json'), 'utf8');
  expect(Object.values(JSON.parse(colors) as object)).toEqual([0, 1]);
  // State that can't be read would leave a notice.
  expect(await api.call('GET /api/notices')).toEqual({ notices: [] });
});

it.each(findFrozen('monitor'))(
  'finds in the history of %s what a new one finds',
  async (_, folder) => {
    needs('POSIX paths');
    const [home] = await thawHome<FrozenMonitor>(folder);
    const upgraded = await openHistory({ path: home.file(HISTORY) });
    onTestFinished(() => upgraded.close());
    await upgraded.caughtUp();
    const events = await Array.fromAsync(upgraded.events({}));
    const fresh = openMemoryHistory();
    await fresh.append(events);

    const find = async (history: HistoryReader, text: string) =>
      (await history.search({ text })).hits.map(({ stored, found }) => [stored.event.id, found]);
    const data = JSON.stringify(events.map(({ event }) => event.data));
    for (const word of new Set(data.match(/\p{L}{3,}/gu))) {
      expect(await find(upgraded, word), word).toEqual(await find(fresh, word));
    }
    expect(await find(upgraded, 'marmalade')).not.toEqual([]);
  },
);

it('has a frozen history of the version that it writes', async () => {
  await using home = await createHome();
  await withLog(monitorLog(home), () => Promise.resolve());
  // SQLite keeps `user_version` at this place in its header.
  const readVersion = (database: Buffer) => database.readUInt32BE(60);
  const frozen = findFrozen('monitor').map(async ([, folder]) =>
    readVersion(gunzipSync(await readFile(join(folder, 'home', `${HISTORY}.gz`)))),
  );
  const version = readVersion(await readFile(home.file(HISTORY)));
  expectFrozenVersion('monitor', version, await Promise.all(frozen));
});
