import { buildWire } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { ignoredPlugin } from '../../../src/core/index.js';
import { ndjson, post, startHistory } from '../support.js';

it('resent Events are listed as not accepted only if their session was deleted', async () => {
  await using monitor = await startHistory({}, [ignoredPlugin]);
  const events = [0, 1, 2].map((seq) => buildWire({ id: `e${seq}`, session: 's1', seq }));
  const listIgnored = async () =>
    (await monitor.call<{ ignored: unknown[] }>('GET /api/ignored')).body.ignored;
  await post(monitor.url, ndjson(events));
  await post(monitor.url, ndjson(events));
  const deletion = await monitor.call('POST /api/delete', { body: { sessionIds: [1] } });
  expect([deletion.body, await listIgnored()]).toMatchObject([{ sessions: 1 }, []]);

  await post(monitor.url, ndjson(events));
  await vi.waitFor(async () => {
    expect(await listIgnored()).toMatchObject([
      { count: 3, reason: expect.stringContaining('deleted') as string },
    ]);
  });
});
