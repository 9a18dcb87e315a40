import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { expect } from 'vitest';

import { it } from './support/fixtures.js';
import { button, heading, link } from './support/page.js';
import { importSample } from './support/sample-work.js';

skipUnless(hasChromium, NO_CHROMIUM);

it('the page deletes a session after a confirmation', async ({ collector, open, page }) => {
  await collector.send('first', 'run.started', { prompt: 'Say hello' });
  await collector.send('obsolete', 'run.started', { prompt: 'Forget this' });
  await open(`/s/${await collector.idOf('obsolete')}`);
  await button(page, 'More').click();
  await button(page, 'Delete').click();
  await page.getByText('aepkit deletes 1 turn and 0 calls for good').waitFor();
  await button(page, 'Cancel').click();
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  await button(page, 'Delete').click();
  await button(page, 'Delete session').click();
  await page.getByRole('region', { name: 'Sessions' }).waitFor();
  await page.getByText('Forget this').waitFor({ state: 'detached' });
  expect(await collector.api.call('GET /api/sessions', { prefix: 'obsolete' })).toMatchObject({
    sessions: [],
  });
});

it('the page keeps the name that a person gives to a session', async ({
  collector,
  open,
  page,
}) => {
  await open(await importSample(collector, 'b2'));
  await button(page, 'More').click();
  await button(page, 'Rename').click();
  await page.getByLabel('Name of the session').fill('Webhooks');
  await page.keyboard.press('Enter');
  await heading(page, 'Webhooks').waitFor();
  await link(page, 'Now').click();
  await link(page, /Webhooks/).waitFor();
});

it('the page of a session says what its agent cannot report, also on a phone', async ({
  collector,
  open,
  page,
}) => {
  await open(await importSample(collector, 'c3'));
  await page.setViewportSize({ width: 390, height: 844 });
  await button(page, 'More').click();
  await button(page, 'What is missing?').click();
  await page
    .getByRole('dialog', { name: 'Limits with Gemini CLI' })
    .getByText('Answer permission prompts in the terminal')
    .waitFor();
});

it('the session of an untried agent says so', async ({ collector, open, page }) => {
  await collector.send('untried', 'run.started', {}, { agent: 'vscode' });
  await open(`/s/${await collector.idOf('untried')}`);
  await button(page, 'More').click();
  await button(page, 'Untried agent').click();
  const dialog = page.getByRole('dialog', { name: 'Limits with VS Code' });
  await dialog.getByText('We have not tried it yet').waitFor();
});

it('the page calls a cost an estimate only if the agent did not report it', async ({
  collector,
  open,
  page,
}) => {
  const cost = { total: 2.5, currency: 'USD' };
  const models = [{ model: 'gpt-5', requests: 1, input: 800_000 }];
  await collector.send('paid', 'run.started');
  await collector.send('paid', 'tool.completed', { tool: { name: 'Read' } });
  await collector.send('paid', 'run.finished', { cost });
  await open(`/s/${await collector.idOf('paid')}?call=1`);
  await page.getByText('$2.50 reported').waitFor();
  await collector.send('paid', 'x.codex.run.usage', { models, cost });
  await collector.send('paid', 'run.started', {}, { run: 'next' });
  await collector.send('paid', 'x.codex.run.usage', { models }, { run: 'next' });
  // An open view loads costs only every few seconds.
  await open(`/s/${await collector.idOf('paid')}?turn=1&call=1`);
  for (const text of ['$6.00 estimate', 'cost as the agent reported it']) {
    await page.getByText(text).waitFor();
  }
});
