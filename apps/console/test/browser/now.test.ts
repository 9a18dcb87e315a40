import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { expect } from 'vitest';

import { it } from './support/fixtures.js';
import { button, heading, link, press, untilLive } from './support/page.js';
import { importSample } from './support/sample-work.js';

skipUnless(hasChromium, NO_CHROMIUM);

it('the page draws its frame before the collector answers, and keeps the header in its place', async ({
  collector,
  page,
}) => {
  await page.route('**/main.mjs', (route) => route.abort(), { times: 1 });
  await page.goto(`${collector.url}/settings`);
  const places = async (): Promise<unknown> => {
    await page.evaluate('document.fonts.ready');
    return Promise.all(['aepkit', 'Now', 'Trends'].map((name) => link(page, name).boundingBox()));
  };
  const withoutScript = await places();
  const answer = Promise.withResolvers<undefined>();
  await page.route('**/api/**', (route) => answer.promise.then(() => route.continue()));
  await page.reload();
  await heading(page, 'Settings').waitFor();
  expect(await places()).toEqual(withoutScript);
  answer.resolve(undefined);
  await heading(page, 'Connect your agents').waitFor();
});

it('the collector serves the licence of each library in the page', async ({ collector }) => {
  const sections = (await (await fetch(`${collector.url}/assets/licenses.txt`)).text()).split(
    '\n## ',
  );
  for (const name of ['preact', '@preact/signals', '@preact/signals-core', 'idb-keyval']) {
    expect(
      sections.find((section) => section.startsWith(`${name} - `)),
      name,
    ).toMatch(/Copyright/);
  }
});

it('the page says why the collector cannot list sessions yet, and shows them as soon as it can', async ({
  collector,
  open,
  page,
}) => {
  await collector.send('first', 'run.started', { prompt: 'Say hello' });
  const json = { error: 'catching-up', detail: 'the history is being upgraded' };
  await page.route('**/api/sessions?*', (route) => route.fulfill({ status: 503, json }));
  await open();
  await page.getByText('The history is being upgraded').waitFor();
  await page.unrouteAll();
  await page.getByText('Say hello').waitFor();
});

it('the page does not count an agent that waits for a prompt as one that asks', async ({
  collector,
  open,
  page,
}) => {
  await collector.hook('idle', 'SessionStart', { source: 'startup' });
  await open();
  await untilLive(page);
  await collector.hook('idle', 'Notification', {
    notification_type: 'idle_prompt',
    message: 'Claude is waiting for your input',
  });
  await link(page, /Your turn.*idle/).waitFor();
  expect(await page.title()).toBe('aepkit');
});

it('the list of sessions shows hostile text as text', async ({
  collector,
  open,
  page,
  problems,
}) => {
  await collector.send('first', 'run.started', { prompt: 'Say hello' });
  await collector.send('hostile', 'run.started', {
    prompt: `<img src=x onerror=alert(1)> \u202etxt.exe \u0000 ${'x'.repeat(1_000_000)}`,
  });
  await open();
  const hostile = page.getByText('<img src=x onerror=alert(1)> \\u202etxt.exe \\u0000');
  await hostile.waitFor();
  const sizes = await page.evaluate<string[]>(
    `[...document.querySelectorAll('a.strip')].map((strip) => strip.scrollWidth + ' ' + strip.scrollHeight)`,
  );
  expect([
    new Set(sizes).size,
    await page.evaluate('document.documentElement.scrollWidth'),
  ]).toEqual([1, 1440]);
  expect(problems).toEqual([]);
});

it('the ribbon of a session shows the waits that a person has answered', async ({
  collector,
  open,
  page,
}) => {
  const session = await importSample(collector, 'a1');
  await open();
  await page
    .locator(`[href="${session.slice(1)}"] [aria-label*="waited for you"] [data-tone=waited][d^=M]`)
    .waitFor();
});

it('the card of a permission prompt has its command, its reason and the call that failed before', async ({
  collector,
  open,
  page,
}) => {
  await importSample(collector, 'a1');
  await open();
  const card = page.locator('.card', {
    has: page.getByText('rm -rf build && npm run migrate', { exact: true }),
  });
  for (const text of [
    'The old build keeps a lock',
    'Before this, npm run migrate failed 3 times.',
  ]) {
    await card.getByText(text).waitFor();
  }
});

it('the page leads to a failure and its output by keyboard alone', async ({
  collector,
  open,
  page,
}) => {
  await importSample(collector, 'b2');
  const session = await importSample(collector, 'a1');
  await open();
  await page.locator('.strip .ribbon [data-tone][d^=M]').first().waitFor({ state: 'attached' });
  while ((await page.locator(`[href="${session.slice(1)}"]:focus`).count()) === 0) {
    await press(page, 'j', '[data-row]');
  }
  await page.keyboard.press('Enter');
  await page.locator('.talk .fold').first().waitFor();
  await page.keyboard.press('v');
  await button(page, 'Failed 3').waitFor();
  await page.keyboard.press('e');
  await page.getByRole('complementary', { name: 'Call' }).getByText('lock timeout').waitFor();
  await page.keyboard.press('e');
  await page.locator('.row[aria-current]', { hasText: '39 s' }).waitFor();
  await page.keyboard.press('E');
  await page.locator('.row[aria-current]', { hasText: '41 s' }).waitFor();
  await page.keyboard.press('Escape');
  await page.locator('.details').waitFor({ state: 'detached' });
  await press(page, 'j', '[data-row]');
  await press(page, 'ArrowDown', 'li:nth-child(2) > [data-row]');
  // All rows together are one stop.
  await press(page, 'Tab', '.card .btn.primary');
});

it('the page keeps "since you looked" up to date while an agent is busy', async ({
  collector,
  open,
  page,
}) => {
  await collector.send('first', 'run.started', { prompt: 'Say hello' });
  await page.clock.install();
  await open();
  await page.getByText('Since you looked').waitFor();
  await collector.send('busy', 'run.started');
  await collector.send('busy', 'run.failed', { reason: 'error' });
  for (let turn = 2; !(await page.locator('.since').innerText()).includes('1 failed'); turn += 1) {
    await collector.send('busy', 'run.started', { prompt: `Busy ${turn}` }, { run: `r${turn}` });
    await page.getByText(`Busy ${turn}`).waitFor();
    await page.clock.fastForward(2500);
  }
});

it('the page lists older sessions on request, however many there are', async ({
  collector,
  open,
  page,
}) => {
  const start = (index: number): object => ({
    aep: '0.1',
    id: `old-${index}`,
    type: 'session.started',
    source: 'aep://laptop/old',
    agent: 'codex',
    session: `old-${index}`,
    seq: 0,
    time: new Date(1e12 + index).toISOString(),
  });
  await collector.import(Array.from({ length: 201 }, (_, index) => start(index)));
  await collector.idOf('old-200');
  await open();
  await button(page, 'Show more').click();
  await button(page, 'Show older ones').click();
  await page.getByText('old-0', { exact: true }).waitFor();
});
