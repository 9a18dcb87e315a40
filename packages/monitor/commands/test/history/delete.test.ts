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

  const args = ['history', 'delete', '--since', '1970-01-01T00:00:00Z', '--yes', '--url', api.url];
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
  ['6m', 2],
  ['6mo', 2],
  ['6m ago', 2],
  ['360s', 0],
  ['180d', 0],
])('--before %s exits with %i, since an m could mean months', async (age, code) => {
  await using home = await tempDir();
  await using api = await fakeApi({ 'GET /api/sessions': () => ({ sessions: [] }) });
  const args = ['history', 'delete', '--before', age, '--yes', '--url', api.url];
  expect(await aepIn(home.path).run(args)).toMatchObject({ code });
});
