import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import type { Page } from 'playwright-core';
import { expect } from 'vitest';

import { accessibilityIssues } from '../browser/support/accessibility.js';
import { it } from '../browser/support/fixtures.js';
import {
  assumeConnected,
  button,
  heading,
  link,
  navigate,
  press,
  role,
} from '../browser/support/page.js';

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
    const list = document.querySelector('article [role=group]');
    if (!list?.textContent.includes(${JSON.stringify(text)})) return;
    observer.disconnect();
    const frame = new ResizeObserver(() => {
      frame.disconnect();
      [...list.querySelectorAll('button')].find((button) => button.textContent.startsWith(${JSON.stringify(name)})).click();
    });
    frame.observe(list);
  }).observe(document.body, { childList: true, characterData: true, subtree: true })`);

const result = (page: Page, text: string) =>
  page.getByRole('article').getByText(new RegExp(`^${text}( ·)?$`));

it.beforeEach(async ({ monitor, open, page }) => {
  await monitor.send('first', 'run.started', { prompt: 'Say hello' });
  await monitor.idOf('first');
  await open();
  await heading(page, 'Working 1').waitFor();
});

it('a click on a card that has just arrived sends nothing, and a later one lets the agent continue', async ({
  monitor,
  page,
}) => {
  const sent = recordDecisions(page);
  await clickWhenShown(page, 'rm -r build', 'Deny');
  const agent = monitor.ask('ask', 'rm -r build');
  await page.getByText('You can also answer in the terminal').waitFor();
  await button(page, 'Allow').click();
  await result(page, 'Allowed').waitFor();
  expect(await agent).toContain('allow');
  expect(sent).toEqual([{ decision: { option: 'allow' } }]);
});

it('an answer shows as sent, as not confirmed after 30 seconds, and as allowed when the command has run', async ({
  monitor,
  page,
}) => {
  const use = { prompt_id: 'p', tool_name: 'Bash', tool_input: { command: 'make slow' } };
  const agent = monitor.hook('slow', 'PermissionRequest', { ...use, cwd: '/' });
  await button(page, 'Allow').click();
  await agent;
  await result(page, 'Sending…').waitFor();
  // An update from the monitor corrects the page's clock, and so undoes a jump.
  const seeOrJump = async (): Promise<boolean> => {
    if (await result(page, 'Not confirmed').isVisible()) return true;
    await page.evaluate('{ const { now } = Date; Date.now = () => now() + 30_000; }');
    return false;
  };
  await expect.poll(seeOrJump, { interval: 1500, timeout: 30_000 }).toBe(true);
  expect(await page.getByRole('article').innerText()).not.toContain('Allowed');
  await monitor.hook('slow', 'PostToolUse', use);
  await result(page, 'Allowed').waitFor();
});

it('a second try after a lost response has the same idempotency key, and succeeds', async ({
  monitor,
  page,
}) => {
  const agent = monitor.ask('lost', 'make lost');
  await button(page, 'Allow').waitFor();
  const shown = Promise.withResolvers<undefined>();
  await page.route('**/api/requests?*', (route) => shown.promise.then(() => route.continue()));
  await page.route('**/decision', (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await button(page, 'Allow').click();
  await page.getByRole('alert').getByText('isn’t responding').waitFor();
  expect(await agent).toContain('allow');

  const retry = page.waitForResponse('**/decision');
  await button(page, 'Allow').click();
  expect((await retry).status()).toBe(200);
  shown.resolve(undefined);
});

it('a new request is announced, takes no focus, and leaves room for the same words again', async ({
  monitor,
  page,
}) => {
  const log = () => role(page, 'log', 'Announcements').textContent();
  const agent = monitor.ask('ask', 'make again', { cwd: '/code/shop' });
  await expect.poll(log).toMatch(/wants to run a command$/);
  await button(page, 'Deny').waitFor();
  expect(await page.locator('article :focus, article:focus').count()).toBe(0);
  await button(page, 'Deny').click();
  await agent;
  await expect.poll(log, { timeout: 10_000 }).toBe('');
});

it('every request is announced, even in the same words or behind a dialog', async ({
  monitor,
  page,
}) => {
  // Stops announcements from expiring.
  await page.evaluate(`{
    const start = setTimeout;
    setTimeout = (run, ms) => (ms === 3000 ? 0 : start(run, ms));
  }`);
  await page.keyboard.press('?');
  const log = role(page.getByRole('dialog'), 'log', 'Announcements');
  const request = { kind: 'permission', prompt: 'make' };
  for (const count of [1, 2, 3]) {
    await monitor.send('first', 'attention.requested', request, { subject: 'Bash' });
    await expect.poll(() => log.getByText('wants to run a command').count()).toBe(count);
  }
});

it('a double click answers one request, its card keeps its size, and the keyboard alone answers the next one', async ({
  monitor,
  page,
}) => {
  const sent = recordDecisions(page);
  const first = monitor.ask('one', 'make one');
  await button(page, 'Allow').waitFor();
  const second = monitor.ask('two', 'make two');
  const place = await button(page, 'Answer').boundingBox();
  await page.clock.install();
  await button(page, 'Allow').dblclick();
  await page.getByRole('status').getByText('Allowed').waitFor();
  expect(await button(page, 'Answer').boundingBox()).toEqual(place);
  expect([await first, sent.length]).toEqual([expect.stringContaining('allow'), 1]);

  const next = page.getByRole('article').filter({ hasText: 'make two' });
  await button(next, 'Allow').waitFor();
  // The shortcut shows only once it works, and showing it moves no button.
  const readCard = async () => [
    await next.locator('kbd').isVisible(),
    (await button(next, 'Allow').boundingBox())?.width,
  ];
  const [isShown, width] = await readCard();
  await press(page, 'a', next);
  expect([isShown, await readCard()]).toEqual([false, [true, width]]);
  await page.keyboard.press('Enter');
  await button(next, 'Allow').click({ trial: true });
  expect(sent).toHaveLength(1);
  await page.keyboard.press('Control+Enter');
  expect(await second).toContain('allow');
});

it('on a phone, a row has no Allow, and opens its request as a sheet', async ({
  monitor,
  page,
}) => {
  await page.setViewportSize({ width: 390, height: 844 });
  const agent = monitor.ask('phone', 'make phone');
  await page.getByRole('article').waitFor();
  expect(await button(page, 'Allow').count()).toBe(0);
  await page.getByRole('article').getByRole('link').click();
  const sheet = role(page, 'dialog', 'Request');
  await heading(sheet, 'Allow this command?').waitFor();
  expect(await accessibilityIssues(page, 'dialog', [390])).toEqual([]);
  await button(sheet, 'Allow').click();
  expect(await agent).toContain('allow');
  await sheet.waitFor({ state: 'detached' });
});

it.for([
  ['many lines', `${'echo fine\n'.repeat(20)}rm -r work`, 'Show 9 more lines'],
  ['one long line', `echo ${'fine '.repeat(200)}; rm -r work`, 'Show 417 more characters'],
] as const)(
  'a command of %s can be allowed only after its end was shown',
  async ([, command, rest], { monitor, page }) => {
    const agent = monitor.ask('long', command);
    await button(page, rest).waitFor();
    expect(await button(page, 'Allow').count()).toBe(0);
    await clickWhenShown(page, 'rm -r work', 'Allow');
    await button(page, rest).click();
    await button(page, 'Deny').click();
    expect(await agent).toContain('deny');
  },
);

it('a card shows an edit as a diff with its marks, and is accessible', async ({
  monitor,
  page,
}) => {
  const agent = monitor.askToUse('edit', 'Edit', {
    file_path: `/${'long'.repeat(30)}/run.sh`,
    old_string: 'make one\nexit',
    new_string: 'make two\necho\u00a0[REDACTED:secret]\nTOKEN=papaya42\nexit',
  });
  await button(page, 'Allow').waitFor();
  const texts = (type: string) => page.locator(`[data-line=${type}] code`).allTextContents();
  expect(await texts('removed')).toEqual(['…make one']);
  expect(await texts('added')).toEqual([
    '…make two',
    'echo\\u00a0[REDACTED:secret]',
    'TOKEN=papaya42',
  ]);
  expect(await accessibilityIssues(page, 'article')).toEqual([]);
  await button(page, 'Allow').click();
  expect(await agent).toContain('allow');
});

it("a card that can't show its call has no Allow, and says where to allow it", async ({
  monitor,
  page,
}) => {
  const agent = monitor.ask('hidden', 'ls;'.repeat(200_000));
  await page.getByText('too large to show, so it can’t be allowed from here').waitFor();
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
  async ([, text], { monitor, page }) => {
    const agent = monitor.askToUse('plan', 'ExitPlanMode', { plan: text });
    const plan = role(page, 'document', 'Plan');
    // The plan has no elements until the script for Markdown has loaded.
    await plan.locator('> *').first().waitFor();
    expect(await plan.innerText()).toMatch(/papaya[^]*guava[^]*mango/);
    expect(await plan.locator('img, a').count()).toBe(0);
    await button(page, 'Request changes').click();
    await button(page, 'Send').click();
    expect(await agent).toContain('deny');
  },
);

it('a card shows the descriptions of choices', async ({ monitor, page }) => {
  const options = [{ label: 'North', description: 'Cheaper' }];
  const questions = [{ question: 'Where?', options }];
  const agent = monitor.askToUse('choice', 'AskUserQuestion', { questions });
  await page.getByRole('radio', { name: 'North Cheaper' }).check();
  await button(page, 'Answer').click();
  await agent;
});

it('a click that comes after an answer from elsewhere changes nothing, and the card says so', async ({
  monitor,
  page,
}) => {
  const agent = monitor.ask('late', 'make late');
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

it('a question that aepkit cannot answer has no buttons, and leads to the setting that changes this', async ({
  monitor,
  page,
}) => {
  await monitor.send(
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
  await link(page, '“Approve from here”').waitFor();
  expect(await button(page, 'Allow').count()).toBe(0);
  await monitor.send(
    'qwen',
    'attention.answered',
    { answer: {}, via: 'oob' },
    { agent: 'qwen-code', subject: 'asked' },
  );
  await page.getByText('Answered in the terminal').waitFor();
});

it('a question without options or fields takes free text', async ({ monitor, page }) => {
  await assumeConnected(page);
  const sent = recordDecisions(page);
  await monitor.send(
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
  monitor,
  page,
}) => {
  await assumeConnected(page);
  const sent = recordDecisions(page);
  const fields = [
    { id: 'parentNode', label: 'Count', type: 'number' },
    { id: 'pick', type: 'choice', choices: [{ id: 'w', label: 'W'.repeat(200) }] },
  ];
  await monitor.send(
    'form',
    'attention.requested',
    { kind: 'form', prompt: 'Which?', fields, respond_via: ['control'] },
    { id: 'form' },
  );
  await page.getByRole('spinbutton').fill('1.5');
  await button(page, 'Next').click();
  await page.getByRole('radio').check();
  expect(
    await page.evaluate(
      `[document.forms[0].scrollWidth > document.forms[0].clientWidth, document.forms[0].parentNode.tagName]`,
    ),
  ).toEqual([false, 'FIELDSET']);
  await button(page, 'Answer').click();
  await expect.poll(() => sent).toEqual([{ decision: { values: { parentNode: 1.5, pick: 'w' } } }]);
});

it('a form refuses a number that it would round, and still works after going back', async ({
  monitor,
  page,
}) => {
  await assumeConnected(page);
  const sent = recordDecisions(page);
  const fields = [{ id: 'name' }, { id: 'order', type: 'number' }];
  await monitor.send(
    'form',
    'attention.requested',
    { kind: 'form', prompt: 'Which?', fields, respond_via: ['control'] },
    { id: 'form' },
  );
  await button(page, 'Next').click();
  await page.getByRole('spinbutton').fill('1497549923779084301');
  await button(page, 'Back').click();
  await button(page, 'Next').click();
  await button(page, 'Answer').click();
  await page.getByRole('alert').getByText('too long to send exactly').waitFor();
  await page.getByRole('spinbutton').fill('9007199254740991');
  await button(page, 'Answer').click();
  await expect.poll(() => sent).toEqual([{ decision: { values: { order: 9007199254740991 } } }]);
});

it('an empty answer is not sent, and free text that equals the id of a choice is not sent as that choice', async ({
  monitor,
  page,
}) => {
  await assumeConnected(page);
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
  await monitor.send(
    'free',
    'attention.requested',
    { kind: 'form', prompt: 'How many?', fields, respond_via: ['control'] },
    { id: 'free' },
  );
  await button(page, 'Answer').click();
  await page.getByText('This question needs an answer.').waitFor();
  await role(page, 'radio', /^Something else/).check();
  await role(page, 'textbox', 'Your answer').fill('2');
  await button(page, 'Answer').click();
  await expect.poll(() => sent).toEqual([{ decision: { values: { count: '2 ' } } }]);
});

it('title and icon of the tab count questions, and the browser notifies a person who has allowed it', async ({
  monitor,
  page,
}) => {
  await page.evaluate(`document.hasFocus = () => false;
      globalThis.Notification = class {
        static shown = [];
        static requestPermission = async () => 'granted';
        constructor(title, { body }) { Notification.shown.push([title, body]); }
      }; undefined`);
  await link(page, 'Settings').click();
  await link(page, 'Notifications').click();
  await role(page, 'switch', /^Notify me/).click();
  await link(page, 'Now').click();
  const agent = monitor.ask('shop', 'make news');
  await button(page, 'Deny').waitFor();
  expect([await page.title(), await page.locator('link[rel=icon]').getAttribute('href')]).toEqual([
    '(1) Now · aepkit',
    'assets/icon-1.svg',
  ]);
  expect(await page.evaluate('Notification.shown')).toEqual([
    [expect.any(String), expect.stringMatching(/wants to run a command\nmake news$/)],
  ]);
  await button(page, 'Deny with a note').click();
  await page.getByLabel('Note for the agent').waitFor();
  await page.keyboard.type('Not today');
  await button(page, 'Deny').click();
  expect(await agent).toContain('Not today');

  await monitor.send('first', 'run.failed', { reason: 'crashed' });
  await expect.poll(() => page.evaluate('Notification.shown[1]')).toEqual(['Say hello', 'Crashed']);
});

it('a card ignores clicks after a new message or a banner pushes it down, and after another window uncovers an unused page', async ({
  monitor,
  page,
}) => {
  await assumeConnected(page);
  const expectDisabledBy = async (cause: () => Promise<unknown>): Promise<void> => {
    await button(page, 'Allow').click({ trial: true });
    await page.evaluate(`globalThis.wasDisabled = false;
        new MutationObserver(([{ target }]) => (wasDisabled ||= target.ariaDisabled === 'true')).observe(document.querySelector('article [role=group]'), { attributes: true })`);
    await cause();
    await expect.poll(() => page.evaluate('wasDisabled')).toBe(true);
  };
  await monitor.send(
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
  await navigate(page, `/s/${await monitor.idOf('first')}?tab=conversation`);
  await expectDisabledBy(() =>
    monitor.send('first', 'x.codex.message.replied', { text: 'One more thing' }),
  );
  await expectDisabledBy(() =>
    page.evaluate(`document.querySelector('main').prepend('aepkit was updated.')`),
  );
  await expectDisabledBy(() =>
    page.evaluate(
      `Object.defineProperty(navigator, 'userActivation', { value: { hasBeenActive: false } }); dispatchEvent(new Event('focus'))`,
    ),
  );
});
