// @vitest-environment happy-dom
import { expect } from 'vitest';

import { Insights } from '../../src/views/insights/insights.js';
import { it, pageText, settle, show } from './support/fixtures.js';

it('insights say that totals are incomplete until an import ends', async ({ monitor }) => {
  const progress = { bytes: 2, bytesDone: 1, sessions: 1, remainingMs: 40_000 };
  monitor.respond('GET /api/import', { import: { ...progress, state: 'running' } });
  await show(Insights, {});
  expect(pageText()).toContain('about 40s left · totals are incomplete');

  monitor.respond('GET /api/import', { import: { ...progress, state: 'done' } });
  await settle(1000);
  expect(pageText()).not.toContain('incomplete');
});
