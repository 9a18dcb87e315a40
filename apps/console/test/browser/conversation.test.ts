import { readFile } from 'node:fs/promises';

import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import type { Page } from 'playwright-core';
import { expect } from 'vitest';

import { accessibilityIssues } from './support/accessibility.js';
import type { TestCollector } from './support/collector.js';
import { it } from './support/fixtures.js';
import { button, link, navigate, press } from './support/page.js';

skipUnless(hasChromium, NO_CHROMIUM);

type Step = readonly [type: string, data: object];

const START = Date.now() - 3_600_000;
const say = (text: string): Step => ['x.codex.message.replied', { text }];

function call(name: string, input: object, result: object = {}): Step[] {
  const tool = { name, call_id: JSON.stringify(input).slice(0, 100) };
  return [
    ['tool.requested', { tool, args_redacted: input }],
    ['tool.completed', { tool, result_redacted: result }],
  ];
}

/** Returns the Events of a session, one each second, from the step `first` on. */
function toEvents(session: string, steps: readonly Step[], first = 0): object[] {
  let turn = 0;
  const events = steps.map(([type, data], seq) => {
    if (type === 'run.started') turn += 1;
    return {
      aep: '0.1',
      id: `${session}-${seq}`,
      type,
      source: `aep://laptop/${session}`,
      agent: 'codex',
      session,
      seq,
      ...(turn > 0 && { run: `r${turn}` }),
      capture: 'redacted',
      time: new Date(START + seq * 1000).toISOString(),
      data,
    };
  });
  return events.slice(first);
}

const HOSTILE: readonly Step[] = [
  ['session.started', { cwd: '/shop' }],
  ['run.started', { prompt: 'Be <b>hostile</b>' }],
  say('<img src=x onerror=alert(1)> ![a](https://example.com/a.png) [b](javascript:alert(1))'),
  say('7. Run `make`\n\n```js\nconst a = "</style><script>alert(1)</script>"; // b\n```'),
  ...call('Read', { file_path: '/shop/src/a.ts' }),
  ...call('Write', { file_path: '/shop/logo.png', content: '\u0089PNG\u0000\u0000' }),
  ...call('Write', { file_path: '/shop/src/long.ts', content: 'line\n'.repeat(300) }),
  ...call('Edit', { file_path: '/shop/src/a.ts', old_string: 'a = 1', new_string: 'a = \u202e2' }),
  say(`| Name | Size |\n| - | -: |\n${'| row | 1 |\n'.repeat(10_000)}`),
  ['run.finished', { summary: 'x'.repeat(1_000_000) }],
];

/** Four turns with 100 messages each. */
const LONG = Array.from({ length: 4 }, (_, turn): Step[] => [
  ['run.started', { prompt: `Task ${turn + 1}` }],
  ...Array.from({ length: 100 }, (__, index) => say(`Remark ${turn + 1}.${index + 1}`)),
]).flat();

/** Imports a session, and returns its path in the page. */
async function importSteps(
  collector: TestCollector,
  name: string,
  steps: readonly Step[],
): Promise<string> {
  await collector.import(toEvents(name, steps));
  return `/s/${await collector.idOf(name)}`;
}

const findTop = async (page: Page, text: string): Promise<number> =>
  (await page.getByText(text, { exact: true }).last().boundingBox())?.y ?? NaN;
const expectVisible = (page: Page, text: string): Promise<void> =>
  expect.poll(() => findTop(page, text)).toSatisfy((top: number) => top > 200 && top < 900);

it('the conversation shows hostile and huge texts as text, in pages, and is accessible', async ({
  collector,
  open,
  page,
  problems,
}) => {
  const hostile = await importSteps(collector, 'hostile', HOSTILE);
  await open(hostile);
  await page.locator('.talk .hljs-string').waitFor();
  expect(await page.locator('.talk :is(img, a, script, b)').count()).toBe(0);
  expect(await page.locator('.talk ol[start="7"] code').innerText()).toBe('make');
  expect(await page.locator('.talk tbody tr').count()).toBe(58);

  await button(page, /Read src\/a\.ts/).click();
  await link(page, /Read src\/a\.ts/).waitFor();
  expect(await accessibilityIssues(page)).toEqual([]);

  await button(page, '990,000 more characters').click();
  await button(page, '930,000 more characters').waitFor();
  await page.locator('.table + .more').click();
  await expect.poll(() => page.locator('.talk tbody tr').count()).toBe(558);
  expect(problems).toEqual([]);
});

it('the tab Changes shows diffs in pages, names a binary file, and leads to the conversation', async ({
  collector,
  open,
  page,
  problems,
}) => {
  const hostile = await importSteps(collector, 'hostile', HOSTILE);
  await open(`${hostile}?tab=changes`);
  await page.getByText('This is a binary file.').waitFor();
  await button(page, /long\.ts/).click();
  await button(page, '100 more lines').click();
  await expect.poll(() => page.locator('.diff .added').count()).toBe(300);

  await button(page, /a\.ts/).click();
  await page.locator('.added mark', { hasText: '\\u202e2' }).waitFor();
  expect(await accessibilityIssues(page, '.session')).toEqual([]);
  await page.locator('.edit-head').click();
  await page.locator('.details .removed', { hasText: 'a = 1' }).waitFor();
  await button(page, /Edited logo\.png/).waitFor();
  expect(problems).toEqual([]);
});

it('the saved HTML file has the whole session, and loads and runs nothing', async ({
  collector,
  open,
  page,
}) => {
  const hostile = await importSteps(collector, 'hostile', HOSTILE);
  await open(hostile);
  await button(page, 'More').click();
  const saved = page.waitForEvent('download');
  await button(page, 'Save as HTML').click();
  const html = await readFile(await (await saved).path(), 'utf8');
  await press(page, 'Escape', '.menu > button');

  expect(html).not.toMatch(/<(?:script|img|link|button)|href="(?!#)|url\(/);
  expect(html.match(/\| row \|/g)).toHaveLength(10_000);
  for (const text of ['Be &lt;b>hostile', 'hljs-string', 'binary file', 'class="removed"']) {
    expect(html).toContain(text);
  }
});

it('the conversation opens at its end, follows, and keeps its place when other items load', async ({
  collector,
  open,
  page,
}) => {
  const long = await importSteps(collector, 'long', LONG);
  await open(long);
  await expectVisible(page, 'Remark 4.100');
  const steps = [...LONG, say('Followed'), say('Not followed')];
  await collector.import(toEvents('long', steps.slice(0, -1), LONG.length));
  await expectVisible(page, 'Followed');

  // The page has no time to load anything between these two statements.
  const [first, top] = await page.evaluate<[string, number]>(`{
      document.querySelector('.flow').scrollTop = 0;
      const text = document.querySelector('.talk p');
      [text.textContent, text.getBoundingClientRect().top];
    }`);
  await expect.poll(() => page.locator('.talk p').first().textContent()).not.toBe(first);
  await collector.import(toEvents('long', steps, LONG.length + 1));
  await page.getByText('Not followed').or(button(page, '↓ Latest')).first().waitFor();
  expect(await findTop(page, first)).toBeCloseTo(top, 0);
});

it('a turn, a search and the key v lead to their places in a long conversation', async ({
  collector,
  open,
  page,
}) => {
  const long = await importSteps(collector, 'long', LONG);
  await open(long);
  await button(page, /Task 1/).click();
  await expectVisible(page, 'Remark 1.1');
  await button(page, '↓ Latest').click();
  await expectVisible(page, 'Remark 4.100');

  await navigate(page, '/find?text="Remark 2.50"');
  await link(page, /Remark 2\.50/).click();
  await expectVisible(page, 'Remark 2.50');
  await page.locator('.turns [aria-current=true]', { hasText: 'Task 2' }).waitFor();
  await page.keyboard.press('v');
  await page.locator('.turn-start', { hasText: 'Task 2' }).waitFor();
});
