// @vitest-environment happy-dom
import type { Changes, Session } from '@aepkit/model/api';
import { expect } from 'vitest';

import {
  applyUpdate,
  loadAll,
  openRequests,
  type SessionRequest,
  sessions,
  tick,
} from '../../src/data/live.js';
import { buildRequest, buildSession, NOW } from './support/builders.js';
import { type FakeMonitor, it, settle } from './support/fixtures.js';

type Request = Pick<SessionRequest, 'sessionId' | 'event'>;

const changes = (revision: number, more: Partial<Changes> = {}) =>
  ({ revision, now: NOW, sessions: [], deleted: [], ...more }) as Changes;
const waiting = () => openRequests.value.map(({ event }) => event);

/** Lets the monitor list these sessions. Returns its open requests, which a test can change. */
function serve(monitor: FakeMonitor, ...listed: Session[]): Request[] {
  const open: Request[] = [];
  monitor.respond('GET /api/agents', { agents: [] });
  monitor.respond('GET /api/sessions', changes(1, { sessions: listed }));
  monitor.respond('GET /api/requests', ({ state }: { state?: string }) => ({
    requests: state ? [] : [...open],
  }));
  return open;
}

it('a request that is asked while the sessions load is shown', async ({ monitor }) => {
  const open = serve(monitor);
  monitor.respond('GET /api/sessions', async () => {
    await settle();
    open.push({ sessionId: 1, event: 'asked' });
    return changes(1);
  });
  await loadAll();
  expect(waiting()).toEqual(['asked']);
});

it('a request comes and goes with the updates of its session', async ({ monitor }) => {
  const session = buildSession();
  const open = serve(monitor, session);
  await loadAll();
  open.push({ sessionId: session.sessionId, event: 'asked' });
  await applyUpdate(changes(2, { sessions: [{ ...session, openRequests: 1 }] }));
  expect(waiting()).toEqual(['asked']);

  open.pop();
  await applyUpdate(changes(3, { sessions: [session] }));
  expect(waiting()).toEqual([]);
});

it('the request of a deleted session goes with it', async ({ monitor }) => {
  const session = buildSession({ openRequests: 1 });
  const open = serve(monitor, session);
  open.push({ sessionId: session.sessionId, event: 'asked' });
  await loadAll();
  open.pop();
  await applyUpdate(changes(2, { deleted: [session.sessionId] }));
  expect([waiting(), sessions.value.size]).toEqual([[], 0]);
});

it('requests are listed oldest first, across pages', async ({ monitor }) => {
  serve(monitor);
  monitor.respond('GET /api/requests', ({ before }: { before?: number }) =>
    before === undefined
      ? { requests: [{ event: 'new' }], next: 7 }
      : { requests: [{ event: 'old' }] },
  );
  await loadAll();
  expect(waiting()).toEqual(['old', 'new']);
});

it('a slow response does not bring back a request that was settled since', async ({ monitor }) => {
  const slow = Promise.withResolvers<object>();
  monitor.respond('GET /api/requests', slow.promise);
  const session = buildSession({ openRequests: 1 });
  const first = applyUpdate(changes(2, { sessions: [session] }));
  serve(monitor);
  await applyUpdate(changes(3, { sessions: [{ ...session, openRequests: 0 }] }));
  slow.resolve({ requests: [{ event: 'asked' }] });
  await first;
  expect(waiting()).toEqual([]);
});

it('an update that arrives during a load is not undone by the older response', async ({
  monitor,
}) => {
  const session = buildSession();
  serve(monitor, session);
  const loading = loadAll();
  await applyUpdate(changes(2, { sessions: [{ ...session, state: 'your-turn' }] }));
  await loading;
  expect(sessions.value.get(session.sessionId)?.state).toBe('your-turn');
});

it('requests that fail to load are fetched again on the next tick', async ({ monitor }) => {
  serve(monitor);
  await loadAll();
  monitor.refuse('GET /api/requests', 'the history is busy');
  await applyUpdate(changes(2, { sessions: [buildSession({ openRequests: 1 })] }));
  serve(monitor).push({ sessionId: 1, event: 'asked' });
  tick();
  await settle();
  expect(waiting()).toEqual(['asked']);
});

it("the page notices without an update that a request's agent has left or returned", async ({
  monitor,
}) => {
  const open = serve(monitor);
  open.push(buildRequest());
  await loadAll();
  for (const disabledReason of ['The agent is gone.', undefined]) {
    open[0] = buildRequest({ disabledReason });
    await settle(3000);
    tick();
    await settle();
    expect(openRequests.value[0]?.disabledReason).toBe(disabledReason);
  }
});
