import { tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { fakeApi } from '../fake-api.js';
import { aepIn } from '../support.js';

it('deleting by a filter waits until an upgrade has listed every session', async () => {
  await using home = await tempDir();
  const sessions = [1, 2].map((sessionId) => ({ sessionId, agent: 'a', startedAt: 0, lastAt: 0 }));
  const incomplete = [1, 1].map((rebuilding) => ({ sessions: sessions.slice(1), rebuilding }));
  await using api = await fakeApi({
    'GET /api/sessions': () => incomplete.shift() ?? { sessions },
    'POST /api/delete': () => ({ sessions: 2, events: 2 }),
  });

  const args = ['history', 'delete', '--agent', 'a', '--yes', '--url', api.url];
  const { stderr } = await aepIn(home.path).run(args);
  expect(stderr).toContain('Waiting');
  expect(api.writes).toEqual([{ route: 'POST /api/delete', body: { sessionIds: [1, 2] } }]);
});

it('--before refuses a time of day that is still to come, but not one that has passed', async () => {
  await using home = await tempDir();
  const clock = vi.spyOn(Date, 'now').mockReturnValue(new Date(2027, 0, 8, 9).getTime());
  onTestFinished(() => clock.mockRestore());
  await using api = await fakeApi({ 'GET /api/sessions': () => ({ sessions: [] }) });
  const run = (time: string) =>
    aepIn(home.path).run(['history', 'delete', '--before', time, '--url', api.url]);
  expect((await run('23:00')).stderr).toContain('"yesterday 23:00"');
  expect((await run('08:00')).code).toBe(0);
});

it.each([
  ['cust-7/', ['cust-7/a', 'cust-70/a', 'cust-7'], [1, 3]],
  ['cust-7', ['cust-70/a'], undefined],
  ['cust-7/a', ['cust-7/a1b2'], [1]],
])('%s among %j deletes %j', async (name, ids, sessionIds) => {
  await using home = await tempDir();
  const sessions = ids.map((session, index) => ({ sessionId: index + 1, session, name: '' }));
  await using api = await fakeApi({
    'GET /api/sessions': () => ({ sessions }),
    'POST /api/delete': () => ({ sessions: 1, events: 1 }),
  });
  await aepIn(home.path).run(['history', 'delete', name, '--yes', '--url', api.url]);
  expect(api.writes[0]?.body).toEqual(sessionIds && { sessionIds });
});
