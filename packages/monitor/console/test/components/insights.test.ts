// @vitest-environment happy-dom
import { screen } from '@testing-library/dom';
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

it('insights show tokens, and never zero for unknown tokens or prices', async ({ monitor }) => {
  const none = { usd: null, estimatedUsd: 0, guessedUsd: 0, unpricedTokens: 0 };
  const unpriced = { ...none, unpricedTokens: 437_000 };
  const reported = { ...none, usd: 2 };
  const noRows = { rows: [], others: null };
  const row = { project: null, sessions: 1, previous: null, dailyUsd: [] };
  const rows = [
    { ...row, model: 'billed', tokens: 0, cost: reported },
    { ...row, model: 'local', tokens: 437_000, cost: unpriced },
  ];
  const days = [reported, unpriced, none].map((cost, day) => ({
    since: day * 864e5,
    until: (day + 1) * 864e5,
    cost,
  }));
  monitor.respond('GET /api/insights', {
    failures: { rows: [] },
    cost: {
      total: { ...unpriced, usd: 2 },
      tokens: 437_000,
      turnsWithoutTokens: 3,
      previous: null,
      days,
      byProject: noRows,
      byModel: { rows, others: null },
    },
  });
  await show(Insights, {});
  const readCells = (name: string) =>
    [...screen.getByRole('table', { name }).querySelectorAll('td')].flatMap(
      ({ textContent }) => textContent || [],
    );
  expect(pageText()).toContain('437K tokens. No token counts were reported for 3 turns.');
  expect(readCells('Cost by model')).toEqual(['–', '$2.00', '437K', '–']);
  expect(readCells('Cost by day')).toEqual(['$2.00', '–', '$0.00']);
});
