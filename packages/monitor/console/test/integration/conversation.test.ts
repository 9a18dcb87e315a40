import { readFile } from 'node:fs/promises';

import { MAX_PAGE_ROWS } from '@aepkit/model/api/client';
import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import type { Page } from 'playwright-core';
import { expect } from 'vitest';

import { createSampleWork, withoutText } from '../../scripts/sample-work.mjs';
import { accessibilityIssues } from '../browser/support/accessibility.js';
import { it } from '../browser/support/fixtures.js';
import type { TestMonitor } from '../browser/support/monitor.js';
import {
  button,
  choose,
  link,
  navigate,
  pageTitle,
  role,
  scrollTo,
} from '../browser/support/page.js';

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
  ...call(
    'Write',
    { file_path: '/shop/src/long.ts', content: 'line\n'.repeat(401) },
    { type: 'create' },
  ),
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
  monitor: TestMonitor,
  name: string,
  steps: readonly Step[],
): Promise<string> {
  await monitor.import(toEvents(name, steps));
  return `/s/${await monitor.idOf(name)}`;
}

const thread = (page: Page) => role(page, 'region', 'Conversation');
const findTop = async (page: Page, text: string): Promise<number> =>
  (await page.getByText(text, { exact: true }).last().boundingBox())?.y ?? NaN;
const expectVisible = (page: Page, text: string): Promise<void> =>
  expect.poll(() => findTop(page, text)).toSatisfy((top: number) => top > 90 && top < 900);

it('the conversation shows hostile and huge texts as text, in pages, and is accessible', async ({
  monitor,
  open,
  page,
  problems,
}) => {
  const hostile = await importSteps(monitor, 'hostile', HOSTILE);
  await open(hostile);
  await thread(page).getByText('"</style><script>alert(1)</script>"', { exact: true }).waitFor();
  expect(await thread(page).locator('img, a[href*=":"], script, b').count()).toBe(0);
  expect(await thread(page).locator('ol[start="7"] code').innerText()).toBe('make');
  expect(await thread(page).locator('tbody tr').count()).toBe(58);

  await button(page, /^Read src.a\.ts/).click();
  await role(page, 'region', 'Input').waitFor();
  expect(await accessibilityIssues(page)).toEqual([]);

  await button(page, 'Show 990,000 more characters').click();
  await button(page, 'Show 930,000 more characters').waitFor();
  await button(page, /^Show .* more/)
    .first()
    .click();
  await expect.poll(() => thread(page).locator('tbody tr').count()).toBe(558);
  expect(problems).toEqual([]);
});

it('Changes shows every file in one scroll, folds a long diff, and names a binary file', async ({
  monitor,
  open,
  page,
  problems,
}) => {
  const hostile = await importSteps(monitor, 'hostile', HOSTILE);
  await open(`${hostile}?tab=changes`);
  const file = (name: string) => role(page, 'region', name);
  await file('logo.png')
    .getByText(/binary/)
    .waitFor();
  await file('src/a.ts').getByRole('insertion').getByText('\\u202e').waitFor();
  expect(await accessibilityIssues(page)).toEqual([]);

  await button(file('src/long.ts'), 'Show 401 lines').click();
  await expect.poll(() => role(file('src/long.ts'), 'img', 'added').count()).toBe(401);
  await scrollTo(file('src/long.ts'), 1e6);
  await link(role(page, 'navigation', 'Files'), /^a\.ts/).click();
  await expect.poll(async () => (await file('src/a.ts').boundingBox())?.y).toBeGreaterThan(0);
  await file('src/a.ts').locator('[data-line]').first().locator('..').selectText();
  expect(await page.evaluate('getSelection().toString().trim()')).toBe('a = 1\na = \\u202e2');
  expect(problems).toEqual([]);
});

it('the saved HTML file has the whole session, and loads and runs nothing', async ({
  monitor,
  open,
  page,
}) => {
  const hostile = await importSteps(monitor, 'hostile', HOSTILE);
  await open(hostile);
  const saved = page.waitForEvent('download');
  await choose(page, 'Export as HTML');
  const html = await readFile(await (await saved).path(), 'utf8');

  expect(html).not.toMatch(/<(?:script|img|link|button)|href="(?!#)|url\(/);
  expect(html.match(/\| row \|/g)).toHaveLength(10_000);
  for (const text of ['Be &lt;b>hostile', 'hljs-string', 'binary', 'data-line="removed"']) {
    expect(html).toContain(text);
  }
});

it('the saved HTML file is named after the title, without its secret', async ({
  monitor,
  open,
  page,
}) => {
  const secret = `ghp_${'a1B2'.repeat(9)}`;
  await monitor.api.call('PUT /api/settings', { body: { capture: 'full' } });
  await monitor.send('leak', 'run.started', { prompt: `Push with ${secret}` }, { capture: 'full' });
  await open(`/s/${await monitor.idOf('leak')}`);
  await page.getByText(secret).first().waitFor();
  const saved = page.waitForEvent('download');
  await choose(page, 'Export as HTML');
  expect((await saved).suggestedFilename()).toBe('Push-with.html');
});

it('a hit opens on its words, in the middle of a long text', async ({ monitor, open, page }) => {
  const bury = (text: string) => `${'log\n\n'.repeat(200)}${text}\n\n${'log\n\n'.repeat(200)}`;
  await importSteps(monitor, 'hit', [
    ['run.started', { prompt: 'Build it' }],
    ...call('Bash', { command: 'grep -C400 ocelot' }, { stdout: bury('an ocelot, a red\n panda') }),
    say(bury('```js\nconst total = addTax(12);\n```')),
  ]);
  for (const [query, hit, selected] of [
    ['OCELOT', /an ocelot/, 'ocelot'],
    ['"red panda"', /red panda/, 'red\n panda'],
    ['"const total = addTax("', /addTax/, 'const total = addTax('],
  ] as const) {
    await open(`/sessions?q=${encodeURIComponent(query)}`);
    await link(page, hit).click();
    if (selected.startsWith('const')) await page.locator('.hljs-keyword').waitFor();
    await expect.poll(() => page.evaluate('getSelection().toString()')).toBe(selected);
    const top = await page.evaluate<number>(
      'getSelection().getRangeAt(0).getBoundingClientRect().top / innerHeight',
    );
    expect(top).toBeCloseTo(0.5, 0);
  }
});

it('the conversation opens at its end, follows, and keeps its place when other items load', async ({
  monitor,
  open,
  page,
}) => {
  const long = await importSteps(monitor, 'long', LONG);
  await open(long);
  await expectVisible(page, 'Remark 4.100');
  const steps = [...LONG, say('Followed'), say('Not followed')];
  await monitor.import(toEvents('long', steps.slice(0, -1), LONG.length));
  await expectVisible(page, 'Followed');

  // The page has no time to load anything between these two statements.
  const [first, top] = await page.evaluate<[string, number]>(`{
      const thread = document.querySelector('[aria-label=Conversation]');
      thread.scrollTop = 0;
      const text = thread.querySelector('p');
      [text.textContent, text.getBoundingClientRect().top];
    }`);
  await expect.poll(() => thread(page).locator('p').first().textContent()).not.toBe(first);
  await monitor.import(toEvents('long', steps, LONG.length + 1));
  await button(page, '1 new').waitFor();
  expect(await findTop(page, first)).toBeCloseTo(top, 0);
});

it('selecting text stops the conversation from following', async ({ monitor, open, page }) => {
  await open(await importSteps(monitor, 'long', LONG));
  await expectVisible(page, 'Remark 4.100');
  await thread(page).getByText('Remark 4.100').selectText();
  // The last scroll to the end can be reported after the selection.
  await page.evaluate(async () => {
    await new Promise(requestAnimationFrame);
    for (const element of document.querySelectorAll('main *')) {
      if (element.scrollTop > 0) element.dispatchEvent(new Event('scroll'));
    }
  });
  await monitor.import(toEvents('long', [...LONG, say('Later')], LONG.length));
  await button(page, '1 new').waitFor();
});

it('a prompt, a search and the keys lead to their places in a long conversation', async ({
  monitor,
  open,
  page,
}) => {
  const long = await importSteps(monitor, 'long', LONG);
  await open(long);
  await link(page, /Task 1/).click();
  await expectVisible(page, 'Remark 1.1');
  await button(page, 'Latest').click();
  await expectVisible(page, 'Remark 4.100');

  await navigate(page, '/sessions?q="Remark 2.50"');
  await link(page, /Remark 2\.50/).click();
  await expectVisible(page, 'Remark 2.50');
  await page.keyboard.press(']');
  await expectVisible(page, 'Remark 3.1');
});

it('a long run of steps folds, opens on request, and is opened by a link into it', async ({
  monitor,
  open,
  page,
}) => {
  const commands = Array.from({ length: 400 }, (_, index) =>
    call('Bash', { command: `echo ${index + 1}` }),
  );
  const path = await importSteps(monitor, 'busy', [
    ['run.started', { prompt: 'Count' }],
    ...commands.flat(),
    say('Counted'),
  ]);
  await open(path);
  await pageTitle(page, 'Count').waitFor();
  await expectVisible(page, 'Counted');
  await expect.poll(() => button(page, /^echo/).count()).toBe(8);
  await button(page, '392 more steps').click();
  await button(page, /^echo 400/).waitFor();

  await open(`${path}?call=200`);
  await expectVisible(page, 'echo 200');
});

it('a step pages through all of its calls', async ({ monitor, open, page }) => {
  const total = 30 + MAX_PAGE_ROWS + 1;
  const reads = Array.from({ length: total }, (_, index) =>
    call('Read', { file_path: `/f${index + 1}` }),
  );
  await open(await importSteps(monitor, 'reader', [['run.started', {}], ...reads.flat()]));
  await button(page, /^Read/).click();
  await button(page, `Show ${MAX_PAGE_ROWS} more tool calls`).click();
  await button(page, 'Show 1 more tool call').click();
  await page.getByText(`/f${total}`, { exact: true }).waitFor();
  expect(await page.locator('.step-content [data-row]').count()).toBe(total);
  expect(await button(page, /^Show/).count()).toBe(0);
});

it('a link to a call in a tab that no longer exists leads to it, whatever its payload', async ({
  monitor,
  open,
  page,
  problems,
}) => {
  const tool = { name: 'constructor', call_id: 'c' };
  const path = await importSteps(monitor, 'odd', [
    ['run.started', { prompt: 'Be odd' }],
    [
      'tool.requested',
      { tool, args_redacted: { old_string: 'old', new_string: 'x'.repeat(100_000) } },
    ],
    ['tool.failed', { tool, error: { message: { is: 'no string' } } }],
  ]);
  await open(`${path}?tab=timeline&turn=1&call=1&only=failed`);
  await thread(page).locator('[aria-current] button').click();
  await page.getByText(/^Show 96,0\d\d more characters/).waitFor();
  expect(problems).toEqual([]);
});

it('a session says how many of its Events are missing', async ({ monitor, open, page }) => {
  await monitor.send('gappy', 'run.started');
  await monitor.send('gappy', 'run.finished', {}, { seq: 4 });
  await open(`/s/${await monitor.idOf('gappy')}`);
  await page.getByText('This session is missing 3 Events').waitFor();
});

it('a session without text shows its turns and calls, and leads to the setting', async ({
  monitor,
  open,
  page,
}) => {
  await monitor.import(withoutText(createSampleWork(), 'a1'));
  await open(`/s/${await monitor.idOf('bare-a1')}`);
  await role(page, 'heading', 'Prompt 5').waitFor();
  await button(page, /Bash.*Failed.*\ds/)
    .last()
    .waitFor();
  expect(await page.evaluate('document.body.innerText')).not.toMatch(/undefined|null|NaN|\[object/);
  await link(page, 'Open Privacy settings').click();
  await role(page, 'radio', 'Save conversations').waitFor();

  await monitor.import(withoutText(createSampleWork(), 'd4'));
  await open(`/s/${await monitor.idOf('bare-d4')}?tab=changes`);
  await role(page, 'heading', 'This session has no saved text').waitFor();
});
