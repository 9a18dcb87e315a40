import { hasChromium } from '@aepkit/testkit/browser';
import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';

import { accessibilityIssues, PageTest, press, WIDE } from './page-support.js';

describe.skipIf(!hasChromium)('questions in the page', { timeout: 120_000 }, () => {
  let test: PageTest;
  let page: Page;
  /** Answers that the page has sent. */
  const sent: unknown[] = [];
  const button = (name: string) => page.getByRole('button', { name, exact: true });

  /**
   * Clicks a button in the first frame that shows a given string, like a person who aimed at
   * something else.
   */
  const clickOnSight = (text: string, name: string): Promise<unknown> =>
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

  beforeAll(async () => {
    test = await PageTest.start();
    await test.tell('first', 'run.started');
    await test.keyOf('first');
    ({ page } = await test.open());
    page.on(
      'request',
      (request) => request.url().endsWith('/decision') && sent.push(request.postDataJSON()),
    );
    await page.getByText('No agent asks you').waitFor();
  });

  afterEach(async () => {
    // An answered card stays while the pointer or the focus is there.
    await page.mouse.click(5, 800);
    await expect.poll(() => page.locator('.card').count(), { timeout: 20_000 }).toBe(0);
    sent.length = 0;
  });

  afterAll(() => test.close());

  it('a click on a card that has just arrived sends nothing, and a later one lets the agent continue', async () => {
    await clickOnSight('rm -r build', 'Deny');
    const agent = test.ask('ask', 'rm -r build');
    await page.getByText('Also asked in its terminal').waitFor();
    await button('Allow').click();
    await page.getByText('Allowed here').waitFor();
    expect(await agent).toContain('allow');
    expect(sent).toEqual([{ decision: { option: 'allow' } }]);
  });

  it('an answer shows as sent, as not confirmed after 30 seconds, and as allowed when the command has run', async () => {
    const use = { tool_name: 'Bash', tool_input: { command: 'make slow' } };
    const agent = test.hook('slow', 'PermissionRequest', use);
    await button('Allow').click();
    await agent;
    await page.getByText('Allow sent').waitFor();
    await page.evaluate('{ const { now } = Date; Date.now = () => now() + 30_000; }');
    await page.getByText('Allow not confirmed').waitFor();
    expect(await page.locator('.card').innerText()).not.toContain('Allowed');
    await test.hook('slow', 'PostToolUse', use);
    await page.getByText('Allowed here').waitFor();
  });

  it('the announcement for screen readers is empty after an answer, so that the same words can be said again', async () => {
    const agent = test.ask('ask', 'make again');
    await button('Deny').click();
    await agent;
    await expect.poll(() => page.locator('.sr-only[aria-live]').textContent()).toBe('');
  });

  it('a double click answers one question, its card shrinks, and the keyboard alone answers the next one', async () => {
    const first = test.ask('one', 'make one');
    await button('Allow').waitFor();
    const second = test.ask('two', 'make two');
    const place = await button('Allow').nth(1).boundingBox();
    await button('Allow').first().dblclick();
    await page.getByText('Allowed here').waitFor();
    expect(await first).toContain('allow');
    expect(sent).toHaveLength(1);
    expect((await button('Allow').boundingBox())?.y).toBeLessThan(place?.y ?? 0);
    await press(page, 'a', '.card:not(.settled)');
    await press(page, 'Tab', '.btn.primary');
    await button('Allow').click({ trial: true });
    await press(page, 'Enter', '.card.settled');
    expect(await second).toContain('allow');
  });

  it.each([
    ['many lines', `${'echo fine\n'.repeat(20)}rm -r work`, '9 more lines'],
    ['one long line', `echo ${'fine '.repeat(200)}; rm -r work`, '417 more characters'],
  ])(
    'a command of %s can be allowed only after its end was shown',
    async (_name, command, rest) => {
      const agent = test.ask('long', command);
      await button(rest).waitFor();
      expect(await button('Allow').count()).toBe(0);
      await clickOnSight('rm -r work', 'Allow');
      await button('Show the rest').click();
      await button('Deny').click();
      expect(await agent).toContain('deny');
    },
  );

  it('a card shows an edit as a diff with its marks, and is accessible', async () => {
    const agent = test.askToUse('edit', 'Edit', {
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
      'TOKEN=secret removed',
    ]);
    expect(await texts('.hidden-part')).toHaveLength(1);
    expect(await accessibilityIssues(page, '.card')).toEqual([]);
    await button('Allow').click();
    expect(await agent).toContain('allow');
  });

  it('a card with hidden code has no Allow, and says where to allow it', async () => {
    const agent = test.ask('hidden', 'TOKEN="$(touch MARK)" git status');
    await page.getByText('can run a command. You can allow this only in the terminal').waitFor();
    expect(await button('Allow').count()).toBe(0);
    await button('Deny').click();
    await agent;
  });

  it.each([
    ['links and images', '[a](javascript:papaya "guava") ![b](http://x.example/mango.png)'],
    ['HTML', '<img src=papaya onerror=guava>\n\n<!-- mango -->'],
    ['definitions', '[a]: papaya\n[a]: guava\n\n```mango\n```'],
    ['extra cells', '| papaya |\n| - |\n| guava | mango |'],
  ])('a plan with %s shows all its words, and loads nothing', async (_name, text) => {
    const agent = test.askToUse('plan', 'ExitPlanMode', { plan: text });
    const plan = page.locator('.markdown');
    // The plan has no elements until the script for Markdown has loaded.
    await plan.locator('> *').first().waitFor();
    expect(await plan.innerText()).toMatch(/papaya[^]*guava[^]*mango/);
    expect(await plan.locator('img, a').count()).toBe(0);
    await button('Ask for changes').click();
    await button('Send').click();
    expect(await agent).toContain('deny');
  });

  it('a card shows the descriptions of choices', async () => {
    const options = [{ label: 'North', description: 'Cheaper' }];
    const questions = [{ question: 'Where?', options }];
    const agent = test.askToUse('choice', 'AskUserQuestion', { questions });
    await page.getByRole('radio', { name: 'North Cheaper' }).check();
    await button('Answer').click();
    await agent;
  });

  it('a click that comes after an answer from elsewhere changes nothing, and the card says so', async () => {
    const agent = test.ask('late', 'make late');
    await button('Deny').waitFor();
    const shown = Promise.withResolvers<undefined>();
    await page.route('**/api/requests?*', (route) => shown.promise.then(() => route.continue()));
    await page.route('**/decision', async (route) => {
      await route.fetch({ postData: { decision: { option: 'allow' } } });
      await route.continue();
    });
    await button('Deny').click();
    await page.getByRole('alert').getByText('answered in the terminal or elsewhere').waitFor();
    shown.resolve(undefined);
    await page.getByText('Allowed elsewhere').waitFor();
    expect(await agent).toContain('allow');
    await page.unrouteAll({ behavior: 'wait' });
  });

  it('a question that aepkit cannot answer has no buttons, and names the command that changes this', async () => {
    await test.tell(
      'codex',
      'attention.requested',
      {
        kind: 'permission',
        prompt: 'make',
        options: [{ id: 'allow', label: 'Allow' }],
        respond_via: ['oob'],
      },
      0,
      { agent: 'codex', id: 'asked' },
    );
    await page.getByText('aep agents connect codex --hold 60').hover();
    expect(await button('Allow').count()).toBe(0);
    await test.tell('codex', 'attention.answered', { answer: {}, via: 'oob' }, 1, {
      agent: 'codex',
      subject: 'asked',
    });
    await page.getByText('Answered in the terminal').waitFor();
  });

  it('questions from the same folder show the same prompt and number as their session in the list', async () => {
    const prompts = { left: 'Fix the cart', right: 'Update the prices' };
    for (const [id, prompt] of Object.entries(prompts)) {
      await test.tell(id, 'session.started', { cwd: '/code/store' });
      await test.tell(id, 'run.started', { prompt }, 1);
      await test.tell(id, 'attention.requested', { kind: 'permission', prompt: 'npm test' }, 2, {
        id,
      });
    }
    for (const [id, prompt] of Object.entries(prompts)) {
      const name = `store #${await test.keyOf(id)}`;
      for (const place of ['.card', '.strip']) {
        await page
          .locator(place, { hasText: prompt })
          .getByRole('heading', { name, exact: true })
          .waitFor();
      }
      await test.tell(id, 'attention.answered', { answer: {}, via: 'oob' }, 3, { subject: id });
    }
    await page.getByRole('heading', { name: 'first', exact: true }).waitFor();
  });

  it('a question without options or fields takes free text', async () => {
    await test.tell(
      'free',
      'attention.requested',
      { kind: 'input', prompt: 'Which name?', respond_via: ['control'] },
      0,
      { id: 'which' },
    );
    await page.getByRole('textbox', { name: 'Your answer' }).fill('Otter');
    await button('Answer').click();
    await expect.poll(() => sent).toEqual([{ decision: { text: 'Otter' } }]);
    await test.tell('free', 'attention.answered', { answer: {}, via: 'oob' }, 1, {
      subject: 'which',
    });
  });

  it('a form with hostile names and labels stays in its card, and sends its values', async () => {
    const fields = [
      { id: 'parentNode', label: 'Count', type: 'number' },
      { id: 'pick', type: 'choice', choices: [{ id: 'w', label: 'W'.repeat(200) }] },
    ];
    await test.tell(
      'form',
      'attention.requested',
      { kind: 'form', prompt: 'Which?', fields, respond_via: ['control'] },
      0,
      { id: 'form' },
    );
    await page.getByRole('spinbutton').fill('1.5');
    await page.getByRole('radio').check();
    expect(
      await page.evaluate(
        `[document.documentElement.scrollWidth, document.forms[0].parentNode.tagName]`,
      ),
    ).toEqual([1440, 'FIELDSET']);
    await button('Answer').click();
    await expect
      .poll(() => sent)
      .toEqual([{ decision: { values: { parentNode: 1.5, pick: 'w' } } }]);
    await test.tell('form', 'attention.answered', { answer: {}, via: 'oob' }, 1, {
      subject: 'form',
    });
  });

  it('an empty answer is not sent, and free text that equals the id of a choice is not sent as that choice', async () => {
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
    await test.tell(
      'free',
      'attention.requested',
      { kind: 'form', prompt: 'How many?', fields, respond_via: ['control'] },
      0,
      { id: 'free' },
    );
    await button('Answer').click();
    await page.getByText('Choose an answer, or write your own.').waitFor();
    await page.getByPlaceholder('Something else').fill('2');
    await button('Answer').click();
    await expect.poll(() => sent).toEqual([{ decision: { values: { count: '2 ' } } }]);
    await test.tell('free', 'attention.answered', { answer: {}, via: 'oob' }, 1, {
      subject: 'free',
    });
  });

  it('title and icon of the tab count questions, and the browser notifies a person who has allowed it', async () => {
    await page.evaluate(`document.hasFocus = () => false;
      globalThis.Notification = class {
        static shown = [];
        static requestPermission = async () => 'granted';
        constructor(title, { body }) { Notification.shown.push([title, body]); }
      }; undefined`);
    await page.getByRole('link', { name: 'Settings' }).click();
    await page.getByLabel('Notify me').click();
    await page.getByRole('link', { name: 'Now' }).click();
    const agent = test.ask('shop', 'make news');
    await button('Deny').waitFor();
    expect([await page.title(), await page.locator('link[rel=icon]').getAttribute('href')]).toEqual(
      ['1 asks you · aepkit', 'assets/icon-1.svg'],
    );
    expect(await page.evaluate('Notification.shown')).toEqual([['shop asks you', 'make news']]);
    await button('Deny, and say why').click();
    await page.getByLabel('Reason').fill('Not today');
    await button('Deny').click();
    expect(await agent).toContain('Not today');
  });

  it('a card ignores clicks after a new row or a notice pushes it down, and after another window uncovers an unused page', async () => {
    const expectDisabledBy = async (cause: () => Promise<unknown>): Promise<void> => {
      await button('Allow').click({ trial: true });
      await page.evaluate(`globalThis.wasDisabled = false;
        new MutationObserver(([{ target }]) => (wasDisabled ||= target.ariaDisabled === 'true')).observe(document.querySelector('.requests'), { attributes: true })`);
      await cause();
      await expect.poll(() => page.evaluate('wasDisabled')).toBe(true);
    };
    await test.tell(
      'first',
      'attention.requested',
      {
        kind: 'permission',
        prompt: 'make',
        options: [{ id: 'allow', label: 'Allow' }],
        respond_via: ['control'],
      },
      1,
      { id: 'moved' },
    );
    // In a wide window, the card has a fixed place at the lower edge.
    await page.setViewportSize({ width: 800, height: 1200 });
    await test.visit(`/s/${await test.keyOf('first')}`);
    await expectDisabledBy(() =>
      test.tell('first', 'tool.requested', { tool: { name: 'Read' } }, 2),
    );
    await expectDisabledBy(() =>
      page.evaluate(`document.querySelector('#notices').append('The page was updated.')`),
    );
    await expectDisabledBy(() =>
      page.evaluate(
        `Object.defineProperty(navigator, 'userActivation', { value: { hasBeenActive: false } }); dispatchEvent(new Event('focus'))`,
      ),
    );
    await test.tell('first', 'attention.answered', { answer: {}, via: 'oob' }, 3, {
      subject: 'moved',
    });
    await page.setViewportSize(WIDE);
  });
});
