// @vitest-environment happy-dom
import type { Session } from '@aepkit/model/api';
import { fireEvent, screen } from '@testing-library/dom';
import { expect } from 'vitest';

import { Header } from '../../src/views/session/header.js';
import { buildSession } from './support/builders.js';
import {
  alertText,
  choose,
  click,
  enabledButtons,
  isPaired,
  it,
  show,
  type,
} from './support/fixtures.js';

const MARKS = 'PUT /api/sessions/{sessionId}/marks';

async function showHeader(overrides: Partial<Session> = {}): Promise<number> {
  const session = buildSession(overrides);
  const noop = () => Promise.resolve();
  await show(Header, {
    session,
    turns: [],
    files: { isStale: true, reload: noop },
    onChange: noop,
  });
  return session.sessionId;
}

it.for([
  ['Pin', false],
  ['Unpin', true],
] as const)('%s changes whether the session is pinned', async ([label, pinned], { monitor }) => {
  const sessionId = await showHeader({ pinned });
  await choose(label);
  expect(monitor.writes).toEqual([[MARKS, { sessionId, body: { pinned: !pinned } }]]);
});

it.for([
  [' Webhooks ', 'Webhooks'],
  [' ', null],
] as const)('renaming a session to "%s" saves %j', async ([input, name], { monitor }) => {
  const sessionId = await showHeader();
  await choose('Rename');
  await type('Title', input);
  fireEvent.submit(screen.getByRole('textbox').closest('form')!);
  expect(monitor.writes).toEqual([[MARKS, { sessionId, body: { name } }]]);
});

it('Delete asks first, names only this session, and reports a refusal', async ({ monitor }) => {
  monitor.refuse('POST /api/delete', 'only the owner can do that');
  const sessionId = await showHeader();
  await choose('Delete…');
  expect(monitor.writes).toEqual([]);
  await click('Delete');
  expect(monitor.writes).toEqual([['POST /api/delete', { body: { sessionIds: [sessionId] } }]]);
  expect(alertText()).toMatch(/^Only the owner/);
});

it('a browser without a key can neither rename, pin nor delete a session', async () => {
  isPaired.value = false;
  await showHeader();
  await click('More actions');
  expect(enabledButtons('menuitem')).toEqual(expect.arrayContaining(['Copy as Markdown']));
  expect(enabledButtons('menuitem').filter((label) => /Rename|Pin|Delete/.test(label))).toEqual([]);
});
