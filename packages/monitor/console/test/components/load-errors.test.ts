// @vitest-environment happy-dom
import type { Insights } from '@aepkit/model/api';
import { expect } from 'vitest';

import { useMoreRows } from '../../src/views/insights/section.js';
import { alertText, click, it, show } from './support/fixtures.js';

it('Insights reports that more rows failed to load', async ({ monitor }) => {
  monitor.refuse('GET /api/insights', 'the history is locked');
  const Footer = () => useMoreRows({ since: 0, until: 1 } as Insights, 'cost', 3)[1];
  await show(Footer, {});
  await click('Show more');
  expect(alertText()).toContain('The history is locked');

  await click('Show fewer');
  expect(alertText()).toBeUndefined();
});
