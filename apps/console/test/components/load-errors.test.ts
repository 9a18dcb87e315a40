// @vitest-environment happy-dom
import type { Insights } from '@aepkit/api';
import { expect } from 'vitest';

import { navigate } from '../../src/lib/route.js';
import { useMoreRows } from '../../src/views/insights/section.js';
import { Timeline } from '../../src/views/session/timeline/timeline.js';
import { buildSession, buildTurn } from './support/builders.js';
import { alertText, click, it, pageText, show } from './support/fixtures.js';

it('Timeline reports an older turn that fails to load, and can retry', async ({ collector }) => {
  const route = 'GET /api/sessions/{sessionId}/turns';
  collector.refuse(route, 'the history is locked');
  navigate('?turn=1');
  const files = { isStale: true, reload: () => Promise.resolve() };
  await show(Timeline, { session: buildSession({ turns: 2 }), turns: [buildTurn(2)], files });
  expect(alertText()).toContain('The history is locked');

  collector.respond(route, { rows: [buildTurn(1)] });
  await click('Try again');
  expect(alertText()).toBeUndefined();
  expect(pageText()).toContain('Turn 1 of 2');
});

it('Insights reports that more rows failed to load', async ({ collector }) => {
  collector.refuse('GET /api/insights', 'the history is locked');
  const Footer = () => useMoreRows({ since: 0, until: 1 } as Insights, 'cost', 3)[1];
  await show(Footer, {});
  await click('Show more');
  expect(alertText()).toContain('The history is locked');

  await click('Show fewer');
  expect(alertText()).toBeUndefined();
});
