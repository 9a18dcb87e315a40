import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { expect } from 'vitest';

import { it } from './support/fixtures.js';
import { button } from './support/page.js';
import { importSample } from './support/sample-work.js';

skipUnless(hasChromium, NO_CHROMIUM);

it('the page says if the most expensive turns cannot be loaded, and loads them on request', async ({
  collector,
  open,
  page,
}) => {
  await importSample(collector, 'e5');
  // The page also loads again by itself, as when it connects. So fail until the click.
  await page.addInitScript(
    `addEventListener('click', () => (globalThis.hasRetried = true), { capture: true, once: true })`,
  );
  await page.route('**/usage?by=turn&limit=3*', async (route) => {
    if (await page.evaluate<boolean>('globalThis.hasRetried === true')) await route.continue();
    else await route.fulfill({ status: 503, json: { detail: 'the disk is slow' } });
  });
  await open('/trends');
  await button(page.getByRole('region', { name: 'What did it cost?' }), 'Try again').click();
  await page.getByText('Most expensive turns').waitFor();
});

it('the page asks for each sum of Trends once, and lets a person try a failed one again', async ({
  collector,
  open,
  page,
}) => {
  await importSample(collector, 'a1');
  const asked: string[] = [];
  page.on('request', (request) =>
    asked.push(...(/api\/(?:usage\?by=\w+|tools)/.exec(request.url()) ?? [])),
  );
  await page.addInitScript(`addEventListener('click', () => (globalThis.hasClicked = true), true)`);
  await page.route('**/waits?*', async (route) => {
    if (await page.evaluate<boolean>('globalThis.hasClicked === true')) {
      await route.continue();
    } else await route.fulfill({ status: 503, json: { detail: 'the disk is slow' } });
  });
  await open('/trends');
  for (const text of ['The disk is slow', 'in 7 days', 'calls failed']) {
    await page.getByText(text).first().waitFor();
  }
  await button(page, 'Try again').click();
  await page.getByText('Half of your answers').waitFor();
  expect(asked).toEqual([...new Set(asked)]);
});
