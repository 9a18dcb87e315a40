import { readFile } from 'node:fs/promises';

import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import type { Page } from 'playwright-core';
import { expect } from 'vitest';

import { createSampleWork } from '../../scripts/sample-work.mjs';
import { it } from '../browser/support/fixtures.js';
import {
  button,
  heading,
  link,
  navigate,
  pageTitle,
  press,
  role,
  scrollTo,
} from '../browser/support/page.js';

skipUnless(hasChromium, NO_CHROMIUM);

const list = (page: Page) => role(page, 'list', 'Sessions');
const titles = (page: Page) => () => list(page).getByRole('link').allTextContents();

it('an empty history offers an import', async ({ open, page }) => {
  await open('/sessions');
  await heading(page, 'No sessions yet').waitFor();
  await link(page, 'Import history').click();
  await page.getByText('No past sessions were found').waitFor();
});

it('filters offer counts, live in the URL, and can be cleared', async ({ monitor, open, page }) => {
  await monitor.import(createSampleWork());
  await open('/sessions');
  await link(role(page, 'navigation', 'Main'), 'shop').click();
  await page.getByText('2 sessions in 1 project').waitFor();
  await button(page, 'Outcome').click();
  await role(page, 'menuitemcheckbox', 'Done 1').click();
  await expect.poll(titles(page)).toEqual(['Review how the webhook sender retries']);

  await page.reload();
  await button(page, 'Outcome Done').waitFor();
  await expect.poll(titles(page)).toEqual(['Review how the webhook sender retries']);
  await button(page, 'Clear Outcome').click();
  await expect.poll(titles(page)).toHaveLength(2);
});

it('a project shows five sessions, and leads to all of them', async ({ monitor, open, page }) => {
  await monitor.import(createSampleWork());
  await open('/sessions');
  await button(role(page, 'group', 'Group by'), 'Project').click();
  await heading(page, 'infra 6').waitFor();
  await link(page, 'Show all 6').click();
  await page.getByText('6 sessions in 1 project').waitFor();
  await expect.poll(titles(page)).toHaveLength(6);
});

it('the list reaches the oldest session, however many there are, with pinned ones first', async ({
  monitor,
  open,
  page,
}) => {
  const start = (index: number): object => ({
    aep: '0.1',
    id: `old-${index}`,
    type: 'run.started',
    source: 'aep://laptop/old',
    agent: 'codex',
    session: `old-${index}`,
    run: 'r',
    seq: 0,
    capture: 'redacted',
    time: new Date(1e12 + index).toISOString(),
    data: { prompt: `Task ${index}` },
  });
  await monitor.import(Array.from({ length: 450 }, (_, index) => start(index)));
  const sessionId = await monitor.idOf('old-99');
  await monitor.api.call('PUT /api/sessions/{sessionId}/marks', {
    sessionId,
    body: { pinned: true },
  });
  await open('/sessions');
  await heading(page, /, 2001 449$/).waitFor();
  expect((await titles(page)()).slice(0, 2)).toEqual(['Task 99', 'Task 449']);
  await expect
    .poll(() => scrollTo(list(page), 1e9).then(titles(page)), { timeout: 30_000 })
    .toContain('Task 0');
  expect((await titles(page)()).length).toBeLessThan(100);
});

it('a search shows each session once, and says if only the filters hide a result', async ({
  monitor,
  open,
  page,
}) => {
  await monitor.import(createSampleWork());
  await open('/');
  await link(page, /^Now \d/).waitFor();
  await press(page, '/', page.getByRole('searchbox'));
  await page.keyboard.type('lock timeout');
  const results = role(page, 'list', 'Results').getByRole('listitem');
  await page.getByText('1 match in 1 session').waitFor();
  expect(await results.getByRole('link').count()).toBe(2);

  await page.goto(`${page.url()}&agent=codex`);
  await heading(page, 'No results for “lock timeout”').waitFor();
  await page.getByText('Without filters, there is 1 session.').waitFor();
  await button(page, 'Clear filters').click();
  await results.getByRole('link').nth(1).click();
  await role(page, 'region', 'Conversation').getByText('lock timeout').first().waitFor();
});

it('selected sessions can be exported, and are deleted only after a confirmation', async ({
  monitor,
  open,
  page,
}) => {
  for (const prompt of ['Four', 'Three', 'Two', 'One']) {
    await monitor.send(prompt, 'run.started', { prompt });
  }
  await monitor.idOf('One');
  await open('/sessions');
  await link(page, 'One').focus();
  await page.keyboard.press('x');
  await link(page, 'Three').click({ modifiers: ['Shift'] });
  await page.getByText('3 selected').waitFor();

  const saved = page.waitForEvent('download');
  await button(page, 'Export as Markdown').click();
  expect((await readFile(await (await saved).path(), 'utf8')).match(/^# .*/gm)).toEqual([
    '# One',
    '# Two',
    '# Three',
  ]);

  await button(page, 'Delete…').click();
  await button(role(page, 'dialog', 'Delete 3 sessions'), 'Delete').click();
  await expect.poll(titles(page)).toEqual(['Four']);
});

it('the keyboard returns to the row that it opened, and a filter ends a selection', async ({
  monitor,
  open,
  page,
}) => {
  for (const prompt of ['Two', 'One']) await monitor.send(prompt, 'run.started', { prompt });
  await monitor.idOf('One');
  await open('/sessions');
  await link(page, 'Two').waitFor();
  await press(page, 'j', link(page, 'One'));
  await press(page, 'j', link(page, 'Two'));
  await page.keyboard.press('Enter');
  await pageTitle(page, 'Two').waitFor();
  await press(page, 'Escape', link(page, 'Two'));

  await page.keyboard.press('x');
  await page.getByText('1 selected').waitFor();
  await navigate(page, '/sessions?days=7');
  await page.getByRole('searchbox').waitFor();
});

it('without text, empty columns and filters are dropped, and a search says why it finds nothing', async ({
  monitor,
  open,
  page,
}) => {
  await monitor.send(crypto.randomUUID(), 'run.started', {}, { capture: 'metadata' });
  await open('/sessions');
  const row = list(page).getByRole('listitem').last();
  await link(row, /^Session \d+$/).waitFor();
  const title = await row.getByRole('link').locator('..').boundingBox();
  expect(title?.width).toBeGreaterThan(800);
  expect(await button(page, /^(?:Project|Branch)$/).count()).toBe(0);
  await page.getByRole('searchbox').fill('migrate');
  await page.getByText(/Conversations aren’t being saved/).waitFor();
});

it('sessions without a project have a group that leads to all of them', async ({
  monitor,
  open,
  page,
}) => {
  await monitor.send('shop', 'session.started', { cwd: '/code/shop' });
  for (let index = 0; index < 6; index += 1) await monitor.send(`s${index}`, 'run.started');
  await monitor.idOf('s5');
  await open('/sessions?group=project');
  await link(page, 'Show all 6').click();
  await button(page, 'Project None').waitFor();
  await expect.poll(titles(page)).toHaveLength(6);
});

it('a failed load says so in place of the list, and can be retried', async ({
  monitor,
  open,
  page,
}) => {
  await monitor.send('first', 'run.started', { prompt: 'Say hello' });
  const json = { error: 'failed', detail: 'the disk is full' };
  // The list also reloads by itself, so it has to keep failing until the click.
  await page.addInitScript(`addEventListener('click', () => (globalThis.hasClicked = true), true)`);
  await page.route(/api\/sessions\?(?!current)/, async (route) => {
    const hasClicked = await page.evaluate<boolean>('globalThis.hasClicked === true');
    await (hasClicked ? route.continue() : route.fulfill({ status: 500, json }));
  });
  await open('/sessions');
  await page.getByRole('alert').getByText('The disk is full').waitFor();
  await button(page, 'Try again').click();
  await link(page, 'Say hello').waitFor();
});

it('on a phone, the filters are in a sheet', async ({ monitor, open, page }) => {
  await monitor.import(createSampleWork());
  await page.setViewportSize({ width: 390, height: 844 });
  await open('/sessions');
  await button(page, 'Filter').click();
  await button(page, 'Outcome').click();
  await role(page, 'menuitemcheckbox', 'Limit reached 1').click();
  await page.keyboard.press('Escape');
  await button(page, 'Close').click();
  await expect.poll(titles(page)).toEqual([expect.stringContaining('Fetch the partner catalogue')]);
});
