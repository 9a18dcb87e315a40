// @vitest-environment happy-dom
import type { Launch, LaunchObstacle, LaunchOptions, Session } from '@aepkit/api';
import { ApiError } from '@aepkit/api/client';
import { screen } from '@testing-library/dom';
import { Fragment, h } from 'preact';
import { afterEach, expect } from 'vitest';

import { launchDialog, launchOptions, loadLaunchOptions } from '../../src/data/launch.js';
import { limits } from '../../src/data/limits.js';
import { agents } from '../../src/data/live.js';
import { Launcher, NewSessionButton, RowLaunchButton } from '../../src/launch/entry.js';
import { launches, pollLaunch } from '../../src/launch/launches.js';
import { HandoffBanner } from '../../src/launch/session-actions.js';
import { currentUrl, navigate } from '../../src/lib/route.js';
import { buildAgent, buildSession, NOW } from './support/builders.js';
import {
  alertText,
  click,
  enabledButtons,
  type FakeCollector,
  isPaired,
  it,
  pageText,
  settle,
  show,
  type,
} from './support/fixtures.js';

const TITLES = { 'claude-code': 'Claude Code', codex: 'Codex', opencode: 'OpenCode' };
const OPTIONS: LaunchOptions = {
  obstacle: null,
  agents: Object.entries(TITLES).map(([agent, title]) => ({ agent, title, obstacle: null })),
  worktrees: [{ id: 'w1', project: '/code/shop', path: '/code/shop', branch: 'main' }],
  interrupted: [],
};
const SESSION_LAUNCH = { resumeObstacle: null, canEnd: false, worktree: 'w1' };
const LIMITED = { state: 'failed', outcome: 'limited' } as const;
const CRASHED = { state: 'ended', outcome: 'crashed' } as const;
const POLL_MS = 500;

const blocked = (code: LaunchObstacle['code']) => ({ code, message: `because of ${code}` });

afterEach(() => {
  launchDialog.value = undefined;
  launchOptions.value = undefined;
  launches.value = new Map();
  limits.value = undefined;
  navigate('/');
});

function View({ session }: { session?: Session }) {
  const button = session
    ? h(RowLaunchButton, { session })
    : h(NewSessionButton, { isInHeader: false });
  return h(Fragment, {}, h(Launcher, {}), button);
}

/** Returns a function that moves every launch on to another state. */
async function prepare(collector: FakeCollector, options: Partial<LaunchOptions> = {}) {
  let state: Partial<Launch> = {};
  const view = (id: string) => ({
    ...{ id, agent: 'codex', folder: '/code/shop', state: 'starting' },
    ...{ sessionId: null, message: null, attachCommand: null },
  });
  const accept = ({ body }: { body: { id: string } }) => view(body.id);
  agents.value = new Map(
    Object.entries(TITLES).map(([agent, title]) => [agent, buildAgent({ agent, title })]),
  );
  report({ 'claude-code': 100, codex: 22 });
  collector.respond('GET /api/launch-options', () => ({ ...OPTIONS, ...options }));
  collector.respond('GET /api/sessions/{sessionId}/launch', SESSION_LAUNCH);
  collector.respond('GET /api/sessions/{sessionId}/handoff', ({ agent }: { agent: string }) => ({
    text: `Over to ${agent}`,
    hasConversation: true,
  }));
  collector.respond('POST /api/launches', accept);
  collector.respond('POST /api/sessions/{sessionId}/launch', accept);
  collector.respond('GET /api/launches/{id}', ({ id }: Launch) => ({ ...view(id), ...state }));
  await loadLaunchOptions();
  return (next: Partial<Launch>): Promise<void> => {
    state = next;
    return settle(POLL_MS);
  };
}

function report(percents: Readonly<Record<string, number>>): void {
  const all = Object.entries(percents).map(([agent, usedPercent]) => ({
    ...{ agent, title: agent, updatedAt: NOW },
    limits: [{ windowMs: 18_000_000, usedPercent, resetsAt: NOW + 3_600_000 }],
  }));
  limits.value = { now: NOW, agents: all, sessions: [] };
}

function listBodies({ writes }: FakeCollector): Record<string, unknown>[] {
  return writes.map(([, input]) => (input as { body: Record<string, unknown> }).body);
}

async function startNew(): Promise<void> {
  await show(View, {});
  await click('New session');
  await type('Prompt', 'Fix the tax');
  await click('Start Codex');
}

it('New session starts one agent, and opens its session once it runs', async ({ collector }) => {
  const advance = await prepare(collector);
  await startNew();
  await click('Starting…');
  expect(listBodies(collector)).toEqual([
    { id: expect.any(String), agent: 'codex', worktree: 'w1', prompt: 'Fix the tax' },
  ]);
  await advance({ state: 'started', sessionId: 7 });
  expect([currentUrl.value.pathname, screen.queryByRole('dialog')]).toEqual(['/s/7', null]);
});

it('a project that is only known after the dialog has opened can be used', async ({
  collector,
}) => {
  await prepare(collector);
  launchOptions.value = { ...OPTIONS, worktrees: [] };
  await startNew();
  expect(listBodies(collector)).toMatchObject([{ worktree: 'w1' }]);
});

it('a retry has the same id after a lost response, and a new one after a failure', async ({
  collector,
}) => {
  await prepare(collector);
  collector.respond('POST /api/launches', () => Promise.reject(new Error('lost')));
  await startNew();
  const advance = await prepare(collector);
  await click('Start Codex');
  await advance({ state: 'failed', message: 'Codex exited' });
  expect(alertText()).toBe('Codex exited');
  await click('Start Codex');
  const [first, second, third] = listBodies(collector).map(({ id }) => id);
  expect([second === first, third === first]).toEqual([true, false]);
});

it('a trust dialog is reported with the way to attach, even after the dialog is closed', async ({
  collector,
}) => {
  const advance = await prepare(collector);
  await startNew();
  await advance({ state: 'waiting', message: 'Codex asks for trust', attachCommand: 'tmux a' });
  expect(alertText()).toMatch(/Codex asks for trust.*tmux a/);
  await click(screen.getByText('Close'));
  expect(alertText()).toMatch(/Codex in shop hasn’t started yet.*tmux a/);
  await advance({ state: 'started', sessionId: 7 });
  expect([alertText(), currentUrl.value.pathname]).toEqual([undefined, '/']);
});

it('a launch that starts on the last poll is not reported as lost', async ({ collector }) => {
  const advance = await prepare(collector);
  void pollLaunch({ id: 'slow', state: 'starting' } as Launch);
  await settle(POLL_MS * 1499);
  await advance({ state: 'started', sessionId: 7 });
  expect(launches.value.get('slow')?.state).toBe('started');
});

it('a launch that a restarted collector has forgotten stops saying “Starting…”', async ({
  collector,
}) => {
  await prepare(collector);
  await startNew();
  const gone = new ApiError('unknown-launch', 'no such launch', { status: 404 });
  collector.respond('GET /api/launches/{id}', () => Promise.reject(gone));
  await settle(POLL_MS);
  expect(alertText()).toMatch(/lost track/);
});

it.for([
  ['starting-off', /Start sessions from here.*Open Settings/],
  ['no-tmux', /Because of no-tmux/],
] as const)(
  'with the obstacle %s, the dialog explains and has no form',
  async ([code, text], { collector }) => {
    await prepare(collector, { obstacle: blocked(code) });
    await show(View, {});
    await click('New session');
    expect([screen.queryByRole('textbox'), pageText()]).toEqual([
      null,
      expect.stringMatching(text),
    ]);
  },
);

it.for([
  ['a central collector', { obstacle: blocked('central') }],
  ['a teammate', { obstacle: blocked('not-owner') }],
  [
    'a machine without agents',
    { agents: [{ ...OPTIONS.agents[1]!, obstacle: blocked('not-installed') }] },
  ],
  ['a view-only browser', 'view-only'],
  ['a source without the route', 'refused'],
] as const)('%s gets no button that starts anything', async ([, setup], { collector }) => {
  isPaired.value = setup !== 'view-only';
  await prepare(collector, typeof setup === 'object' ? { ...setup, interrupted: [1] } : {});
  if (setup === 'refused') collector.refuse('GET /api/launch-options', 'not in the demo');
  await loadLaunchOptions();
  for (const props of [
    {},
    { session: buildSession(LIMITED) },
    { session: buildSession(CRASHED) },
  ]) {
    await show(View, props);
    expect(enabledButtons()).toEqual([]);
  }
});

it.for([
  ['a crash', CRASHED, {}, ['Resume']],
  ['a finished session', { state: 'ended', outcome: 'done' }, {}, []],
  ['a crash on another machine', CRASHED, { resumeObstacle: blocked('elsewhere') }, []],
  ['a limit in an unknown folder', LIMITED, { worktree: null }, []],
  [
    'a limit that was handed off',
    { ...LIMITED, continuedIn: { sessionId: 9, agent: 'codex' } },
    {},
    [],
  ],
] as const)(
  'the row of %s has only the buttons that work',
  async ([, state, launch, buttons], { collector }) => {
    await prepare(collector);
    collector.respond('GET /api/sessions/{sessionId}/launch', { ...SESSION_LAUNCH, ...launch });
    await show(View, { session: buildSession(state) });
    expect(enabledButtons()).toEqual(buttons);
  },
);

it('a row at its limit suggests the agent with the most quota left, if any', async ({
  collector,
}) => {
  await prepare(collector);
  report({ codex: 60, opencode: 10 });
  await show(View, { session: buildSession(LIMITED) });
  expect(enabledButtons()).toEqual(['Continue in OpenCode']);
  report({ codex: 100, opencode: 100 });
  await settle();
  expect(enabledButtons()).toEqual([]);
});

it('a handoff follows the chosen agent until it is edited, and is sent as shown', async ({
  collector,
}) => {
  const session = buildSession(LIMITED);
  const readText = () => screen.getByRole<HTMLTextAreaElement>('textbox').value;
  await prepare(collector);
  await show(View, { session });
  await click('Continue in Codex');
  expect(readText()).toBe('Over to codex');
  await click(screen.getByRole('radio', { name: /OpenCode/ }));
  expect(readText()).toBe('Over to opencode');
  await type('Handoff', 'My own words');
  await click(screen.getByRole('radio', { name: /Codex/ }));
  await click('Start Codex');
  expect(listBodies(collector)).toMatchObject([
    { agent: 'codex', worktree: 'w1', prompt: 'My own words', continues: session.sessionId },
  ]);
});

it('the link in a notification opens the dialog once, and starts nothing', async ({
  collector,
}) => {
  await prepare(collector);
  navigate('/s/1?continue=opencode');
  const session = buildSession(LIMITED);
  await show(() => h(Fragment, {}, h(Launcher, {}), h(HandoffBanner, { session })), {});
  expect(enabledButtons()).toContain('Start OpenCode');
  expect([currentUrl.value.search, collector.writes]).toEqual(['', []]);
});

it('Resume takes an optional prompt', async ({ collector }) => {
  await prepare(collector);
  await show(View, { session: buildSession(CRASHED) });
  await click(/^Resume/);
  expect(enabledButtons()).toContain('Resume in Claude Code');
  await type('Prompt', 'Go on');
  await click('Resume in Claude Code');
  expect(listBodies(collector).map(({ prompt }) => prompt)).toEqual(['Go on']);
});

it("a handoff warns if the old agent can't be ended", async ({ collector }) => {
  await prepare(collector);
  await show(View, { session: buildSession(LIMITED) });
  await click(/Continue in Codex/);
  expect(pageText()).toContain('Quit Claude Code in its terminal');
});

it('a session ends only after a confirmation', async ({ collector }) => {
  await prepare(collector);
  const route = 'POST /api/sessions/{sessionId}/end';
  collector.respond(route, {});
  const session = buildSession({ state: 'working' });
  launchDialog.value = { kind: 'end', session };
  await show(View, {});
  expect([pageText(), collector.writes]).toEqual([expect.stringContaining('stops the'), []]);
  await click('End session');
  expect(collector.writes).toEqual([[route, { sessionId: session.sessionId }]]);
});

it('Reopen resumes the sessions that stay ticked, and then stops offering', async ({
  collector,
}) => {
  const sessions = ['shop', 'docs'].map((name) => buildSession({ ...CRASHED, name }));
  await prepare(collector, { interrupted: sessions.map(({ sessionId }) => sessionId) });
  collector.respond('GET /api/sessions', { sessions });
  await show(View, {});
  await click('Reopen…');
  await click(screen.getByRole('checkbox', { name: /shop/ }));
  await click('Reopen 1 session');
  expect(collector.writes).toMatchObject([
    ['POST /api/sessions/{sessionId}/launch', { sessionId: sessions[1]?.sessionId }],
    ['DELETE /api/launch-options/interrupted', undefined],
  ]);
  expect(pageText()).toContain('Starting Codex in shop…');
});
