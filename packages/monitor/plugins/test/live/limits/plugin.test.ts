import { OWNER } from '@aepkit/access';
import { ANONYMOUS } from '@aepkit/access/internal/principal';
import { type Caller, fakeService, startPlugins } from '@aepkit/endpoint/testing';
import type { History } from '@aepkit/history';
import { HISTORY } from '@aepkit/history/storage';
import { emptyActivity } from '@aepkit/model/activity';
import type { Limits } from '@aepkit/model/api';
import { definePlugin } from '@aepkit/plugin';
import { writeState } from '@aepkit/plugin/internal/state-files';
import { tempDir } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it, onTestFinished, vi } from 'vitest';

import { apiPlugin, NOTIFY } from '../../../src/core/index.js';
import { limitsPlugin } from '../../../src/live/limits/index.js';
import { SAVED_GAUGES } from '../../../src/live/limits/saved-gauges.js';
import { HOOK_SOCKET, LIVE_SESSIONS } from '../../../src/live/session/services.js';
import { fakeLiveSessions, fakeSessions, type FakeSummary } from '../fakes.js';

const NAME = { agent: 'claude-code', session: 's' };
const EMPTY = { agents: [], sessions: [] };

/** Serves the routes of the hook socket on the port. */
const socketPlugin = definePlugin({
  name: 'socket',
  provides: [HOOK_SOCKET],
  setup(host) {
    host.provide(HOOK_SOCKET, (path, handle) => host.route(path, ['POST'], 'emit', handle));
  },
});

function createFigures(session: string, percent: number) {
  const nowS = Date.now() / 1000;
  return {
    session_id: session,
    context_window: { used_percentage: 62 },
    rate_limits: { five_hour: { used_percentage: percent, resets_at: nowS + 9000 } },
  };
}

async function start(asking: () => readonly FakeSummary[] = () => []) {
  fakeClock();
  const dir = await tempDir();
  const live = fakeLiveSessions();
  const notify = vi.fn();
  const history = { sessions: fakeSessions(asking), rows: asking } as unknown as History;
  const startEndpoint = () =>
    startPlugins(
      [
        apiPlugin,
        socketPlugin,
        fakeService(HISTORY, history),
        fakeService(LIVE_SESSIONS, live),
        fakeService(NOTIFY, notify),
        limitsPlugin,
      ],
      { settings: { data: dir.path } },
    );
  live.set(NAME);
  let endpoint = await startEndpoint();
  onTestFinished(async () => {
    await endpoint.close();
    await dir.remove();
  });
  return {
    dir,
    live,
    notify,
    report: (body: unknown, query = '') =>
      endpoint.call(`POST /status-line/claude-code${query}`, { body }),
    read: async (as?: Caller) => (await endpoint.call<Limits>('GET /api/limits', { as })).body,
    async restart(meanwhile?: () => unknown) {
      await endpoint.close();
      await meanwhile?.();
      endpoint = await startEndpoint();
    },
  };
}

it('the status line reports limits and context, which notify and outlast a restart', async () => {
  const { report, read, notify, restart } = await start();
  await report(createFigures('s', 81));
  await restart();
  await report(createFigures('s', 82));
  expect(notify.mock.calls).toMatchObject([[{ reason: 'limit', agent: 'claude-code' }]]);
  await restart();
  expect(await read()).toMatchObject({
    agents: [{ title: 'Claude Code', limits: [{ windowMs: 18_000_000, usedPercent: 82 }] }],
    sessions: [{ session: 's', contextPercent: 62 }],
  });
  expect(await read({ scopes: ['observe'], ownSessions: true })).toMatchObject(EMPTY);
});

it('a session that has ended stays out of the file', async () => {
  const { report, read, live, restart } = await start();
  await report(createFigures('s', 10));
  live.end(NAME);
  await restart();
  expect(await read()).toMatchObject({ agents: [{}], sessions: [] });
});

it('broken input, unknown sessions and the capture level none leave no figure', async () => {
  const { report, read, live } = await start();
  live.set(NAME, { allowsNumbers: false });
  const inputs = ['', '{', createFigures('unknown', 99), createFigures('s', 99)];
  const statuses = await Promise.all(inputs.map(async (input) => (await report(input)).status));
  expect(statuses).toEqual([400, 400, 200, 200]);
  expect((await report('x'.repeat(100_000))).status).toBe(413);
  expect(await read()).toMatchObject(EMPTY);
});

it('a damaged file of limits counts as empty', async () => {
  const { dir, read, restart } = await start();
  await restart(() => writeState(dir.path, SAVED_GAUGES, { agents: [{ agent: 'a' }] } as never));
  expect(await read()).toMatchObject(EMPTY);
});

it('the status line counts the other agents that ask you, but not those of strangers', async () => {
  const asking: FakeSummary[] = [];
  const { report } = await start(() => asking);
  const ask = (session: string, sender = OWNER, endedAt: number | null = null) => {
    const request = { outcome: 'open', askedAt: Date.now(), expiresAt: null } as const;
    const activity = { ...emptyActivity('', session), openRequests: [request], endedAt };
    asking.push({ sessionId: asking.length + 1, agent: 'claude-code', session, sender, activity });
  };
  const readLine = async (query?: string) => (await report({ session_id: 's' }, query)).body;

  ask('s');
  ask('forged', ANONYMOUS);
  ask('ended', OWNER, 1);
  expect(await readLine()).toBe('');
  ask('a');
  expect(await readLine()).toBe('1 other agent needs you');
  ask('b');
  expect(await readLine('?dated')).toMatch(/^2 other agents need you \(\d\d:\d\d\)$/);
});
