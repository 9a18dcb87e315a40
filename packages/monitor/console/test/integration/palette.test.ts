import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import type { Page } from 'playwright-core';
import { expect } from 'vitest';

import { it } from '../browser/support/fixtures.js';
import { heading, link, pageTitle, press, role } from '../browser/support/page.js';

skipUnless(hasChromium, NO_CHROMIUM);

async function find(page: Page, text: string): Promise<void> {
  await press(page, 'Control+k', page.getByRole('combobox'));
  await page.keyboard.insertText(text);
}

it('the empty palette lists what needs you, and opens a request without answering it', async ({
  monitor,
  open,
  page,
}) => {
  await monitor.send('asks', 'run.started', { prompt: 'Ship it' });
  await monitor.send('asks', 'attention.requested', { kind: 'permission', prompt: 'Push?' });
  await monitor.send('works', 'run.started', { prompt: 'Tidy up' });
  await open('/insights');
  await link(page, /^Now 1/).waitFor();
  await find(page, '');
  await role(page, 'group', 'Recent sessions').getByText('Tidy up').waitFor();
  await page.keyboard.press('Enter');
  await pageTitle(page, 'Ship it').waitFor();
  expect((await monitor.api.call('GET /api/requests')).requests).toHaveLength(1);
});

it('Enter waits for the best match, and the palette also finds settings and numbers', async ({
  monitor,
  open,
  page,
}) => {
  const time = new Date(1e12).toISOString();
  await monitor.send('old', 'run.started', { prompt: 'Zebra penny bug' }, { time });
  for (let index = 0; index < 10; index += 1) await monitor.send(`s${index}`, 'run.started');
  await open('/insights');
  await heading(page, 'Insights').waitFor();

  const response = Promise.withResolvers<undefined>();
  await page.route(/title=penny/, (route) => response.promise.then(() => route.continue()));
  await find(page, 'penny');
  await page.keyboard.press('Enter');
  response.resolve(undefined);
  await pageTitle(page, 'Zebra penny bug').waitFor();

  await find(page, 'retention');
  await page.keyboard.press('Enter');
  // The whole view has the focus first, and contains the same text.
  await page.locator('.setting:focus').getByText('Keep sessions for').waitFor();
  await press(page, 'Tab', page.getByLabel('Keep sessions for'));

  await find(page, `#${await monitor.idOf('old')}`);
  await role(page, 'option', /Zebra penny bug/).waitFor();
  await page.keyboard.press('Control+k');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
});

it('single keys switch views until they are turned off, and the palette still works then', async ({
  monitor,
  open,
  page,
}) => {
  await monitor.send('first', 'run.started', { prompt: 'Say hello' });
  await open('/');
  await link(page, 'Say hello').waitFor();
  await page.keyboard.press('3');
  await heading(page, 'Insights').waitFor();
  await page.keyboard.press('?');
  await role(page, 'checkbox', 'Use single-key shortcuts').press('Space');
  await page.keyboard.press('Escape');
  await page.getByRole('dialog').waitFor({ state: 'detached' });

  await page.keyboard.press('1');
  await find(page, 'sessions');
  expect(new URL(page.url()).pathname).toBe('/insights');
  await page.keyboard.press('Enter');
  await heading(page, 'Sessions').waitFor();
});
