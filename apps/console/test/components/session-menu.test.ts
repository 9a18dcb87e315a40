// @vitest-environment happy-dom
import type { Session } from '@aepkit/api';
import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { fireEvent, screen } from '@testing-library/dom';
import { expect, vi } from 'vitest';

import { Title } from '../../src/session/title.js';
import { hasKey } from './support/browser-key.js';
import { buildSession } from './support/builders.js';
import { alertText, click, enabledButtons, it, show, type } from './support/fixtures.js';

skipUnless(hasChromium, NO_CHROMIUM);

vi.mock('../../src/browser-key.js', () => import('./support/browser-key.js'));

const MARKS = 'PUT /api/sessions/{sessionId}/marks';

async function openMenu(overrides: Partial<Session> = {}): Promise<number> {
  const session = buildSession(overrides);
  await show(Title, { session, cost: undefined, onChange: () => Promise.resolve() });
  await click('More');
  return session.sessionId;
}

it.for([
  ['Pin', false],
  ['Unpin', true],
] as const)('%s changes whether the session is pinned', async ([label, pinned], { collector }) => {
  const sessionId = await openMenu({ pinned });
  await click(label);
  expect(collector.writes).toEqual([[MARKS, { sessionId, body: { pinned: !pinned } }]]);
});

it.for([
  [' Webhooks ', 'Webhooks'],
  [' ', null],
] as const)('renaming a session to "%s" saves %j', async ([input, name], { collector }) => {
  const sessionId = await openMenu();
  await click('Rename');
  await type('Name of the session', input);
  fireEvent.submit(screen.getByRole('textbox').closest('form')!);
  expect(collector.writes).toEqual([[MARKS, { sessionId, body: { name } }]]);
});

it('Delete asks first, names only this session, and reports a refusal', async ({ collector }) => {
  collector.refuse('POST /api/delete', 'only the owner can do that');
  const sessionId = await openMenu();
  await click('Delete');
  expect(collector.writes).toEqual([]);
  await click('Delete session');
  expect(collector.writes).toEqual([['POST /api/delete', { body: { sessionIds: [sessionId] } }]]);
  expect(alertText()).toMatch(/^Only the owner/);
});

it('a browser without a key can neither rename, pin nor delete a session', async () => {
  hasKey.value = false;
  await openMenu();
  expect(enabledButtons()).toContain('Folder and id');
  expect(enabledButtons().filter((label) => /Rename|Pin|Delete/.test(label))).toEqual([]);
});
