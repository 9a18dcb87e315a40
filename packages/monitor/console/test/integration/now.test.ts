import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import type { Page } from 'playwright-core';
import { expect } from 'vitest';

import { it } from '../browser/support/fixtures.js';
import { button, heading, link, press, role } from '../browser/support/page.js';
import { importSample } from '../browser/support/sample-work.js';

skipUnless(hasChromium, NO_CHROMIUM);

const titles = (page: Page, group: string) => () =>
  role(page, 'region', group).getByRole('link').allTextContents();

it('the frame appears before the monitor answers', async ({ monitor, page }) => {
  await monitor.send('first', 'run.started');
  const answer = Promise.withResolvers<undefined>();
  await page.route('**/api/**', (route) => answer.promise.then(() => route.continue()));
  await page.goto(monitor.url);
  await heading(page, 'Now').waitFor();
  await role(page, 'progressbar', 'Loading').waitFor();
  answer.resolve(undefined);
  await heading(page, 'Working 1').waitFor();
});

it('the monitor serves the licence of each library and font in the page', async ({ monitor }) => {
  const read = async (file: string) => (await fetch(`${monitor.url}/assets/${file}`)).text();
  const sections = (await read('licenses.txt')).split('\n## ');
  for (const name of ['preact', '@preact/signals', 'idb-keyval', 'lucide-static']) {
    expect(
      sections.find((section) => section.startsWith(`${name} - `)),
      name,
    ).toMatch(/Copyright/);
  }
  expect(await read('OFL.txt')).toMatch(/Geist-Italic[^]*GeistMono/);
});

it('the page says why the monitor cannot list sessions yet, and shows them as soon as it can', async ({
  monitor,
  open,
  page,
}) => {
  await monitor.send('first', 'run.started', { prompt: 'Say hello' });
  const json = { error: 'catching-up', detail: 'the history is being upgraded' };
  await page.route('**/api/sessions?*', (route) => route.fulfill({ status: 503, json }));
  await open();
  await page.getByText('The history is being upgraded').waitFor();
  await page.unrouteAll();
  await link(page, 'Say hello').waitFor();
});

it('an idle notice is not a request', async ({ monitor, open, page }) => {
  await monitor.hook('idle', 'SessionStart', { source: 'startup' });
  await monitor.hook('idle', 'Notification', {
    notification_type: 'idle_prompt',
    message: 'Claude is waiting for your input',
  });
  await monitor.idOf('idle');
  await open();
  await role(page, 'region', 'Your turn').getByText('Waiting for the first prompt').waitFor();
  expect([await page.title(), await page.getByRole('article').count()]).toEqual([
    'Now · aepkit',
    0,
  ]);
});

it('hostile text in a row stays text, and keeps the size of the row', async ({
  monitor,
  open,
  page,
  problems,
}) => {
  await monitor.send('first', 'run.started', { prompt: 'Say hello' });
  await monitor.send('hostile', 'run.started', {
    prompt: `<img src=x onerror=alert(1)> ${'x'.repeat(1_000_000)}`,
  });
  await monitor.send('hostile', 'tool.requested', {
    tool: { name: 'Bash' },
    args_redacted: { command: 'cat \u202etxt.exe' },
  });
  await open();
  await link(page, /^<img src=x onerror=alert\(1\)>/).waitFor();
  await page.getByText('cat \\u202etxt.exe').waitFor();
  const sizes = await page
    .getByRole('listitem')
    .evaluateAll((rows) => rows.map((row) => `${row.scrollWidth} ${row.scrollHeight}`));
  expect([new Set(sizes).size, problems]).toEqual([1, []]);
});

it('a request is its row, opened, with the outcome so far and what led up to it', async ({
  monitor,
  open,
  page,
}) => {
  await importSample(monitor, 'cart');
  await open();
  const card = role(page, 'article', 'Fix cart totals that are off by a cent');
  await card.getByText('I’ll push the branch first.').waitFor();
  expect(await card.innerText()).toMatch(/Wants to run[^]*shop\s+fix\/rounding\s+Tests passed/);
  expect(await page.getByRole('listitem').count()).toBe(0);
});

it('a failure stays after its session has ended, until it is opened or dismissed', async ({
  monitor,
  open,
  page,
}) => {
  for (const name of ['Opened', 'Dismissed']) {
    await monitor.send(name, 'run.started', { prompt: name });
    await monitor.send(name, 'run.failed', { error: { message: 'No **luck**' } });
    await monitor.send(name, 'session.ended');
  }
  await monitor.idOf('Dismissed');
  await open();
  const row = page.getByRole('listitem').filter({ hasText: 'Dismissed' });
  await row.getByText('Failed · No luck').waitFor();
  await row.hover();
  await button(row, 'Dismiss').click();
  await row.waitFor({ state: 'detached' });
  await link(page, 'Opened Unread').click();
  await role(page, 'region', 'Conversation').waitFor();
  await link(page, 'Now').click();
  await heading(page, 'All clear').waitFor();
});

it('a crash names the command that was running', async ({ monitor, open, page }) => {
  await monitor.send('gone', 'run.started', { prompt: 'Backfill' });
  await monitor.send('gone', 'tool.requested', {
    tool: { name: 'Bash', call_id: 'a' },
    args_redacted: { command: 'python backfill.py' },
  });
  await monitor.send('gone', 'run.failed', { reason: 'crashed' });
  await open();
  await role(page, 'region', 'Your turn').getByText('Crashed during python backfill.py').waitFor();
});

it('rows keep their places while the pointer is on them', async ({ monitor, open, page }) => {
  await monitor.send('one', 'run.started', { prompt: 'One' });
  await monitor.send('two', 'run.started', { prompt: 'Two' });
  await open();
  await link(page, 'Two').hover();
  await monitor.send('one', 'run.finished', { summary: 'Finished' });
  await page.getByText('Done · Finished').waitFor();
  expect(await titles(page, 'Working')()).toEqual(['One', 'Two']);

  await heading(page, 'Now').hover();
  await expect.poll(titles(page, 'Your turn')).toEqual(['One']);
  expect(await titles(page, 'Working')()).toEqual(['Two']);
});

it('a list is one tab stop, and the keys lead into a session and back', async ({
  monitor,
  open,
  page,
}) => {
  for (const prompt of ['One', 'Two', 'Three']) {
    await monitor.send(prompt, 'run.started', { prompt }, { agent: 'other' });
  }
  await monitor.send('done', 'run.started', { prompt: 'Finished' }, { agent: 'other' });
  await monitor.send('done', 'run.cancelled', {}, { agent: 'other' });
  await open();
  await link(page, 'Finished').waitFor();
  await press(page, 'j', link(page, 'Finished'));
  await press(page, 'ArrowDown', link(page, 'One'));
  await press(page, 'j', link(page, 'Two'));
  await press(page, 'Shift+Tab', link(page, 'Finished'));
  await page.keyboard.press('Enter');
  await role(page, 'region', 'Conversation').waitFor();
  await page.keyboard.press('Escape');
  await heading(page, 'Now').waitFor();
});

it('limits are in the sidebar, and in the header on a phone', async ({ monitor, open, page }) => {
  const now = Date.now();
  const toLimits = (agent: string, usedPercent: number) => ({
    agent,
    title: agent,
    updatedAt: now,
    limits: [{ windowMs: 18_000_000, usedPercent, resetsAt: now + 9_000_000 }],
  });
  const json = { now, agents: [toLimits('Slow', 22), toLimits('Fast', 82)], sessions: [] };
  await page.route('**/api/limits', (route) => route.fulfill({ json }));
  await monitor.send('first', 'run.started');
  await open();
  const limits = role(page, 'region', 'Usage limits');
  expect(await limits.innerText()).toMatch(
    /Slow\s+resets \d\d:\d\d\s+5h\s+22%[^]*Fast\s+resets \d\d:\d\d\s+5h\s+82%/,
  );

  await page.setViewportSize({ width: 390, height: 844 });
  await button(page, /^Usage limits.*82%/).click();
  await page.getByRole('dialog').getByText('resets').first().waitFor();
});

it('the palette opens a session by its title, and lists a request without answering it', async ({
  monitor,
  open,
  page,
}) => {
  await importSample(monitor, 'b2');
  await importSample(monitor, 'cart');
  await open('/insights');
  await link(page, /^Now 1/).waitFor();
  await page.keyboard.press('Control+k');
  await role(role(page, 'group', 'Needs you'), 'option', /Fix cart totals/).waitFor();
  await page.getByRole('combobox').fill('guide webhooks');
  await page.getByRole('option', { name: /Rewrite the webhooks guide/, selected: true }).waitFor();
  await page.keyboard.press('Enter');
  await page.getByRole('heading', { level: 1, name: /Rewrite the webhooks guide/ }).waitFor();
  await link(page, /^Now 1/).waitFor();
});

it('single keys can be turned off', async ({ monitor, open, page }) => {
  await monitor.send('first', 'run.started', { prompt: 'Say hello' });
  await open();
  await link(page, 'Say hello').waitFor();
  await page.keyboard.press('2');
  await heading(page, 'Sessions').waitFor();
  await page.keyboard.press('?');
  await role(page, 'checkbox', 'Use single-key shortcuts').uncheck();
  await page.keyboard.press('Escape');
  await page.getByRole('dialog').waitFor({ state: 'detached' });
  await page.keyboard.press('1');
  expect(new URL(page.url()).pathname).toBe('/sessions');
});
