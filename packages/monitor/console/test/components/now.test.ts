// @vitest-environment happy-dom
import { fireEvent, screen } from '@testing-library/dom';
import { expect } from 'vitest';

import { limits } from '../../src/data/limits.js';
import { agents, hasLoaded, sessions } from '../../src/data/live.js';
import { Now } from '../../src/views/now/now.js';
import { SessionRow } from '../../src/views/now/session-row.js';
import { buildAgent, buildSession, buildTurn, NOW } from './support/builders.js';
import { disconnect, it, pageText, settle, show } from './support/fixtures.js';

const HOUR_MS = 3_600_000;

it.for([
  ['quiet', 2, 'should continue by itself at'],
  ['quiet', 25, 'resets at'],
  ['ended', 2, 'resets at'],
] as const)(
  'a %s session whose limit resets in %i hours says "%s"',
  async ([state, hours, text]) => {
    const agent = buildAgent({ limitWaitMs: 24 * HOUR_MS });
    agents.value = new Map([[agent.agent, agent]]);
    const limit = { windowMs: 168 * HOUR_MS, usedPercent: 100, resetsAt: NOW + hours * HOUR_MS };
    limits.value = {
      agents: [{ agent: agent.agent, updatedAt: NOW, limits: [limit] }],
      sessions: [],
    } as never;
    const session = buildSession({
      agent: agent.agent,
      state,
      outcome: 'limited',
      turn: { ...buildTurn(1, 'failed'), calls: 0 },
    });
    await show(SessionRow, { session, children: null });
    expect(pageText()).toContain(`Claude Code ${text}`);
  },
);

it.for([
  ['running', true],
  ['done', false],
] as const)(
  "while an import is %s, today's cost has a note: %s",
  async ([state, hasNote], { monitor }) => {
    hasLoaded.value = true;
    monitor.respond('GET /api/usage', { total: { cost: { usd: 1.2 } } });
    monitor.respond('GET /api/import', { import: { state } });
    await show(Now, {});
    expect(pageText()).toContain('$1.20 today');
    expect(pageText().includes('still importing')).toBe(hasNote);
  },
);

it('a pointer holds a row in its group, but only until it has come to rest', async () => {
  const session = buildSession({
    state: 'working',
    lastAt: NOW,
    turn: { ...buildTurn(1), calls: 0 },
  });
  sessions.value = new Map([[session.sessionId, session]]);
  await show(Now, {});
  fireEvent.pointerMove(screen.getByRole('region', { name: /^Working/ }));
  await settle();

  sessions.value = new Map([[session.sessionId, { ...session, state: 'your-turn' }]]);
  await settle();
  expect(screen.queryByRole('region', { name: /^Your turn/ })).toBeNull();
  await settle(5000);
  expect(screen.queryByRole('region', { name: /^Your turn/ })).not.toBeNull();
});

it('focus holds a row until it rests with no dialog open, and then follows it', async () => {
  const session = buildSession({ state: 'your-turn', turn: { ...buildTurn(1), calls: 0 } });
  sessions.value = new Map([[session.sessionId, session]]);
  await show(Now, {});
  screen.getByRole('link', { name: 'shop' }).focus();
  const dialog = document.body.appendChild(document.createElement('dialog'));
  dialog.open = true;
  await settle();

  sessions.value = new Map([[session.sessionId, { ...session, state: 'working' }]]);
  await settle(20_000);
  dialog.remove();
  expect(screen.queryByRole('region', { name: /^Working/ })).toBeNull();
  await settle(5000);
  expect(screen.getByRole('region', { name: /^Working/ }).contains(document.activeElement)).toBe(
    true,
  );
});

it('a row with changes but no test result says nothing about tests', async () => {
  const turn = { ...buildTurn(1), prompt: 'Add the tax', calls: 2 };
  await show(SessionRow, { session: buildSession({ changedFiles: 1, turn }), children: null });
  expect(pageText()).toContain('1 file');
  expect(pageText()).not.toMatch(/test/i);
});

it('an empty Now points to agents and Events, and is only all clear while online', async ({
  monitor,
}) => {
  hasLoaded.value = true;
  monitor.respond('GET /api/sessions', { sessions: [buildSession()] });
  await show(Now, {});
  expect(pageText()).toMatch(/All clear.*Connected agents.*Events/);
  await disconnect();
  expect(pageText()).not.toContain('All clear');
});
