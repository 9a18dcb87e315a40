// @vitest-environment happy-dom
import { CONFIRM_WITHIN_MS } from '@aepkit/model/activity';
import type { Call } from '@aepkit/model/api';
import { screen } from '@testing-library/dom';
import { expect } from 'vitest';

import { now } from '../../src/data/live.js';
import { Items } from '../../src/views/session/conversation/item.js';
import { CONVERSATION, type ItemWindow } from '../../src/views/session/conversation/window.js';
import { buildRequest, buildSession, NOW } from './support/builders.js';
import { click, it, pageText, settle, show } from './support/fixtures.js';

const CALL = {
  ...{ number: 36, tool: 'Bash', text: 'make', outcome: 'completed', ms: null, tests: null },
  ...{ error: null, errorLine: null, exitCode: null, linesAdded: null, linesRemoved: null },
} as Call;
const STEP = { kind: 'call', call: CALL, count: 1, ms: 0, request: null };
const LONG = `${'line\n'.repeat(3000)}an ocelot`;
const DETAILS = {
  call: CALL,
  input: { command: 'make', description: 'Build it' },
  output: { text: LONG, isCut: false },
  ...{ error: null, missing: [] },
};

/** Shows one item, as the target of a search hit if `hit` is given. */
function showItem(item: object, hit?: { call?: Call }): Promise<void> {
  const start = hit === undefined ? { target: {} } : { target: { at: 'e1' }, id: 'a', ...hit };
  const loaded = { items: [{ id: 'a', time: NOW, turn: 1, ...item }], start };
  return show(Items, { session: buildSession(), loaded: loaded as unknown as ItemWindow });
}

it("a prompt is shown as typed, and an agent's message as Markdown", async () => {
  const text = '__init__.py <b>2*3*4</b>\n- a\n+ b\n    `c`';
  await showItem({ kind: 'prompt', text, chars: text.length });
  expect(pageText()).toContain(text);
  await showItem({ kind: 'text', text, chars: text.length });
  expect(screen.getAllByRole('listitem')).toHaveLength(2);
});

it.for([STEP, { kind: 'subagent', call: CALL, title: 'Audit', text: null, count: 40, ms: null }])(
  'a hit opens its call uncut and with all its input, in a $kind',
  async (item, { monitor }) => {
    monitor.respond('GET /api/sessions/{sessionId}/calls/{call}', DETAILS);
    await showItem(item, { call: CALL });
    expect(pageText()).toMatch(/description: Build it[^]*an ocelot/);
  },
);

it('without a hit, a call starts closed and opens on its first lines', async ({ monitor }) => {
  monitor.respond('GET /api/sessions/{sessionId}/calls/{call}', DETAILS);
  await showItem(STEP);
  await click(screen.getByRole('button', { expanded: false }));
  expect(pageText()).toMatch(/Show 2,971 more lines$/);
});

it('an open subagent shows its task', async () => {
  const call = { ...CALL, tool: 'Agent', text: 'Inspect the ledger' };
  await showItem({ kind: 'subagent', call, title: 'Audit', text: null, count: 0, ms: null });
  expect(pageText()).not.toContain('Inspect the ledger');
  await click(screen.getByRole('button', { expanded: false }));
  expect(pageText()).toContain('Inspect the ledger');
});

it('a hit loads all of a long message', async ({ monitor }) => {
  const item = { id: 'a', kind: 'prompt', text: LONG, chars: LONG.length };
  monitor.respond(CONVERSATION, { items: [item] });
  await showItem({ ...item, text: LONG.slice(0, 10_000) }, {});
  expect(pageText()).toContain('an ocelot');
});

it('a step stops saying that an answer is being sent once it is overdue', async () => {
  await showItem({ ...STEP, request: buildRequest({ outcome: 'sent', settledAt: NOW }) });
  expect(pageText()).toContain('Sending…');
  now.value = NOW + CONFIRM_WITHIN_MS;
  await settle();
  expect(pageText()).toContain('Answer not confirmed');
});
