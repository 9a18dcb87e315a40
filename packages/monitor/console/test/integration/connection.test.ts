import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import type { Route } from 'playwright-core';
import { expect, onTestFinished, vi } from 'vitest';

import { it } from '../browser/support/fixtures.js';
import { assumeConnected, button, heading, link } from '../browser/support/page.js';
import { importSample } from '../browser/support/sample-work.js';

skipUnless(hasChromium, NO_CHROMIUM);

it('the page stays connected if a prompt has a Unicode line separator', async ({
  monitor,
  open,
  page,
}) => {
  await monitor.send('first', 'run.started', { prompt: 'Say hello' });
  await open();
  await link(page, 'Say hello').waitFor();
  // After a break, the page would get the prompt from this route.
  await page.route('**/api/sessions?*', (route) => route.abort());
  await monitor.send('first', 'run.finished', { summary: 'Two\u2028lines' });
  await page.getByText('Two\\u2028lines').waitFor();
});

it('the page needs one stream for several tabs', async ({ monitor, open, page }) => {
  await monitor.send('first', 'run.started', { prompt: 'Say hello' });
  await open();
  await link(page, 'Say hello').waitFor();
  const context = page.context();
  // This change shows that the stream of the first tab is open.
  await monitor.send('tab', 'run.started', { prompt: 'First tab' });
  await page.getByText('First tab').waitFor();
  const streams: string[] = [];
  context.on(
    'request',
    (request) => request.url().includes('/api/changes') && streams.push(request.url()),
  );
  // A view without much in it, but with the same sidebar.
  await page.evaluate(`for (let tab = 1; tab < 3; tab += 1) open('/s/0')`);
  await expect.poll(() => context.pages().length).toBe(3);
  const tabs = context.pages().slice(1);
  await Promise.all(tabs.map((tab) => heading(tab, 'Session not found').waitFor()));
  await monitor.send('tabs', 'attention.requested', { kind: 'input', prompt: 'Which tab?' });
  for (const tab of tabs) {
    await link(tab, 'Now 1 waiting').waitFor();
  }
  expect(streams).toEqual([]);
});

it('a tab whose first load fails recovers while another tab reads the stream', async ({
  monitor,
  open,
  page,
}) => {
  await monitor.send('first', 'run.started', { prompt: 'Say hello' });
  await open();
  await link(page, 'Say hello').waitFor();
  await monitor.send('reader', 'run.started', { prompt: 'Reads the stream' });
  await page.getByText('Reads the stream').waitFor();
  const second = await page.context().newPage();
  const json = { error: 'catching-up', detail: 'the history is busy' };
  await second.route('**/api/sessions?*', (route) => route.fulfill({ status: 503, json }), {
    times: 1,
  });
  await second.goto(monitor.url);
  await second.getByText('The history is busy').waitFor();
  await monitor.send('listener', 'run.started', { prompt: 'Only listens' });
  await second.getByText('Only listens').waitFor();
  // Playwright's fake clock would also change the first tab.
  await second.evaluate('{ const { now } = Date; Date.now = () => now() + 61_000; }');
  await second.getByText('Reads the stream').waitFor();
});

it('Retry reconnects without waiting, in a tab that does not read the stream too', async ({
  monitor,
  open,
  page,
}) => {
  await monitor.send('first', 'run.started', { prompt: 'Say hello' });
  await page.clock.install();
  await open();
  await link(page, 'Say hello').waitFor();
  const second = await page.context().newPage();
  await second.goto(monitor.url);
  await link(second, 'Say hello').waitFor();
  await page.clock.pauseAt(Date.now() + 5000);
  await monitor.restart(() => second.getByText('Last updated').waitFor());
  await button(second, 'Retry').click();
  await second.getByText('Reconnecting…').waitFor({ state: 'detached' });
});

it('the page connects again if the monitor never answers the request for its stream', async ({
  monitor,
  open,
  page,
}) => {
  await monitor.send('first', 'run.started', { prompt: 'Say hello' });
  const unanswered = Promise.withResolvers<Route>();
  await page.clock.install();
  await page.route('**/api/changes*', unanswered.resolve, { times: 1 });
  await open();
  await unanswered.promise;
  await page.clock.fastForward(41_000);
  await monitor.send('unanswered', 'run.started', { prompt: 'On the second stream' });
  await page.getByText('On the second stream').waitFor();
});

it('the page closes its stream while it is hidden, and shows the latest state afterwards', async ({
  monitor,
  open,
  page,
}) => {
  await monitor.send('first', 'run.started', { prompt: 'Say hello' });
  await page.clock.install();
  await open();
  await page.evaluate(
    `void Object.defineProperty(document, 'hidden', { get: () => globalThis.away === true })`,
  );
  const look = (away: boolean): Promise<unknown> =>
    page.evaluate(`away = ${String(away)}; document.dispatchEvent(new Event('visibilitychange'))`);
  await page.getByText('Say hello').waitFor();
  // This change shows that the stream is open.
  await monitor.send('before', 'run.started', { prompt: 'Before you left' });
  await page.getByText('Before you left').waitFor();
  const closed = page.waitForEvent('requestfailed', (request) =>
    request.url().includes('/api/changes'),
  );
  await look(true);
  await page.clock.fastForward(61_000);
  await closed;
  const requests: string[] = [];
  page.on('request', (request) => requests.push(request.url()));
  await monitor.send('away', 'run.started', { prompt: 'While you were away' });
  await page.clock.fastForward(3_600_000);
  expect(requests).toEqual([]);
  await look(false);
  await page.getByText('While you were away').waitFor();
});

it('the page shows the same sessions as a fresh page after a restart of the monitor, and after an hour of sleep', async ({
  monitor,
  open,
  page,
}) => {
  await assumeConnected(page);
  await importSample(monitor, 'a1');
  await page.clock.install();
  await open();
  await button(page, 'Allow').click({ trial: true });
  await page.evaluate('globalThis.isFirstLoad = true');
  // The first sign-in after the restart has a nonce that the monitor does not know. The browser
  // must keep its key.
  await page.route('**/nonces', (route) => route.fulfill({ json: { nonce: 'old' } }), {
    times: 1,
  });
  await monitor.restart(async () => {
    await page.getByText('Reconnecting…').waitFor();
    expect(await button(page, 'Allow').isDisabled()).toBe(true);
    await page.clock.fastForward(60_000);
  });
  await monitor.send('later', 'run.started', { prompt: 'After the break' });
  const row = link(page, /^After the break/);
  await expect
    .poll(() => page.clock.fastForward(10_000).then(() => row.count()), {
      timeout: 60_000,
      interval: 100,
    })
    .toBe(1);

  vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 3_600_000 });
  onTestFinished(() => void vi.useRealTimers());
  // Timers stand still during sleep.
  await page.clock.setSystemTime(Date.now());
  await page.clock.runFor(1000);
  await page.getByText('No result', { exact: true }).first().waitFor({ state: 'attached' });
  const rows = (): Promise<string[]> => page.getByRole('main').getByRole('link').allTextContents();
  const before = await rows();
  expect(await page.evaluate('globalThis.isFirstLoad')).toBe(true);
  await open();
  await page.getByText('After the break').waitFor();
  await expect.poll(rows).toEqual(before);
});
