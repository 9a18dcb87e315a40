import { buildWire } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { createScopeFilter } from '../../src/client/scope-filter.js';

const sessions = vi.hoisted(() => [{ session: 's', folder: '/mine' }]);

vi.mock('@aepkit/api/client', () => ({ listSessions: async () => ({ sessions }) }));
vi.mock('../../src/client/history-client.js', () => ({ HistoryClient: vi.fn() }));
vi.mock('../../src/client/agent-scope.js', () => ({
  findSelection: () => ({ includes: ({ folder }: { folder: string }) => folder === '/mine' }),
}));

it("an agent doesn't see another project's session that reuses the name of its own", async () => {
  const filter = (await createScopeFilter({ sayOnce: vi.fn() } as never, 'http://127.0.0.1'))!;
  const own = buildWire({ session: 's', source: 'aep://host/mine' });
  expect(await filter(own)).toBe(own);

  sessions.push({ session: 's', folder: '/other' });
  expect(await filter(buildWire({ session: 's', source: 'aep://host/other' }))).toBeUndefined();
});
