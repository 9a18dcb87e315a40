// @vitest-environment happy-dom
import { expect } from 'vitest';

import { isPhone } from '../../src/lib/hooks.js';
import { Results } from '../../src/views/sessions/results.js';
import type { Selection } from '../../src/views/sessions/selection.js';
import { buildSession } from './support/builders.js';
import { click, it, show } from './support/fixtures.js';

const LEAD = 'The ledger is fine, and so is the ';

it.for([
  [true, LEAD, '…so is the ocelot.'],
  [true, 'An ', 'An ocelot.'],
  [false, LEAD, `${LEAD}ocelot.`],
] as const)(
  'with isPhone %s, a hit after %j reads %j',
  async ([phone, lead, shown], { monitor }) => {
    isPhone.value = phone;
    const matches = [[lead.length, lead.length + 'ocelot'.length]];
    const hits = [{ event: 'e1', place: 'answer', text: `${lead}ocelot.`, matches }];
    monitor.respond('GET /api/search', {
      results: [{ session: buildSession({ branch: null }), titleMatches: [], hits, count: 1 }],
      total: { hits: 1, sessions: 1 },
    });
    const selection = { has: () => false } as unknown as Selection;
    await show(Results, { filter: {}, selection, onSummary: () => undefined });
    expect(document.querySelector('.hits .cut')?.textContent).toBe(shown);
    expect(document.querySelector('mark')?.textContent).toBe('ocelot');
  },
);

it("a session's other hits are loaded on request", async ({ monitor }) => {
  const session = buildSession({ branch: null });
  const all = [...'abcde'].map((event) => ({ event, place: 'output', text: event, matches: [] }));
  monitor.respond('GET /api/search', ({ sessionId }: { sessionId?: number[] }) => {
    const hits = sessionId?.[0] === session.sessionId ? all : all.slice(0, 3);
    return {
      results: [{ session, titleMatches: [], hits, count: 5 }],
      total: { hits: 5, sessions: 1 },
    };
  });
  const selection = { has: () => false } as unknown as Selection;
  await show(Results, { filter: {}, selection, onSummary: () => undefined });
  await click(/^2 more/);
  expect(document.querySelectorAll('.hits a')).toHaveLength(5);
  await click('Show fewer');
  expect(document.querySelectorAll('.hits a')).toHaveLength(3);
});
