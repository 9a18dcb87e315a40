import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { expect } from 'vitest';

import { it } from './support/fixtures.js';
import { button, heading, link, untilLive } from './support/page.js';
import { importSample } from './support/sample-work.js';

skipUnless(hasChromium, NO_CHROMIUM);

it('the page finds words, narrows by a click, and opens the session at the row', async ({
  collector,
  open,
  page,
}) => {
  await importSample(collector, 'a1');
  await importSample(collector, 'h8');
  await open('/find');
  await page.getByLabel('Words').fill('migrate');
  await button(page, /Commands/).click();
  await heading(page, '3 results in 1 turn').waitFor();
  expect(new URL(page.url()).search).toBe('?text=migrate&place=command');
  await link(page, /npm run migrate/)
    .first()
    .press('Enter');
  await page.getByText('Same input, same error, 3 times').waitFor();
});

it('the page adds new hits to a search that a person follows', async ({
  collector,
  open,
  page,
}) => {
  await open('/find?text=walrus');
  await heading(page, 'Nothing found').waitFor();
  await button(page, 'Follow new ones').click();
  for (const count of [1, 2]) {
    await collector.send(`walrus-${count}`, 'run.started', { prompt: 'Feed the walrus' });
    await heading(page, new RegExp(`in ${count} turn`)).waitFor();
  }
});

it('the page does not search again when a person stops following', async ({ open, page }) => {
  await page.clock.install();
  await open('/find?text=narwhal');
  await untilLive(page);
  await heading(page, 'Nothing found').waitFor();
  const counted = page.waitForEvent('requestfinished', (request) =>
    request.url().includes('/find/counts'),
  );
  await button(page, 'Follow new ones').click();
  await page.clock.runFor(3000);
  await counted;
  const searches: string[] = [];
  page.on(
    'request',
    (request) => request.url().includes('text=narwhal') && searches.push(request.url()),
  );
  await button(page, 'Following new ones').click();
  await page.clock.runFor(3000);
  // This request follows any that the click has caused.
  await page.evaluate(`fetch('/assets/icon.svg').then(() => undefined)`);
  expect(searches).toEqual([]);
});
