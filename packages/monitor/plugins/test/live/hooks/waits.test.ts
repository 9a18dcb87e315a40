import { STOPPING, TICKET_TYPE } from '@aepkit/agents/hook-client/protocol';
import { Hono } from 'hono';
import { expect, it, vi } from 'vitest';

import { respondAfterWait, WAIT_HEADER } from '../../../src/live/hooks/waits.js';
import { HOOKS } from '../../../src/live/ingest/hook-principal.js';
import type { Sessions } from '../../../src/live/session/sessions.js';
import { createSessions } from '../fakes.js';

const TICKET = 'claude-code/PreToolUse/s1';
const NAME = { agent: 'claude-code', session: 's1' };

async function wait(sessions: Sessions, offer = '60000'): Promise<unknown> {
  const app = new Hono().post('/', (c) =>
    respondAfterWait({ c, principal: HOOKS, agent: 'claude-code', type: TICKET_TYPE }, sessions),
  );
  const headers = { 'content-length': String(TICKET.length), [WAIT_HEADER]: offer };
  return (await app.request('/', { method: 'POST', body: TICKET, headers }, {})).json();
}

it.each([
  ['60000', 60_000],
  ['86400000', 1_800_000],
  ['Infinity', 1_800_000],
  ['-1', 0],
  ['soon', 0],
])('a hook that offers to wait for %s ms waits %d ms at a pause point', async (offer, waitMs) => {
  const arrive = vi.fn(() => Promise.resolve({ verdict: 'go' } as const));
  const sessions = createSessions();
  sessions.open(NAME).pausePoints = { isArmed: () => true, arrive };
  await wait(sessions, offer);
  expect(arrive).toHaveBeenCalledExactlyOnceWith(expect.objectContaining({ waitMs }));
});

it('a hook that reconnects early waits for its session to recover', async () => {
  const sessions = createSessions();
  const arrive = () => Promise.resolve({ verdict: 'stop' } as const);
  sessions.addPart({
    create: (session) => ({
      recover: () => void (session.pausePoints = { isArmed: () => true, arrive }),
    }),
  });
  sessions.open(NAME);
  expect(await wait(sessions)).toEqual({ verdict: 'stop' });
});

it('a monitor that is stopping gives no verdict', async () => {
  const sessions = createSessions();
  expect(await wait(sessions)).toEqual({ verdict: 'go' });
  await sessions.close();
  expect(await wait(sessions)).toEqual({ held: STOPPING });
});
