import { TICKET_TYPE } from '@aepkit/agents/hook-client/protocol';
import { Hono } from 'hono';
import { expect, it, vi } from 'vitest';

import { respondAfterWait, WAIT_HEADER } from '../../../src/live/hooks/waits.js';
import { HOOKS } from '../../../src/live/ingest/hook-principal.js';
import { createSessions } from '../fakes.js';

const TICKET = 'claude-code/PreToolUse/s1';

it.each([
  ['60000', 60_000],
  ['86400000', 1_800_000],
  ['Infinity', 1_800_000],
  ['-1', 0],
  ['soon', 0],
])('a hook that offers to wait for %s ms waits %d ms at a pause point', async (offer, waitMs) => {
  const arrive = vi.fn(() => Promise.resolve({ verdict: 'go' } as const));
  const sessions = createSessions();
  const session = sessions.open({ agent: 'claude-code', session: 's1' });
  session.pausePoints = { isArmed: () => true, arrive };
  const app = new Hono().post('/', (c) =>
    respondAfterWait({ c, principal: HOOKS, agent: 'claude-code', type: TICKET_TYPE }, sessions),
  );

  const headers = { 'content-length': String(TICKET.length), [WAIT_HEADER]: offer };
  await app.request('/', { method: 'POST', body: TICKET, headers }, {});
  expect(arrive).toHaveBeenCalledExactlyOnceWith(expect.objectContaining({ waitMs }));
});
