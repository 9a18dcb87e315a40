import { readFile } from 'node:fs/promises';
import { join } from 'node:path';

import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import type { Page } from 'playwright-core';
import { expect } from 'vitest';

import { consoleFolder } from '../../src/files.js';
import { accessibilityIssues } from '../browser/support/accessibility.js';
import { it } from '../browser/support/fixtures.js';
import { button, heading, link, role } from '../browser/support/page.js';

skipUnless(hasChromium, NO_CHROMIUM);

const COUPONS = 'Add fixed-amount coupons';
/** The scripted agents take a few seconds to finish a turn. */
const SLOW = { timeout: 120_000 };

/** Opens the demo from a host that only has its files. Returns the errors and failed requests. */
async function openStatic(page: Page, fragment = ''): Promise<string[]> {
  const base = 'https://docs.test/aepkit/demo/';
  const problems: string[] = [];
  page.on('pageerror', ({ message }) => problems.push(message));
  await page.context().route('**', async (route) => {
    const url = route.request().url();
    const path = join(consoleFolder(), 'demo', url.replace(base, '') || 'index.html');
    const isFile = await readFile(path).then(Boolean, () => false);
    if (!isFile) problems.push(url);
    await route.fulfill(isFile ? { path } : { status: 404 });
  });
  await page.goto(base + fragment);
  return problems;
}

it(
  'first run leads to a demo that calls no API and stores nothing, and back',
  SLOW,
  async ({ open, page, problems }) => {
    await open('/welcome');
    await link(page, 'Try the demo').waitFor();
    const readStored = async () => [
      await page.context().storageState({ indexedDB: true }),
      await page.evaluate('({ ...frames.sessionStorage })'),
    ];
    const stored = await readStored();
    await link(page, 'Try the demo').click();
    await link(page, COUPONS).waitFor();
    // The reload makes sure that every request from here on is the demo's.
    const paths: string[] = [];
    page.on('request', (request) => paths.push(new URL(request.url()).pathname));
    await page.reload();
    await button(page, 'Allow').waitFor();
    expect(await accessibilityIssues(page, 'html', [400, 1440])).toEqual([]);

    await link(page, COUPONS).click();
    await button(page, 'Allow').click();
    await page.getByText('All 43 tests pass').first().waitFor();
    await page.getByRole('textbox').fill('A draft');
    await link(page, 'Settings').click();
    await button(page, 'Dark').click();
    expect(await accessibilityIssues(page)).toEqual([]);
    expect(paths.filter((path) => !path.startsWith('/demo/'))).toEqual([]);

    await link(page, 'Exit demo').click();
    await link(page, 'Try the demo').waitFor();
    expect(await readStored()).toEqual(stored);
    expect(problems).toEqual([]);
  },
);

it('a visitor can deny, reply and stop, and the agents respond', SLOW, async ({ page }) => {
  const problems = await openStatic(page);
  await link(page, COUPONS).click();
  await button(page, 'Deny').click();
  await page.getByText('one test still fails').first().waitFor();
  await page.getByRole('textbox').fill('Yes, reject it');
  await button(page, 'Send').click();
  await page.getByText('No model read this').first().waitFor();

  await page.goBack();
  await link(page, 'Add offline mode').click();
  await button(page, 'Stop').click();
  await role(page, 'region', 'Conversation').getByText('Stopped').waitFor();
  expect(problems).toEqual([]);
});

it(
  'every view works on a static host below any path, also after a reload',
  SLOW,
  async ({ page }) => {
    const problems = await openStatic(page, '#/insights');
    await heading(page, 'Recurring failures').waitFor();
    await link(page, 'Events').click();
    await button(page, /tool\.requested/)
      .first()
      .waitFor();
    await link(page, 'payments-api').click();
    await link(page, 'Make refunds idempotent').waitFor();
    expect(await link(page, COUPONS).count()).toBe(0);
    await link(page, 'Sessions').click();
    await page.getByRole('searchbox').fill('sneekers');
    await link(page, 'Tolerate typos in search').waitFor();

    await page.keyboard.press('Control+k');
    await page.getByRole('combobox').fill('off by a cent');
    await role(page, 'option', /Fix cart totals/).click();
    await button(page, /^git add -A/).click();
    expect(await role(page, 'region', 'Output').locator('pre').innerText()).toMatch(/^\[.+\] \w/);
    // This is the address that a new tab would open.
    expect(await link(page, /^Changes/).getAttribute('href')).toMatch(/^#\/s\/\d+\?tab=changes/);
    await link(page, /^Changes/).click();
    await page.reload();
    await page.getByText('Rounds an amount').waitFor();
    await page.goBack();
    await link(page, 'Tolerate typos in search').waitFor();
    expect(problems).toEqual([]);
  },
);
