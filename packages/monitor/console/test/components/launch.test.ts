// @vitest-environment happy-dom
import type { Session } from '@aepkit/model/api';
import { h } from 'preact';
import { afterEach, expect, vi } from 'vitest';

import { limits } from '../../src/data/limits.js';
import { agents } from '../../src/data/live.js';
import { EndDialog } from '../../src/launch/end.js';
import { Interrupted, RowHandoffButton } from '../../src/launch/entry.js';
import { useSessionActions } from '../../src/launch/session-actions.js';
import { buildAgent, buildSession, NOW } from './support/builders.js';
import {
  click,
  enabledButtons,
  type FakeMonitor,
  isPaired,
  it,
  pageText,
  settle,
  show,
} from './support/fixtures.js';

const TITLES = { 'claude-code': 'Claude Code', codex: 'Codex', opencode: 'OpenCode' };
const ACTIONS = { canEnd: false, folder: '/code/shop', otherAgents: ['codex', 'opencode'] };
const LIMITED = { state: 'failed', outcome: 'limited' } as const;

afterEach(() => {
  limits.value = undefined;
});

function prepare(monitor: FakeMonitor, actions: object = {}): void {
  agents.value = new Map(
    Object.entries(TITLES).map(([agent, title]) => [agent, buildAgent({ agent, title })]),
  );
  report({ 'claude-code': 100, codex: 22 });
  monitor.respond('GET /api/sessions/{sessionId}/actions', { ...ACTIONS, ...actions });
  monitor.respond('GET /api/sessions/{sessionId}/handoff', { text: 'Hi', hasConversation: true });
}

function report(percents: Readonly<Record<string, number>>): void {
  const all = Object.entries(percents).map(([agent, usedPercent]) => ({
    ...{ agent, title: agent, updatedAt: NOW },
    limits: [{ windowMs: 18_000_000, usedPercent, resetsAt: NOW + 3_600_000 }],
  }));
  limits.value = { now: NOW, agents: all, sessions: [] };
}

const showRow = (session: Session) => show(RowHandoffButton, { session });

it.for([
  ['a crash', { state: 'ended', outcome: 'crashed' }, {}],
  ['a limit without another agent', LIMITED, { otherAgents: [] }],
  [
    'a limit that was handed off',
    { ...LIMITED, continuedIn: { sessionId: 9, agent: 'codex' } },
    {},
  ],
] as const)('the row of %s offers no handoff', async ([, state, actions], { monitor }) => {
  prepare(monitor, actions);
  await showRow(buildSession(state));
  expect(enabledButtons()).toEqual([]);
});

it('a view-only browser is offered neither a handoff nor interrupted sessions', async ({
  monitor,
}) => {
  isPaired.value = false;
  prepare(monitor);
  monitor.respond('GET /api/interrupted', { sessionIds: [1] });
  await show(
    () => [h(Interrupted, {}), h(RowHandoffButton, { session: buildSession(LIMITED) })],
    {},
  );
  expect(enabledButtons()).toEqual([]);
});

it('a row at its limit suggests the agent with the most quota left, if any', async ({
  monitor,
}) => {
  prepare(monitor);
  report({ codex: 60, opencode: 10 });
  await showRow(buildSession(LIMITED));
  expect(enabledButtons()).toEqual(['Continue in OpenCode']);
  report({ codex: 100, opencode: 100 });
  await settle();
  expect(enabledButtons()).toEqual([]);
});

it.for([
  [true, 'ends this session once'],
  [false, 'Quit Claude Code in its terminal'],
] as const)('a handoff is a command to copy (canEnd: %s)', async ([canEnd, note], { monitor }) => {
  prepare(monitor, { canEnd });
  const session = buildSession(LIMITED);
  await showRow(session);
  await click('Continue in Codex');
  expect(pageText()).toContain(`aep resume ${session.sessionId} --in codex`);
  expect(pageText()).toContain(note);
  expect(enabledButtons()).toContain('Copy handoff');
  expect(monitor.writes).toEqual([]);
});

it('the handoff can be copied even if no other agent is connected', async ({ monitor }) => {
  prepare(monitor, { folder: null, otherAgents: [] });
  function Menu({ session }: { session: Session }) {
    const { handOff, dialog } = useSessionActions(session);
    return [handOff && h('button', { onClick: handOff }, 'Continue'), dialog];
  }
  await show(Menu, { session: buildSession(LIMITED) });
  await click('Continue');
  expect(enabledButtons()).toContain('Copy handoff');
  expect(pageText()).not.toContain('aep resume');
});

it('a session ends only after a confirmation', async ({ monitor }) => {
  const route = 'POST /api/sessions/{sessionId}/end';
  monitor.respond(route, {});
  const session = buildSession({ state: 'working' });
  await show(EndDialog, { session, onClose: vi.fn() });
  expect([pageText(), monitor.writes]).toEqual([expect.stringContaining('stops the'), []]);
  await click('End session');
  expect(monitor.writes).toEqual([[route, { sessionId: session.sessionId }]]);
});

it('interrupted sessions are listed with their commands, until dismissed', async ({ monitor }) => {
  const sessions = ['shop', 'docs'].map((name) => buildSession({ state: 'ended', name }));
  const sessionIds = sessions.map(({ sessionId }) => sessionId);
  monitor.respond('GET /api/interrupted', { sessionIds });
  monitor.respond('GET /api/sessions', { sessions });
  monitor.respond('DELETE /api/interrupted', {});
  await show(Interrupted, {});
  await settle();
  await click('Show…');
  for (const id of sessionIds) expect(pageText()).toContain(`aep resume ${id}`);
  await click('Close');
  await click('Dismiss');
  expect([pageText(), monitor.writes]).toEqual(['', [['DELETE /api/interrupted', undefined]]]);
});
