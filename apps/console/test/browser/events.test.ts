import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { expect } from 'vitest';

import { it } from './support/fixtures.js';
import { button, heading, role } from './support/page.js';

skipUnless(hasChromium, NO_CHROMIUM);

it('the Event that the empty view suggests is accepted, and appears without a reload', async ({
  collector,
  open,
  page,
}) => {
  await open('/inspect');
  await heading(page, 'No Events yet').waitFor();
  const [, url = '', body] =
    /^curl (\S+)[^]*-d '(.*)'$/.exec(await page.getByText(/^curl /).innerText()) ?? [];
  expect(url).toBe(`${collector.url}/events`);
  const headers = { 'aep-version': '0.1', 'content-type': 'application/json' };
  expect((await fetch(url, { method: 'POST', headers, body: body ?? '' })).ok).toBe(true);
  await button(page, /session\.started hello/).click();
  await page.getByText('"aep://localhost/agent/hello"').waitFor();
});

it('a filter is checked as it is typed, and only a valid one applies', async ({
  collector,
  open,
  page,
}) => {
  await collector.send('first', 'run.started');
  await collector.send('first', 'run.finished');
  await open('/inspect');
  const rows = () => role(page, 'list', 'Events').getByRole('button').count();
  await button(page, /run\.finished/).waitFor();
  const filter = role(page, 'textbox', 'Filter');
  await filter.fill('{"type":');
  expect([await filter.getAttribute('aria-invalid'), new URL(page.url()).search]).toEqual([
    'true',
    '',
  ]);
  await filter.fill('{"type":"run.finished"}');
  await expect.poll(rows).toBe(1);
});

it('a hole in the sequence is a line of its own', async ({ collector, open, page }) => {
  await collector.send('first', 'run.started');
  await open('/inspect');
  await button(page, /run\.started/).waitFor();
  await collector.send('first', 'run.finished', {}, { seq: 4 });
  await page.getByText('Missing seq 1 to 3 of session first').waitFor();
});
