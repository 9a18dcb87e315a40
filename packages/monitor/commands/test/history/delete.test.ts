import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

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
