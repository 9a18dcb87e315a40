// The routes, the setting and the file, with the session state that real hook calls give.
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';

import { OWNER } from '@aepkit/access';
import { STEERING } from '@aepkit/adapters/kit';
import { adapter as opencode } from '@aepkit/adapters/opencode';
import { type Caller, fakeService, startPlugins } from '@aepkit/endpoint/testing';
import type { AepEvent, WireEvent } from '@aepkit/envelope';
import { HISTORY } from '@aepkit/history/storage';
import { buildActivity, QUIET_AFTER_MS } from '@aepkit/model/activity';
import type { ReplyState } from '@aepkit/model/api';
import { definePlugin } from '@aepkit/plugin';
import { readState } from '@aepkit/plugin/internal/state-files';
import { tempDir } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it, onTestFinished } from 'vitest';

import { apiPlugin } from '../../../../src/core/index.js';
import { repliesPlugin } from '../../../../src/live/replies/index.js';
import { SAVED_REPLIES } from '../../../../src/live/replies/saved-replies.js';
import { readSession } from '../../../../src/live/replies/sessions.js';
import { SESSIONS } from '../../../../src/live/session/sessions.js';
import { FIND_TERMINAL } from '../../../../src/live/terminal/index.js';
import { fakeLiveSessions, fakeSessions } from '../../../live/fakes.js';

const PATH = '/api/sessions/1/replies';
const NAME = { agent: 'opencode', session: 's' };
const REPLY = { id: 'reply-one', text: 'Ship it', turn: 1, after: null };

/** A session of OpenCode in its first turn. */
function createSession() {
  const clock = fakeClock();
  const adapter = opencode.create({ host: 'box', ceiling: 'full' });
  const events: AepEvent[] = [];
  const add = (...wires: readonly WireEvent[]) => events.push(...wires.map(({ event }) => event));
  const summary = { sessionId: 1, ...NAME, sender: OWNER };
  const hook = (name: string, members: object = {}) =>
    add(...adapter.handle({ session_id: 's', hook_event_name: name, turn_id: 't1', ...members }));
  hook('SessionStart');
  hook('UserPromptSubmit', { prompt: 'Build it' });

  const sessions = fakeSessions(() => [
    { ...summary, activity: buildActivity(events[0]?.source ?? '', 's', events) },
  ]);
  return {
    clock,
    summary,
    hook,
    history: { sessions },
    report: (type: string, members: object) => add(adapter.createEvent('s', { type, ...members })),
    readState: () => readSession({ sessions } as never, 1),
  };
}

async function start(settings: object = { replies: true }) {
  const session = createSession();
  const dir = await tempDir();
  const startMonitor = async () => {
    const live = fakeLiveSessions();
    live.set(NAME);
    live.plugins.listening.add('s');
    const hooks = definePlugin({
      name: 'hooks',
      provides: [SESSIONS],
      setup(host) {
        host.provide(SESSIONS, live);
        return { start: () => live.recover(), stop: () => live.close() };
      },
    });
    const endpoint = await startPlugins(
      [
        apiPlugin,
        fakeService(HISTORY, session.history),
        hooks,
        fakeService(FIND_TERMINAL, () => Promise.resolve(undefined)),
        repliesPlugin,
      ],
      { settings: { data: dir.path, ...settings } },
    );
    return { live, plugins: live.plugins, endpoint };
  };

  const stage = {
    ...session,
    ...(await startMonitor()),
    dir,
    read: async () => (await stage.endpoint.call<ReplyState>(`GET ${PATH}`)).body,
    send: (as?: Caller) => stage.endpoint.call(`POST ${PATH}`, { as, body: REPLY }),
    /** Ends the turn, and returns the reply once it has left the queue. */
    async endTurn() {
      session.hook('Stop');
      for (;;) {
        await session.clock.advance(250);
        const { latest } = await stage.read();
        if (latest?.state !== 'queued') return latest;
      }
    },
    async restart(meanwhile?: () => unknown) {
      await stage.endpoint.close();
      await meanwhile?.();
      Object.assign(stage, await startMonitor());
    },
  };
  onTestFinished(async () => {
    await stage.endpoint.close();
    await dir.remove();
  });
  return stage;
}

it('replies are off until the setting turns them on, and then it can turn them off', async () => {
  const { endpoint, send, endTurn, plugins } = await start({});
  expect(await send()).toMatchObject({ status: 409, body: { error: 'replies-off' } });
  await endpoint.configure({ replies: true });
  expect((await send()).status).toBe(200);
  await endpoint.configure({ replies: false });
  expect(await endTurn()).toMatchObject({ obstacle: { code: 'replies-off' } });
  expect(plugins.sent).toEqual([]);
});

it.for<Caller>(['owner', { scopes: ['control'] }])(
  'a reply of %j outlasts a restart, and reaches the agent after its turn',
  async (as) => {
    const stage = await start();
    expect((await stage.read()).channel).toEqual({ when: 'after-turn' });
    await stage.send(as);
    await stage.restart();
    expect(await stage.endTurn()).toMatchObject({ state: 'sending' });
    await stage.endpoint.close();
    expect(stage.plugins.sent).toMatchObject([{ type: 'prompt', text: 'Ship it' }]);
  },
);

it.for([
  ['is revoked', () => ''],
  ['loses the scope control', (line) => line.replace('control', 'observe')],
  ['is limited to its own sessions', (line) => `${line.trim()} only=own\n`],
] satisfies [string, (line: string) => string][])(
  'a queued reply is dropped if its token %s',
  async ([, change]) => {
    const { dir, endpoint, send, endTurn, plugins } = await start();
    await send({ scopes: ['control'] });
    await writeFile(dir.file('tokens'), change(await readFile(dir.file('tokens'), 'utf8')));
    await endpoint.reload();
    expect(await endTurn()).toMatchObject({ text: null, obstacle: { code: 'revoked' } });
    expect(plugins.sent).toEqual([]);
  },
);

it('a reply that is taken back returns its text, and is not sent after a restart', async () => {
  const stage = await start();
  await stage.send();
  const withdraw = (id: string) => stage.endpoint.call(`DELETE ${PATH}/${id}`);
  expect((await withdraw('reply-two')).body).toMatchObject({ error: 'changed' });
  expect((await withdraw(REPLY.id)).body).toEqual({ text: 'Ship it' });
  expect(await readFile(stage.dir.file('plugin-state/replies.json'), 'utf8')).not.toContain(
    'Ship it',
  );
  await stage.restart();
  expect([await stage.endTurn(), stage.plugins.sent]).toMatchObject([{ state: 'taken-back' }, []]);
});

it('the file has no text that the history would not store, and no session that has ended', async () => {
  const { dir, live, endpoint, send } = await start();
  live.set(NAME, { lowerPrompt: () => undefined });
  await send();
  const { value } = await readState(dir.path, SAVED_REPLIES);
  expect(value?.sessions).toMatchObject([{ id: REPLY.id, text: null }]);
  live.end(NAME);
  await endpoint.close();
  expect(existsSync(dir.file('plugin-state/replies.json'))).toBe(false);
});

it('a reply whose session was deleted leaves the file, and is never sent', async () => {
  const { dir, endpoint, send, endTurn, plugins } = await start();
  await send();
  await endpoint.host.state.forgetSessions(() => Promise.resolve(false));
  await endTurn();
  await endpoint.close();
  expect((await readState(dir.path, SAVED_REPLIES)).value?.sessions ?? []).toEqual([]);
  expect(plugins.sent).toEqual([]);
});

it('a reply that was never sent returns to its author after the agent has exited', async () => {
  const { live, hook, send, endTurn, read } = await start();
  await send();
  hook('SessionEnd');
  live.get(NAME)!.tracker = undefined;
  await endTurn();
  expect((await read()).latest).toMatchObject({ state: 'not-sent', text: 'Ship it' });
});

it("a session that isn't live takes no reply, and doesn't become live by being viewed", async () => {
  const { live, send, read } = await start();
  live.forget(NAME);
  expect(await read()).toMatchObject({ obstacle: { code: 'elsewhere' } });
  expect([(await send()).status, live.all()]).toEqual([409, []]);
});

it('a session that the history does not have is unknown', async () => {
  const { endpoint } = await start();
  expect((await endpoint.call('GET /api/sessions/2/replies')).status).toBe(404);
});

type Session = ReturnType<typeof createSession>;
const CANCELLING = { subject: STEERING, data: { phase: 'cancelling' } };
const WORKING = { isWorking: true, isInterrupted: false, wasStopped: false, obstacle: undefined };

it.for<[string, (session: Session) => unknown, object]>([
  ['works', () => undefined, WORKING],
  ['is quiet in a long call', ({ clock }) => clock.advance(QUIET_AFTER_MS), WORKING],
  ['has finished', ({ hook }) => hook('Stop'), { ...WORKING, isWorking: false }],
  ['has ended', ({ hook }) => hook('SessionEnd'), { obstacle: 'ended' }],
  ['asks in its turn', ({ hook }) => hook('PermissionRequest', { tool_name: 'bash' }), WORKING],
  [
    'asks between turns',
    ({ hook, report }) => {
      hook('Stop');
      report('attention.requested', { data: { kind: 'permission' } });
    },
    { obstacle: 'asks-you' },
  ],
  ['has another sender', ({ summary }) => (summary.sender = 'laptop'), { obstacle: 'elsewhere' }],
  ['has no adapter', ({ summary }) => (summary.agent = 'other'), { obstacle: 'unsupported' }],
  ['is asked to stop', ({ report }) => report('progress.status', CANCELLING), { wasStopped: true }],
  [
    'is paused',
    ({ report }) => report('progress.status', { ...CANCELLING, data: { phase: 'paused' } }),
    { wasStopped: false },
  ],
  [
    'was stopped in an earlier turn',
    ({ report, hook }) => {
      report('progress.status', CANCELLING);
      hook('Stop');
      hook('UserPromptSubmit', { turn_id: 't2', prompt: 'More' });
    },
    { ...WORKING, turn: 2 },
  ],
  [
    'was interrupted',
    ({ report }) => report('run.cancelled', { data: {} }),
    { isInterrupted: true },
  ],
])('the state of a session that %s', async ([, change, state]) => {
  const session = createSession();
  await change(session);
  expect(await session.readState()).toMatchObject(state);
});
