import type { SessionSummary } from '@aepkit/history';
import { expect, it, vi } from 'vitest';

import { sessionsWith } from '../../src/history/find-routes.js';
import { formatCursor, parseCursor } from '../../src/history/parameters.js';

it('the search in a long session continues on the next page', async () => {
  const search = vi.fn(() => Promise.resolve({ hits: [], looked: 1, next: 77 }));
  const sessions = [{ sessionId: 3, firstTime: 1, lastTime: 2 } as SessionSummary];
  const { next } = await sessionsWith({ search }, sessions, { cursor: undefined });
  await sessionsWith({ search }, sessions, { cursor: parseCursor(formatCursor(next!)) });
  expect(search).toHaveBeenLastCalledWith(expect.objectContaining({ sessionId: 3, before: 77 }));
});
