import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import type { Page, Route } from 'playwright-core';
import { expect } from 'vitest';

import { createSampleWork, withoutText } from '../../scripts/sample-work.mjs';
import { it } from '../browser/support/fixtures.js';
import { button, heading, link, navigate, press, role, scrollTo } from '../browser/support/page.js';
import { importSample } from '../browser/support/sample-work.js';

skipUnless(hasChromium, NO_CHROMIUM);

/**
 * Answers a request that a test has held back, and waits until the page has had two frames to draw
 * the answer.
 */
async function answerLate(page: Page, route: Route, json: object): Promise<void> {
  await Promise.all([
    page.waitForEvent('requestfinished', (request) => request === route.request()),
    route.fulfill({ json }),
  ]);
  await page.evaluate(
    `fetch('/assets/icon.svg').then(() => new Promise(requestAnimationFrame)).then(() => new Promise(requestAnimationFrame))`,
  );
}

const calls = (page: Page) => role(page, 'list', 'Tool calls');
const chosen = (page: Page, text: string) =>
  calls(page).locator('[aria-current]', { hasText: text });
const findTop = async (page: Page, text: string) =>
  (await page.getByText(text, { exact: true }).boundingBox())?.y;

/** Returns Events of a turn in which each call runs `step <seq>`. */
function countUp(from: number, count: number): object[] {
  return Array.from({ length: count }, (_, index) => {
    const seq = from + index;
    const data =
      seq === 0
        ? { prompt: 'Count up' }
        : { tool: { name: 'Bash' }, args_redacted: { command: `step ${seq}` } };
    return {
      aep: '0.1',
      id: `long-${seq}`,
      type: seq === 0 ? 'run.started' : 'tool.requested',
      source: 'aep://laptop/long',
      agent: 'codex',
      session: 'long',
      seq,
      run: 'r',
      capture: 'redacted',
      time: new Date().toISOString(),
      data,
    };
  });
}

it('the page shows a call whose payload has unexpected members', async ({
  collector,
  open,
  page,
  problems,
}) => {
  const tool = { name: 'constructor', call_id: 'c' };
  await collector.send('odd', 'run.started', { prompt: 'Be odd' });
  await collector.send('odd', 'tool.requested', {
    tool,
    args_redacted: { old_string: 'old', new_string: 'x'.repeat(100_000) },
  });
  await collector.send('odd', 'tool.failed', { tool, error: { message: { is: 'no string' } } });
  await open(`/s/${await collector.idOf('odd')}?tab=timeline&call=1`);
  await page.getByText(/^Show 96,0\d\d more characters/).waitFor();
  expect(problems).toEqual([]);
});

it('the page shows kind, duration and repetition of calls if only names and numbers were stored', async ({
  collector,
  open,
  page,
}) => {
  await collector.import(withoutText(createSampleWork(), 'a1'));
  await open(`/s/${await collector.idOf('bare-a1')}`);
  await link(page, /Bash.*Failed.*Rerun.*40s/).waitFor();
  const rows = await calls(page).getByRole('link').allInnerTexts();
  expect(rows.filter((row) => !/^\d\d:\d\d:\d\d\s+[A-Z]\w+\s.*\ds$/s.test(row.trim()))).toEqual([]);
  expect(await page.evaluate('document.body.innerText')).not.toMatch(/undefined|null|NaN|\[object/);
});

it('the page does not move rows in view when others arrive', async ({ collector, open, page }) => {
  await collector.import(countUp(0, 40));
  await open(`/s/${await collector.idOf('long')}?tab=timeline`);
  await page.getByText('step 39', { exact: true }).waitFor();
  await page.getByText('step 39', { exact: true }).hover();
  await scrollTo(calls(page), 300);
  await page.evaluate('new Promise(requestAnimationFrame)');
  await page.evaluate(
    `globalThis.shift = 0; new PerformanceObserver((list) => { for (const entry of list.getEntries()) shift += entry.value; }).observe({ type: 'layout-shift' })`,
  );
  const place = () => findTop(page, 'step 25');
  const before = await place();
  expect(before).toBeGreaterThan(0);
  await collector.import(countUp(40, 40));
  await button(page, '40 new').waitFor();
  await page.locator('[aria-setsize="79"]').first().waitFor();
  expect([await place(), await page.evaluate('shift')]).toEqual([before, 0]);
});

it('the page stops following a working turn when a person jumps to its start, even if it renders in the same frame', async ({
  collector,
  open,
  page,
}) => {
  await collector.import(countUp(0, 80));
  await open(`/s/${await collector.idOf('long')}?tab=timeline`);
  await page.getByText('step 79', { exact: true }).waitFor();
  // A new address causes a render, which comes before the scroll event of the jump.
  await page.evaluate(
    `document.querySelector('[aria-label="Tool calls"]').parentNode.parentNode.scrollTop = 0; dispatchEvent(new Event('popstate'))`,
  );
  await collector.import(countUp(80, 1));
  await button(page, '1 new').waitFor();
  expect(await findTop(page, 'step 1')).toBeGreaterThan(0);
});

it('the page opens a fold in its place, and leaves the focus on it', async ({
  collector,
  open,
  page,
}) => {
  const session = await importSample(collector, 'a1');
  await open(`${session}?tab=timeline&turn=3`);
  const fold = page.locator('li[aria-posinset="21"] > button');
  await fold.focus();
  const place = await fold.boundingBox();
  const total = await fold.locator('..').getAttribute('aria-setsize');
  await page.keyboard.press('Enter');
  await page.locator(`li:not([aria-setsize="${total}"]) > [aria-expanded=true]:focus`).waitFor();
  expect(await fold.boundingBox()).toEqual(place);
});

it('the page reaches the last of two million rows by the scrollbar', async ({
  collector,
  open,
  page,
}) => {
  await collector.send('huge', 'run.started');
  await collector.send('huge', 'run.finished');
  const total = 2_000_000;
  await page.route('**/rows?*', (route) => {
    const from = Number(new URL(route.request().url()).searchParams.get('from'));
    const rows = Array.from({ length: 200 }, (_, index) => ({
      kind: 'gap',
      at: 0,
      until: 0,
      events: from + index + 1,
    }));
    return route.fulfill({ json: { total, from, rows, counts: {} } });
  });
  await open(`/s/${await collector.idOf('huge')}?tab=timeline`);
  await page.getByText('1 event missing').waitFor();
  await scrollTo(calls(page), 1e9);
  expect((await page.getByText(/^2,?000,?000 events missing/).boundingBox())?.y).toBeLessThan(900);
});

it('the page shows changes in a full page of rows, and ignores a slow answer for an earlier filter', async ({
  collector,
  open,
  page,
}) => {
  const slow = Promise.withResolvers<Route>();
  let failed = 1;
  const answer = (events: number) => ({
    total: 200,
    from: 0,
    rows: Array(200).fill({ kind: 'gap', at: 0, until: 0, events }),
    counts: { failed: events },
  });
  await collector.send('full', 'run.started');
  await page.route('**/rows?*', (route) =>
    route.request().url().includes('only=')
      ? slow.resolve(route)
      : route.fulfill({ json: answer(failed) }),
  );
  await open(`/s/${await collector.idOf('full')}?tab=timeline`);
  await button(page, 'Failed 1').click();
  const route = await slow.promise;
  failed = 2;
  await button(page, 'All').click();
  await page.getByText('2 events missing').first().waitFor();
  await answerLate(page, route, answer(1));
  expect(await button(page, /^Failed/).innerText()).toMatch(/2$/);
  failed = 3;
  await collector.send('full', 'tool.requested', { tool: { name: 'Bash' } });
  await page.getByText('3 events missing').first().waitFor();
});

it('the page stays at the chosen call if the place of an earlier choice arrives late', async ({
  collector,
  open,
  page,
}) => {
  await collector.import(countUp(0, 80));
  const slow = Promise.withResolvers<Route>();
  const long = await collector.idOf('long');
  await page.route(/rows\?.*call=1&/, slow.resolve);
  await open(`/s/${long}?tab=timeline&call=1`);
  const route = await slow.promise;
  await navigate(page, `/s/${long}?tab=timeline&call=55`);
  await chosen(page, 'step 55').waitFor();
  await answerLate(page, route, { from: 0 });
  expect(await chosen(page, 'step 55').boundingBox()).toMatchObject({
    y: expect.toSatisfy((y: number) => y < 900),
  });
});

it('the keyboard alone leads from failure to failure, and from turn to turn', async ({
  collector,
  open,
  page,
}) => {
  await open(await importSample(collector, 'a1'));
  await button(page, 'Allow').waitFor();
  await page.keyboard.press('v');
  await role(page, 'region', 'Diffs').waitFor();
  await page.keyboard.press('v');
  await button(page, 'Failed 3').waitFor();
  await page.keyboard.press('e');
  const panel = role(page, 'complementary', 'Tool call');
  await panel.getByText('Rolled back').waitFor();
  await page.keyboard.press('e');
  await chosen(page, '39s').waitFor();
  await page.keyboard.press('Escape');
  await panel.waitFor({ state: 'detached' });
  await press(page, 'j', calls(page).locator('[data-row]'));
  await page.keyboard.press('[');
  await heading(page, /^Turn 4 of 5/).waitFor();
});

it('if only folders and requests have text, the other tabs say why, and lead to the setting', async ({
  collector,
  open,
  page,
}) => {
  await collector.import(withoutText(createSampleWork(), 'd4'));
  await open(`/s/${await collector.idOf('bare-d4')}`);
  for (const tab of [/^Conversation/, /^Changes/]) {
    await link(page, tab).click();
    await heading(page, 'Conversations aren’t being saved').waitFor();
  }
  await link(page, 'Open Privacy settings').click();
  await role(page, 'radio', 'Save conversations').waitFor();
});
