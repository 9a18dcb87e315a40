import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import type { Page } from 'playwright-core';
import { expect } from 'vitest';

import { accessibilityIssues } from './support/accessibility.js';
import { it } from './support/fixtures.js';
import { button, heading, link, navigate, press } from './support/page.js';

skipUnless(hasChromium, NO_CHROMIUM);

/** Returns the decisions that the page sends from now on. */
function recordDecisions(page: Page): unknown[] {
  const sent: unknown[] = [];
  page.on('request', (request) => {
    if (request.url().endsWith('/decision')) sent.push(request.postDataJSON());
  });
  return sent;
}

/**
 * Clicks a button in the first frame that shows a given string, like a person who aimed at
 * something else.
 */
const clickWhenShown = (page: Page, text: string, name: string): Promise<unknown> =>
  page.evaluate(`new MutationObserver((_, observer) => {
    const list = document.querySelector('.requests');
    if (!list.textContent.includes(${JSON.stringify(text)})) return;
    observer.disconnect();
    const frame = new ResizeObserver(() => {
      frame.disconnect();
      [...list.querySelectorAll('button')].find((button) => button.textContent === ${JSON.stringify(name)}).click();
    });
    frame.observe(list);
  }).observe(document.body, { childList: true, characterData: true, subtree: true })`);

it.beforeEach(async ({ collector, open, page }) => {
  await collector.send('first', 'run.started');
  await collector.idOf('first');
  await open();
  await page.getByText('No agent asks you').waitFor();
});

it('a click on a card that has just arrived sends nothing, and a later one lets the agent continue', async ({
  collector,
  page,
}) => {
  const sent = recordDecisions(page);
  await clickWhenShown(page, 'rm -r build', 'Deny');
  const agent = collector.ask('ask', 'rm -r build');
  await page.getByText('Also asked in its terminal').waitFor();
  await button(page, 'Allow').click();
  await page.getByText('Allowed here').waitFor();
  expect(await agent).toContain('allow');
  expect(sent).toEqual([{ decision: { option: 'allow' } }]);
});

it('an answer shows as sent, as not confirmed after 30 seconds, and as allowed when the command has run', async ({
  collector,
  page,
}) => {
  const use = { prompt_id: 'p', tool_name: 'Bash', tool_input: { command: 'make slow' } };
  const agent = collector.hook('slow', 'PermissionRequest', use);
  await button(page, 'Allow').click();
  await agent;
  await page.getByText('Allow sent').waitFor();
  await page.evaluate('{ const { now } = Date; Date.now = () => now() + 30_000; }');
  await page.getByText('Allow not confirmed').waitFor();
  expect(await page.locator('.card').innerText()).not.toContain('Allowed');
  await collector.hook('slow', 'PostToolUse', use);
  await page.getByText('Allowed here').waitFor();
});

it('the announcement for screen readers is empty after an answer, so that the same words can be said again', async ({
  collector,
  page,
}) => {
  const agent = collector.ask('ask', 'make again');
  await button(page, 'Deny').click();
  await agent;
  await expect.poll(() => page.locator('.sr-only[aria-live]').textContent()).toBe('');
});

it('a double click answers one question, its card shrinks, and the keyboard alone answers the next one', async ({
  collector,
  page,
}) => {
  const sent = recordDecisions(page);
  const first = collector.ask('one', 'make one');
  await button(page, 'Allow').waitFor();
  const second = collector.ask('two', 'make two');
  const place = await button(page, 'Allow').nth(1).boundingBox();
  await button(page, 'Allow').first().dblclick();
  await page.getByText('Allowed here').waitFor();
  expect(await first).toContain('allow');
  expect(sent).toHaveLength(1);
  expect((await button(page, 'Allow').boundingBox())?.y).toBeLessThan(place?.y ?? 0);
  await press(page, 'a', '.card:not(.settled)');
  await press(page, 'Tab', '.btn.primary');
  await button(page, 'Allow').click({ trial: true });
  await press(page, 'Enter', '.card.settled');
  expect(await second).toContain('allow');
});

it.for([
  ['many lines', `${'echo fine\n'.repeat(20)}rm -r work`, '9 more lines'],
  ['one long line', `echo ${'fine '.repeat(200)}; rm -r work`, '417 more characters'],
] as const)(
  'a command of %s can be allowed only after its end was shown',
  async ([, command, rest], { collector, page }) => {
    const agent = collector.ask('long', command);
    await button(page, rest).waitFor();
    expect(await button(page, 'Allow').count()).toBe(0);
    await clickWhenShown(page, 'rm -r work', 'Allow');
    await button(page, 'Show the rest').click();
    await button(page, 'Deny').click();
    expect(await agent).toContain('deny');
  },
);

it('a card shows an edit as a diff with its marks, and is accessible', async ({
  collector,
  page,
}) => {
  const agent = collector.askToUse('edit', 'Edit', {
    file_path: `/${'long'.repeat(30)}/run.sh`,
    old_string: 'make one\nexit',
    new_string: 'make two\necho\u00a0[REDACTED:secret]\nTOKEN=papaya42\nexit',
  });
  await page.getByText('wants to edit a file').waitFor();
  const texts = (selector: string) => page.locator(`.card ${selector}`).allTextContents();
  expect(await texts('.removed code')).toEqual(['make one']);
  expect(await texts('.added code')).toEqual([
    'make two',
    'echo\\u00a0[REDACTED:secret]',
    'TOKEN=papaya42',
  ]);
  expect(await accessibilityIssues(page, '.card')).toEqual([]);
  await button(page, 'Allow').click();
  expect(await agent).toContain('allow');
});

it("a card that can't show its call has no Allow, and says where to allow it", async ({
  collector,
  page,
}) => {
  const agent = collector.ask('hidden', 'ls;'.repeat(200_000));
  await page.getByText('too large to show. You can allow this only in the terminal').waitFor();
  expect(await button(page, 'Allow').count()).toBe(0);
  await button(page, 'Deny').click();
  await agent;
});

it.for([
  ['links and images', '[a](javascript:papaya "guava") ![b](http://x.example/mango.png)'],
  ['HTML', '<img src=papaya onerror=guava>\n\n<!-- mango -->'],
  ['definitions', '[a]: papaya\n[a]: guava\n\n```mango\n```'],
  ['extra cells', '| papaya |\n| - |\n| guava | mango |'],
] as const)(
  'a plan with %s shows all its words, and loads nothing',
  async ([, text], { collector, page }) => {
    const agent = collector.askToUse('plan', 'ExitPlanMode', { plan: text });
    const plan = page.locator('.markdown');
    // The plan has no elements until the script for Markdown has loaded.
    await plan.locator('> *').first().waitFor();
    expect(await plan.innerText()).toMatch(/papaya[^]*guava[^]*mango/);
    expect(await plan.locator('img, a').count()).toBe(0);
    await button(page, 'Ask for changes').click();
    await button(page, 'Send').click();
    expect(await agent).toContain('deny');
  },
);

it('a card shows the descriptions of choices', async ({ collector, page }) => {
  const options = [{ label: 'North', description: 'Cheaper' }];
  const questions = [{ question: 'Where?', options }];
  const agent = collector.askToUse('choice', 'AskUserQuestion', { questions });
  await page.getByRole('radio', { name: 'North Cheaper' }).check();
  await button(page, 'Answer').click();
  await agent;
});

it('a click that comes after an answer from elsewhere changes nothing, and the card says so', async ({
  collector,
  page,
}) => {
  const agent = collector.ask('late', 'make late');
  await button(page, 'Deny').waitFor();
  const shown = Promise.withResolvers<undefined>();
  await page.route('**/api/requests?*', (route) => shown.promise.then(() => route.continue()));
  await page.route('**/decision', async (route) => {
    await route.fetch({ postData: { decision: { option: 'allow' } } });
    await route.continue();
  });
  await button(page, 'Deny').click();
  await page.getByRole('alert').getByText('answered in the terminal or elsewhere').waitFor();
  shown.resolve(undefined);
  await page.getByText('Allowed elsewhere').waitFor();
  expect(await agent).toContain('allow');
});

it('a question that aepkit cannot answer has no buttons, and names the command that changes this', async ({
  collector,
  page,
}) => {
  await collector.send(
    'qwen',
    'attention.requested',
    {
      kind: 'permission',
      prompt: 'make',
      options: [{ id: 'allow', label: 'Allow' }],
      respond_via: ['oob'],
    },
    { agent: 'qwen-code', id: 'asked' },
  );
  await page.getByText('aep agents connect qwen-code --hold 60').hover();
  expect(await button(page, 'Allow').count()).toBe(0);
  await collector.send(
    'qwen',
    'attention.answered',
    { answer: {}, via: 'oob' },
    { agent: 'qwen-code', subject: 'asked' },
  );
  await page.getByText('Answered in the terminal').waitFor();
});

it('questions from the same folder have the titles of their sessions in the list', async ({
  collector,
  page,
}) => {
  const prompts = { left: 'Fix the cart', right: 'Update the prices' };
  for (const [id, prompt] of Object.entries(prompts)) {
    await collector.send(id, 'session.started', { cwd: '/code/store' });
    await collector.send(id, 'run.started', { prompt });
    await collector.send(
      id,
      'attention.requested',
      { kind: 'permission', prompt: 'npm test' },
      { id },
    );
  }
  for (const [id, prompt] of Object.entries(prompts)) {
    await heading(page.locator('.card', { hasText: 'in store' }), prompt).waitFor();
    await heading(page.locator('.strip', { hasText: prompt }), 'store').waitFor();
    await collector.send(id, 'attention.answered', { answer: {}, via: 'oob' }, { subject: id });
  }
  await heading(page, 'first').waitFor();
});

it('a question without options or fields takes free text', async ({ collector, page }) => {
  const sent = recordDecisions(page);
  await collector.send(
    'free',
    'attention.requested',
    { kind: 'input', prompt: 'Which name?', respond_via: ['control'] },
    { id: 'which' },
  );
  await page.getByRole('textbox', { name: 'Your answer' }).fill('Otter');
  await button(page, 'Answer').click();
  await expect.poll(() => sent).toEqual([{ decision: { text: 'Otter' } }]);
});

it('a form with hostile names and labels stays in its card, and sends its values', async ({
  collector,
  page,
}) => {
  const sent = recordDecisions(page);
  const fields = [
    { id: 'parentNode', label: 'Count', type: 'number' },
    { id: 'pick', type: 'choice', choices: [{ id: 'w', label: 'W'.repeat(200) }] },
  ];
  await collector.send(
    'form',
    'attention.requested',
    { kind: 'form', prompt: 'Which?', fields, respond_via: ['control'] },
    { id: 'form' },
  );
  await page.getByRole('spinbutton').fill('1.5');
  await page.getByRole('radio').check();
  expect(
    await page.evaluate(
      `[document.documentElement.scrollWidth, document.forms[0].parentNode.tagName]`,
    ),
  ).toEqual([1440, 'FIELDSET']);
  await button(page, 'Answer').click();
  await expect.poll(() => sent).toEqual([{ decision: { values: { parentNode: 1.5, pick: 'w' } } }]);
});

it('an empty answer is not sent, and free text that equals the id of a choice is not sent as that choice', async ({
  collector,
  page,
}) => {
  const sent = recordDecisions(page);
  const fields = [
    {
      id: 'count',
      type: 'select',
      required: true,
      other: true,
      choices: [
        { id: '1', label: 'Ten' },
        { id: '2', label: 'Twenty' },
      ],
    },
  ];
  await collector.send(
    'free',
    'attention.requested',
    { kind: 'form', prompt: 'How many?', fields, respond_via: ['control'] },
    { id: 'free' },
  );
  await button(page, 'Answer').click();
  await page.getByText('Choose an answer, or write your own.').waitFor();
  await page.getByPlaceholder('Something else').fill('2');
  await button(page, 'Answer').click();
  await expect.poll(() => sent).toEqual([{ decision: { values: { count: '2 ' } } }]);
});

it('title and icon of the tab count questions, and the browser notifies a person who has allowed it', async ({
  collector,
  page,
}) => {
  await page.evaluate(`document.hasFocus = () => false;
      globalThis.Notification = class {
        static shown = [];
        static requestPermission = async () => 'granted';
        constructor(title, { body }) { Notification.shown.push([title, body]); }
      }; undefined`);
  await link(page, 'Settings').click();
  await page.getByLabel('Notify me').click();
  await link(page, 'Now').click();
  const agent = collector.ask('shop', 'make news');
  await button(page, 'Deny').waitFor();
  expect([await page.title(), await page.locator('link[rel=icon]').getAttribute('href')]).toEqual([
    '1 asks you · aepkit',
    'assets/icon-1.svg',
  ]);
  expect(await page.evaluate('Notification.shown')).toEqual([['shop asks you', 'make news']]);
  await button(page, 'Deny, and say why').click();
  await page.getByLabel('Reason').fill('Not today');
  await button(page, 'Deny').click();
  expect(await agent).toContain('Not today');
});

it('a card ignores clicks after a new row or a notice pushes it down, and after another window uncovers an unused page', async ({
  collector,
  page,
}) => {
  const expectDisabledBy = async (cause: () => Promise<unknown>): Promise<void> => {
    await button(page, 'Allow').click({ trial: true });
    await page.evaluate(`globalThis.wasDisabled = false;
        new MutationObserver(([{ target }]) => (wasDisabled ||= target.ariaDisabled === 'true')).observe(document.querySelector('.requests'), { attributes: true })`);
    await cause();
    await expect.poll(() => page.evaluate('wasDisabled')).toBe(true);
  };
  await collector.send(
    'first',
    'attention.requested',
    {
      kind: 'permission',
      prompt: 'make',
      options: [{ id: 'allow', label: 'Allow' }],
      respond_via: ['control'],
    },
    { id: 'moved' },
  );
  // In a wide window, the card has a fixed place at the lower edge.
  await page.setViewportSize({ width: 800, height: 1200 });
  await navigate(page, `/s/${await collector.idOf('first')}`);
  await expectDisabledBy(() =>
    collector.send('first', 'tool.requested', { tool: { name: 'Read' } }),
  );
  await expectDisabledBy(() =>
    page.evaluate(`document.querySelector('#notices').append('The page was updated.')`),
  );
  await expectDisabledBy(() =>
    page.evaluate(
      `Object.defineProperty(navigator, 'userActivation', { value: { hasBeenActive: false } }); dispatchEvent(new Event('focus'))`,
    ),
  );
});
