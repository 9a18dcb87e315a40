import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { expect } from 'vitest';

import { createSampleWork } from '../../scripts/sample-work.mjs';
import { it } from '../browser/support/fixtures.js';
import { heading, link, press, role } from '../browser/support/page.js';

skipUnless(hasChromium, NO_CHROMIUM);

it('without a history, Insights says so', async ({ open, page }) => {
  await open('/insights');
  await heading(page, 'No insights for this period').waitFor();
});

it('a recurring failure names its cause, and leads to its calls and their sessions', async ({
  monitor,
  open,
  page,
}) => {
  await monitor.import(createSampleWork());
  await open('/insights');
  const row = role(role(page, 'table', 'Recurring failures'), 'row', /ECONNREFUSED/);
  await row.waitFor();
  expect(await row.getByRole('cell').allTextContents()).toEqual(
    expect.arrayContaining(['payments-api', '5']),
  );
  await link(row, 'npm run e2e').click();
  await role(page, 'table', 'Failed calls').getByRole('link').first().click();
  await page.waitForURL(/\/s\/\d+\?call=\d+/);
  await page
    .getByText(/ECONNREFUSED/)
    .first()
    .waitFor();
  await page.goBack();
  await link(page, 'List the 5 sessions').click();
  await page.getByText('5 sessions in 1 project').waitFor();
  await page.getByText('npm run e2e failed').waitFor();
});

it('a table shows its rows beyond the first five on request', async ({ monitor, open, page }) => {
  await monitor.import(createSampleWork());
  await open('/insights');
  const section = role(page, 'region', 'Cost');
  const others = link(section, /\d others?/);
  await others.waitFor();
  await role(section, 'button', 'Show more').click();
  await others.waitFor({ state: 'detached' });
  expect(await section.getByRole('link').count()).toBeGreaterThan(5);
  await role(section, 'button', 'Show fewer').click();
  await others.waitFor();
});

it('the keyboard reads a bar of the chart, and opens its day', async ({ monitor, open, page }) => {
  await monitor.import(createSampleWork());
  await open('/insights?period=7');
  const chart = role(page, 'slider', 'Cost by day');
  await chart.focus();
  await press(page, 'ArrowLeft', chart);
  const [day = '', cost = ''] = (await chart.getAttribute('aria-valuetext'))!.split(': ');
  await role(role(page, 'table', 'Cost by day'), 'row', `${day} ${cost}`).waitFor();
  await page.keyboard.press('Enter');
  await role(page, 'button', `Date ${day}`).waitFor();
  await role(page, 'list', 'Sessions').getByRole('link').first().waitFor();
});

it('the chart of a cost of two cents repeats no label', async ({ monitor, open, page }) => {
  const usage = createSampleWork().findLast(({ type }) => type === 'x.claude-code.run.usage');
  const models = [{ model: 'claude-opus-4-5', requests: 1, input: 0, output: 700 }];
  await monitor.import([{ ...usage!, data: { models } }]);
  await open('/insights');
  const labels = role(page, 'slider', 'Cost by day').getByText(/^\$/);
  await expect.poll(() => labels.allTextContents()).toEqual(['$0', '$0.01', '$0.02']);
});

it('a view-only browser gets cost by model, and learns what pairing would add', async ({
  monitor,
  page,
}) => {
  await monitor.import(createSampleWork());
  await page.goto(`${monitor.url}/insights`);
  await role(page, 'table', 'Cost by model').waitFor();
  await page.getByText(/^To see recurring failures/).waitFor();
  expect(await page.getByRole('main').innerText()).not.toMatch(/payments-api|ECONNREFUSED/);
});
