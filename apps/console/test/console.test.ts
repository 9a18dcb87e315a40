import { existsSync } from 'node:fs';
import { mkdir, readFile, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';

import { hookFolder } from '@aepkit/config/folders';
import { openSpool } from '@aepkit/spool';
import { hasChromium } from '@aepkit/testkit/browser';
import { needs } from '@aepkit/testkit/system';
import type { Page, Route } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';

import { accessibilityIssues, type OpenPage, PageTest, press } from './page-support.js';

/** Sessions of several agents in the last hours, with a failure that repeats. */
async function sampleWork() {
  const file = '../scripts/sample-work.mjs';
  return (await import(file)) as { events: object[]; withoutText: (session: string) => object[] };
}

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

/** Buttons of a view that open something, and what they open. */
const OVERLAYS: Readonly<Record<string, readonly (readonly [name: string, selector: string])[]>> = {
  session: [['More', '.menu']],
  find: [
    ['Shortcuts', 'dialog'],
    ['ask you', '.drawer'],
  ],
  trends: [['Table', '.cost .scroll']],
};

describe.skipIf(!hasChromium)('the page', { timeout: 120_000 }, () => {
  let test: PageTest;

  beforeAll(async () => {
    test = await PageTest.start();
  });

  afterEach(async () => {
    vi.useRealTimers();
    await test.reset();
  });

  afterAll(() => test.close());

  it('the page connects an agent, stores nothing readable before a person chooses that, and shows the first session automatically', async () => {
    const prompt = (text: string): Promise<Response> => {
      const body = JSON.stringify({
        session_id: 'first',
        hook_event_name: 'UserPromptSubmit',
        prompt: text,
      });
      return fetch(`${test.collector.url}/hooks/claude-code`, {
        method: 'POST',
        body,
        headers: { 'content-type': 'application/json' },
      });
    };
    await mkdir(test.dir.file('.claude'));
    const { page, problems } = await test.visit();
    await page.getByRole('button', { name: 'Connect Claude Code' }).click();
    await page.getByText('"UserPromptSubmit"').waitFor();
    expect(existsSync(test.dir.file('.claude/settings.json'))).toBe(false);
    await page.getByRole('button', { name: 'Add them' }).click();
    await page.getByRole('button', { name: 'Disconnect Claude Code' }).waitFor();
    expect(await readFile(test.dir.file('.claude/settings.json'), 'utf8')).toContain(
      'launch claude-code',
    );

    await prompt('Too early');
    await page.getByText('The first call is here').waitFor();
    await page.getByRole('button', { name: 'Confirm this choice' }).click();
    await page.getByText('Until you choose').waitFor({ state: 'detached' });
    await prompt('Look around');
    await page.getByText('Look around').waitFor();
    const saved = page.waitForResponse((response) => response.request().method() !== 'GET');
    await page.getByText('Everything, unchanged').click();
    await saved;
    await prompt('Use token=abc');
    await page.getByText('Use token=abc').waitFor();
    // Later tests find this session by its last prompt.
    await prompt('Say hello');
    await page.getByText('Say hello').waitFor();
    await page.getByRole('link', { name: 'See all sessions' }).click();
    expect(await page.getByRole('link', { name: /Working/ }).count()).toBe(1);
    const key = await test.token();
    expect(
      await (
        await fetch(`${test.collector.url}/api/export`, {
          headers: { authorization: `Bearer ${key}` },
        })
      ).text(),
    ).not.toContain('Too early');
    expect(problems).toEqual([]);
    expect(page.url()).not.toContain('code=');
  });

  it('the collector serves the licence of each library in the page', async () => {
    const sections = (
      await (await fetch(`${test.collector.url}/assets/licenses.txt`)).text()
    ).split('\n## ');
    for (const name of ['preact', '@preact/signals', '@preact/signals-core', 'idb-keyval']) {
      expect(
        sections.find((section) => section.startsWith(`${name} - `)),
        name,
      ).toMatch(/Copyright/);
    }
  });

  it('the set-up page says how many calls of an agent wait on disk', async () => {
    needs('symbolic links');
    const spool = await openSpool({ path: test.dir.file('waiting') });
    await spool.append([{ text: '{}' }, { text: '{}' }], 'codex');
    const link = join(hookFolder(test.collector.data), 'spool');
    // The collector has created its own spool, for the reserve.
    await rm(link, { recursive: true });
    // The collector cannot take the calls during this delivery.
    await spool.drain(async () => {
      await symlink(test.dir.file('waiting'), link);
      const { page } = await test.open('/settings');
      await page.getByText('Codex has 2 hook calls waiting on disk').waitFor();
    });
  });

  it('the page draws its frame before the collector answers, and keeps the header in its place', async () => {
    const { page } = await test.open('/settings', (tab) =>
      tab.route('**/main.mjs', (route) => route.abort(), { times: 1 }),
    );
    const places = async (): Promise<unknown> => {
      await page.evaluate('document.fonts.ready');
      return Promise.all(
        ['aepkit', 'Now', 'Trends'].map((name) => page.getByRole('link', { name }).boundingBox()),
      );
    };
    const withoutScript = await places();
    const answer = Promise.withResolvers<undefined>();
    await test.open('/settings', (tab) =>
      tab.route('**/api/**', (route) => answer.promise.then(() => route.continue())),
    );
    await page.getByRole('heading', { name: 'Settings' }).waitFor();
    expect(await places()).toEqual(withoutScript);
    answer.resolve(undefined);
    await page.getByRole('heading', { name: 'Connect your agents' }).waitFor();
  });

  it('the page says why the collector cannot list sessions yet, and shows them as soon as it can', async () => {
    const json = { error: 'catching-up', detail: 'the history is being upgraded' };
    const { page } = await test.open('/', (tab) =>
      tab.route('**/api/sessions?*', (route) => route.fulfill({ status: 503, json })),
    );
    await page.getByText('The history is being upgraded').waitFor();
    await test.reset();
    await page.getByText('Say hello').waitFor();
  });

  it('the page deletes a session after a confirmation', async () => {
    await test.tell('obsolete', 'run.started', { prompt: 'Forget this' });
    const { page } = await test.visit(`/s/${await test.keyOf('obsolete')}`);
    await page.getByRole('button', { name: 'More', exact: true }).click();
    await page.getByRole('button', { name: 'Delete' }).click();
    await page.getByText('aepkit deletes 1 turn and 0 calls for good').waitFor();
    await page.getByRole('button', { name: 'Cancel' }).click();
    await page.getByRole('dialog').waitFor({ state: 'detached' });
    await page.getByRole('button', { name: 'Delete' }).click();
    await page.getByRole('button', { name: 'Delete session' }).click();
    await page.getByRole('region', { name: 'Sessions' }).waitFor();
    await page.getByText('Forget this').waitFor({ state: 'detached' });
    const answer = await fetch(`${test.collector.url}/api/sessions?prefix=obsolete`);
    expect(await answer.json()).toMatchObject({ sessions: [] });
  });

  it('the page does not count an agent that waits for a prompt as one that asks', async () => {
    const { page } = await test.visit();
    const hook = (payload: object): Promise<Response> =>
      fetch(`${test.collector.url}/hooks/claude-code`, {
        method: 'POST',
        body: JSON.stringify({ session_id: 'idle', ...payload }),
        headers: { 'content-type': 'application/json' },
      });
    await hook({ hook_event_name: 'SessionStart', source: 'startup' });
    await hook({
      hook_event_name: 'Notification',
      notification_type: 'idle_prompt',
      message: 'Claude is waiting for your input',
    });
    await page.getByRole('link', { name: /Your turn.*idle/ }).waitFor();
    expect(await page.title()).toBe('aepkit');
  });

  it('the list of sessions shows hostile text as text', async () => {
    await test.tell('hostile', 'run.started', {
      prompt: `<img src=x onerror=alert(1)> \u202etxt.exe \u0000 ${'x'.repeat(1_000_000)}`,
    });
    const { page, problems } = await test.visit();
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

  it('the page stays connected if a prompt has a Unicode line separator', async () => {
    const { page } = await test.visit();
    await page.getByText('Live', { exact: true }).waitFor();
    // After a break, the page would get the prompt from this route.
    await page.route('**/api/sessions?*', (route) => route.abort());
    await test.tell('pasted', 'run.started', { prompt: 'Two\u2028lines' });
    await page.getByText('Two\\u2028lines').waitFor();
  });

  it('the page shows a call whose payload has unexpected members', async () => {
    const tool = { name: 'constructor', call_id: 'c' };
    await test.tell('odd', 'run.started', { prompt: 'Be odd' });
    await test.tell(
      'odd',
      'tool.requested',
      { tool, args_redacted: { old_string: 'old', new_string: 'x'.repeat(100_000) } },
      1,
    );
    await test.tell('odd', 'tool.failed', { tool, error: { message: { is: 'no string' } } }, 2);
    const { page, problems } = await test.visit(`/s/${await test.keyOf('odd')}?call=1`);
    await page.getByText(/^96,0\d\d more characters/).waitFor();
    await page.getByRole('button', { name: 'Show events' }).click();
    expect(problems).toEqual([]);
  });

  it('the page calls a cost an estimate only if the agent did not report it', async () => {
    const cost = { total: 2.5, currency: 'USD' };
    const models = [{ model: 'gpt-5', requests: 1, input: 800_000 }];
    await test.tell('paid', 'run.started');
    await test.tell('paid', 'tool.completed', { tool: { name: 'Read' } }, 1);
    await test.tell('paid', 'run.finished', { cost }, 2);
    const { page } = await test.visit(`/s/${await test.keyOf('paid')}?call=1`);
    await page.getByText('$2.50 reported').waitFor();
    await test.tell('paid', 'x.codex.run.usage', { models, cost }, 3);
    await test.tell('paid', 'run.started', {}, 4, { run: 'next' });
    await test.tell('paid', 'x.codex.run.usage', { models }, 5, { run: 'next' });
    // An open view loads costs only every few seconds.
    await test.open(`/s/${await test.keyOf('paid')}?turn=1&call=1`);
    for (const text of ['$6.00 estimate', 'cost as the agent reported it']) {
      await page.getByText(text).waitFor();
    }
  });

  it('the page says that an address was used before, and shows names and numbers only', async () => {
    const page = await test.browser.newPage();
    await page.goto(`${test.collector.url}/#code=used`);
    await page.getByText('This address was used before').waitFor();
    await page.getByRole('heading', { name: 'first' }).waitFor();
    expect(await page.getByText('Say hello').count()).toBe(0);
    await page.close();
  });

  describe('the page with sessions of several agents', () => {
    let key = 0;
    /** Views with an element that is there when all is loaded. */
    const views = (): Readonly<Record<string, readonly [path: string, loaded: string]>> => ({
      now: ['/', '.strip .ribbon [data-tone][d^=M]'],
      session: [`/s/${key}?tab=calls&turn=5&call=290`, '.details .repeats'],
      find: ['/find?text=migrate', '.facets button'],
      trends: ['/trends', '.fails .lines li'],
      setup: ['/settings', '#history .large'],
    });
    const openView = async (name: string): Promise<OpenPage> => {
      const [path, loaded] = views()[name] ?? ['/', 'main'];
      const opened = await test.visit(path);
      await opened.page.locator(loaded).first().waitFor({ state: 'attached' });
      return opened;
    };

    beforeAll(async () => {
      await test.import((await sampleWork()).events);
      key = await test.keyOf('a1');
    });

    it.each(['now', 'session', 'find', 'trends', 'setup'])(
      '%s meets WCAG 2.2 AA, fits 320 px, keeps to its policy and animates nothing',
      async (name) => {
        const { page, problems } = await openView(name);
        expect(await accessibilityIssues(page)).toEqual([]);
        for (const [opener, selector] of OVERLAYS[name] ?? []) {
          await page.getByRole('button', { name: opener }).first().click();
          await page.locator(selector).waitFor();
          expect(await accessibilityIssues(page, selector)).toEqual([]);
          if (opener !== 'Table') await page.keyboard.press('Escape');
        }
        expect([problems, await page.evaluate('document.getAnimations().length')]).toEqual([[], 0]);
      },
    );

    it('the ribbon of a session shows the waits that a person has answered', async () => {
      const { page } = await openView('now');
      await page
        .locator(`[href="s/${key}"] [aria-label*="waited for you"] [data-tone=waited][d^=M]`)
        .waitFor();
    });

    it('the card of a permission prompt has its command, its reason and the call that failed before', async () => {
      const { page } = await openView('now');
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

    it('the page leads to a failure and its output by keyboard alone', async () => {
      const { page } = await openView('now');
      while ((await page.locator(`[href="s/${key}"]:focus`).count()) === 0) {
        await press(page, 'j', '[data-row]');
      }
      await page.keyboard.press('Enter');
      await page.locator('.talk .fold').first().waitFor();
      await page.keyboard.press('v');
      await page.getByRole('button', { name: 'Failed 3', exact: true }).waitFor();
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

    it('the page finds words, narrows by a click, and opens the session at the row', async () => {
      const { page } = await test.visit('/find');
      await page.getByLabel('Words').fill('migrate');
      await page.getByRole('button', { name: /Commands/ }).click();
      await page.getByRole('heading', { name: '3 results in 1 turn' }).waitFor();
      expect(new URL(page.url()).search).toBe('?text=migrate&place=command');
      await page
        .getByRole('link', { name: /npm run migrate/ })
        .first()
        .press('Enter');
      await page.getByText('Same input, same error, 3 times').waitFor();
    });

    it('the page adds new hits to a search that a person follows', async () => {
      const { page } = await test.visit('/find?text=walrus');
      await page.getByRole('heading', { name: 'Nothing found' }).waitFor();
      await page.getByRole('button', { name: 'Follow new ones' }).click();
      for (const count of [1, 2]) {
        await test.tell(`walrus-${count}`, 'run.started', { prompt: 'Feed the walrus' });
        await page.getByRole('heading', { name: `in ${count} turn` }).waitFor();
      }
    });

    it('the page of a session says what its agent cannot report, also on a phone', async () => {
      const { page } = await test.visit(`/s/${await test.keyOf('c3')}`);
      await page.setViewportSize({ width: 390, height: 844 });
      await page.getByRole('button', { name: 'More', exact: true }).click();
      await page.getByRole('button', { name: 'What is missing?' }).click();
      await page
        .getByRole('dialog', { name: 'Limits with Gemini CLI' })
        .getByText('Answer permission prompts in the terminal')
        .waitFor();
    });

    it('the page keeps the name that a person gives to a session', async () => {
      const { page } = await test.visit(`/s/${await test.keyOf('b2')}`);
      await page.getByRole('button', { name: 'More', exact: true }).click();
      await page.getByRole('button', { name: 'Rename' }).click();
      await page.getByLabel('Name of the session').fill('Webhooks');
      await page.keyboard.press('Enter');
      await page.getByRole('heading', { name: 'Webhooks' }).waitFor();
      await page.getByRole('link', { name: 'Now' }).click();
      await page.getByRole('link', { name: /Webhooks/ }).waitFor();
    });

    it('the page shows kind, duration and repetition of calls if only names and numbers were stored', async () => {
      await test.import((await sampleWork()).withoutText('a1'));
      const { page } = await test.visit(`/s/${await test.keyOf('bare-a1')}`);
      await page.getByRole('link', { name: /Bash.*same as.*failed.*40 s/ }).waitFor();
      const rows = await page.locator('.row[data-row]').allInnerTexts();
      expect(
        rows.filter((row) => !/^\d\d:\d\d:\d\d\s+[A-Z]\w+\s.*\d s$/s.test(row.trim())),
      ).toEqual([]);
      expect(await page.evaluate('document.body.innerText')).not.toMatch(
        /undefined|null|NaN|\[object/,
      );
    });

    it('the page does not move rows in sight when others arrive', async () => {
      const send = (from: number): Promise<void> =>
        test.import(
          Array.from({ length: 40 }, (_, index) => {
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
          }),
        );
      await send(0);
      const { page } = await test.visit(`/s/${await test.keyOf('long')}?tab=calls`);
      await page.getByText('step 39', { exact: true }).waitFor();
      await page.getByText('step 39', { exact: true }).hover();
      await page.mouse.wheel(0, -300);
      await page.getByRole('button', { name: 'Follow', exact: true }).waitFor();
      await page.evaluate(
        `globalThis.shift = 0; new PerformanceObserver((list) => { for (const entry of list.getEntries()) shift += entry.value; }).observe({ type: 'layout-shift' })`,
      );
      const place = (): Promise<unknown> =>
        page.evaluate(
          `[...document.querySelectorAll('[data-row]')].find((row) => row.textContent.includes('step 25')).getBoundingClientRect().top`,
        );
      const before = await place();
      await send(40);
      await page.getByRole('button', { name: '40 new calls' }).waitFor();
      await page.locator('[aria-setsize="79"]').first().waitFor();
      expect([await place(), await page.evaluate('shift')]).toEqual([before, 0]);
    });

    it('the page stops following a working turn when a person jumps to its start', async () => {
      const { page } = await test.visit(`/s/${await test.keyOf('b2')}?tab=calls`);
      await page.locator('.row', { hasText: 'verify-signatures.md' }).waitFor();
      await page.locator('.overview .window').waitFor();
      // A render in the same frame can undo one jump, so the test may jump again.
      const jump = `document.querySelector('.flow').scrollTop = 0; document.querySelector('.tools > button').textContent`;
      await expect
        .poll(() => page.evaluate(jump), { timeout: 20_000, interval: 250 })
        .toBe('Follow');
    });

    it('the page opens a fold in its place, and leaves the focus on it', async () => {
      const { page } = await test.visit(`/s/${key}?tab=calls&turn=3`);
      const fold = page.locator('li[aria-posinset="21"] > button');
      await fold.focus();
      const place = await fold.boundingBox();
      const total = await fold.locator('..').getAttribute('aria-setsize');
      await page.keyboard.press('Enter');
      await page
        .locator(`li:not([aria-setsize="${total}"]) > [aria-expanded=true]:focus`)
        .waitFor();
      expect(await fold.boundingBox()).toEqual(place);
    });

    it('the page reaches the last of two million rows by the scrollbar', async () => {
      const total = 2_000_000;
      const { page } = await test.open(`/s/${key}?tab=calls&turn=1`, (opened) =>
        opened.route('**/rows?*', (route) => {
          const from = Number(new URL(route.request().url()).searchParams.get('from'));
          const rows = Array.from({ length: 200 }, (_, index) => ({
            kind: 'gap',
            at: 0,
            until: 0,
            events: from + index + 1,
          }));
          return route.fulfill({ json: { total, from, rows, counts: {} } });
        }),
      );
      await page.getByText('1 event missing').waitFor();
      await page.evaluate(`document.querySelector('.flow').scrollTop = 1e9`);
      expect((await page.getByText(/^2,?000,?000 events missing/).boundingBox())?.y).toBeLessThan(
        900,
      );
    });

    it('the page shows changes in a full page of rows, and ignores a slow answer for an earlier filter', async () => {
      const slow = Promise.withResolvers<Route>();
      let failed = 1;
      const answer = (events: number) => ({
        total: 200,
        from: 0,
        rows: Array(200).fill({ kind: 'gap', at: 0, until: 0, events }),
        counts: { failed: events },
      });
      await test.tell('full', 'run.started');
      await (
        await test.visit()
      ).page.route('**/rows?*', (route) =>
        route.request().url().includes('only=')
          ? slow.resolve(route)
          : route.fulfill({ json: answer(failed) }),
      );
      const { page } = await test.visit(`/s/${await test.keyOf('full')}`);
      await page.getByRole('button', { name: 'Failed 1', exact: true }).click();
      const route = await slow.promise;
      failed = 2;
      await page.getByRole('button', { name: 'All', exact: true }).click();
      await page.getByText('2 events missing').first().waitFor();
      await answerLate(page, route, answer(1));
      expect(await page.getByRole('button', { name: /^Failed/ }).innerText()).toMatch(/2$/);
      failed = 3;
      await test.tell('full', 'tool.requested', { tool: { name: 'Bash' } }, 1);
      await page.getByText('3 events missing').first().waitFor();
    });

    it('the page stays at the chosen call if the place of an earlier choice arrives late', async () => {
      const slow = Promise.withResolvers<Route>();
      const long = await test.keyOf('long');
      await (await test.visit()).page.route(/rows\?.*call=1&/, slow.resolve);
      const { page } = await test.visit(`/s/${long}?tab=calls&call=1`);
      const route = await slow.promise;
      await test.visit(`/s/${long}?tab=calls&call=55`);
      await page.locator('.row[aria-current]', { hasText: 'step 55' }).waitFor();
      await answerLate(page, route, { from: 0 });
      expect(await page.evaluate(`document.querySelector('.flow').scrollTop`)).toBeGreaterThan(
        1000,
      );
    });

    it('the page says if the most expensive turns cannot be loaded, and loads them on request', async () => {
      const { page } = await test.visit();
      // The page also loads again by itself, as when it connects. So fail until the click.
      await page.evaluate(
        `addEventListener('click', () => (globalThis.hasRetried = true), { capture: true, once: true })`,
      );
      await page.route('**/usage?by=turn&limit=3*', async (route) => {
        if (await page.evaluate<boolean>('globalThis.hasRetried === true')) await route.continue();
        else await route.fulfill({ status: 503, json: { detail: 'the disk is slow' } });
      });
      await test.visit('/trends');
      await page
        .getByRole('region', { name: 'What did it cost?' })
        .getByRole('button', { name: 'Try again' })
        .click();
      await page.getByText('Most expensive turns').waitFor();
    });

    it('the page asks for each sum of Trends once, and lets a person try a failed one again', async () => {
      const asked: string[] = [];
      const { page } = await test.open('/trends', async (opened) => {
        opened.on('request', (request) =>
          asked.push(...(/api\/(?:usage\?by=\w+|tools)/.exec(request.url()) ?? [])),
        );
        await opened.addInitScript(
          `addEventListener('click', () => (globalThis.hasClicked = true), true)`,
        );
        await opened.route('**/waits?*', async (route) => {
          if (await opened.evaluate<boolean>('globalThis.hasClicked === true')) {
            await route.continue();
          } else await route.fulfill({ status: 503, json: { detail: 'the disk is slow' } });
        });
      });
      for (const text of ['The disk is slow', 'in 7 days', 'calls failed']) {
        await page.getByText(text).first().waitFor();
      }
      await page.getByRole('button', { name: 'Try again' }).click();
      await page.getByText('Half of your answers').waitFor();
      expect(asked).toEqual([...new Set(asked)]);
    });

    it('the page needs one stream for several tabs', async () => {
      const { page: first } = await openView('now');
      const context = first.context();
      // This change shows that the stream of the first tab is open.
      await test.tell('tab', 'run.started', { prompt: 'First tab' });
      await first.getByText('First tab').waitFor();
      const streams: string[] = [];
      context.on(
        'request',
        (request) => request.url().includes('/api/changes') && streams.push(request.url()),
      );
      // A page without much in it, but with the same header.
      await first.evaluate(`for (let tab = 1; tab < 3; tab += 1) open('/s/0')`);
      await expect.poll(() => context.pages().length).toBe(3);
      const tabs = context.pages().slice(1);
      await Promise.all(tabs.map((tab) => tab.getByText('Live', { exact: true }).waitFor()));
      const asks = Number.parseInt(await first.title(), 10);
      await test.tell('tabs', 'attention.requested', { kind: 'input', prompt: 'Which tab?' });
      for (const tab of tabs) {
        await tab.getByRole('button', { name: `${asks + 1} ask you` }).waitFor();
      }
      expect(streams).toEqual([]);
      await Promise.all(tabs.map((tab) => tab.close()));
    });

    it('a tab whose first load fails recovers while another tab reads the stream', async () => {
      const { page: first } = await openView('now');
      await test.tell('reader', 'run.started', { prompt: 'Reads the stream' });
      await first.getByText('Reads the stream').waitFor();
      const second = await first.context().newPage();
      const json = { error: 'catching-up', detail: 'the history is busy' };
      await second.route('**/api/sessions?*', (route) => route.fulfill({ status: 503, json }), {
        times: 1,
      });
      await second.goto(test.collector.url);
      await second.getByText('The history is busy').waitFor();
      await test.tell('listener', 'run.started', { prompt: 'Only listens' });
      await second.getByText('Live', { exact: true }).waitFor();
      // The false clock of Playwright would also change the first tab.
      await second.evaluate('{ const { now } = Date; Date.now = () => now() + 61_000; }');
      await second.getByText('Reads the stream').waitFor();
      await second.close();
    });
  });

  // A browser keeps a false clock once it has one, so these tests come last.
  it('the page keeps "since you looked" up to date while an agent is busy', async () => {
    const { page } = await test.open('/', (opened) => opened.clock.install());
    await page.getByText('Since you looked').waitFor();
    await test.tell('busy', 'run.started');
    await test.tell('busy', 'run.failed', { reason: 'error' }, 1);
    for (let seq = 2; !(await page.locator('.since').innerText()).includes('1 failed'); seq += 1) {
      await test.tell('busy', 'run.started', { prompt: `Busy ${seq}` }, seq, { run: `r${seq}` });
      await page.getByText(`Busy ${seq}`).waitFor();
      await page.clock.fastForward(2500);
    }
  });

  it('the page does not search again when a person stops following', async () => {
    const { page } = await test.open('/find?text=narwhal', (tab) => tab.clock.install());
    await page.getByText('Live', { exact: true }).waitFor();
    await page.getByRole('heading', { name: 'Nothing found' }).waitFor();
    const counted = page.waitForEvent('requestfinished', (request) =>
      request.url().includes('/find/counts'),
    );
    await page.getByRole('button', { name: 'Follow new ones' }).click();
    await page.clock.runFor(3000);
    await counted;
    const searches: string[] = [];
    page.on(
      'request',
      (request) => request.url().includes('text=narwhal') && searches.push(request.url()),
    );
    await page.getByRole('button', { name: 'Following new ones' }).click();
    await page.clock.runFor(3000);
    // This request follows any that the click has caused.
    await page.evaluate(`fetch('/assets/icon.svg').then(() => undefined)`);
    expect(searches).toEqual([]);
  });

  it('a hidden tab that loses the stream tells other tabs a time in the future for its next attempt', async () => {
    const stream = Promise.withResolvers<Route>();
    const { page } = await test.open('/', (tab) =>
      Promise.all([
        tab.clock.install(),
        tab.route('**/api/changes*', stream.resolve, { times: 1 }),
      ]),
    );
    const route = await stream.promise;
    await page.evaluate(`Object.defineProperty(document, 'hidden', { value: true });
      globalThis.told = new Promise((resolve) => (new BroadcastChannel('aepkit key').onmessage = ({ data }) => resolve(data.connection))); undefined`);
    await page.clock.fastForward(30_000);
    await route.fulfill({ body: '' });
    const { since, retryAt } = await page.evaluate<{ since: number; retryAt: number }>('told');
    expect(retryAt).toBeGreaterThan(since);
  });

  it('the page connects again if the collector never answers the request for its stream', async () => {
    const unanswered = Promise.withResolvers<Route>();
    const { page } = await test.open('/', (tab) =>
      Promise.all([
        tab.clock.install(),
        tab.route('**/api/changes*', unanswered.resolve, { times: 1 }),
      ]),
    );
    await unanswered.promise;
    await page.clock.fastForward(41_000);
    await test.tell('unanswered', 'run.started', { prompt: 'On the second stream' });
    await page.getByText('On the second stream').waitFor();
  });

  it('the page closes its stream while it is hidden, and shows the latest state afterwards', async () => {
    const { page } = await test.open('/', (tab) => tab.clock.install());
    await page.evaluate(
      `void Object.defineProperty(document, 'hidden', { get: () => globalThis.away === true })`,
    );
    const look = (away: boolean): Promise<unknown> =>
      page.evaluate(
        `away = ${String(away)}; document.dispatchEvent(new Event('visibilitychange'))`,
      );
    await page.getByText('Say hello').waitFor();
    // This change shows that the stream is open.
    await test.tell('before', 'run.started', { prompt: 'Before you left' });
    await page.getByText('Before you left').waitFor();
    const closed = page.waitForEvent('requestfailed', (request) =>
      request.url().includes('/api/changes'),
    );
    await look(true);
    await page.clock.fastForward(61_000);
    await closed;
    const requests: string[] = [];
    page.on('request', (request) => requests.push(request.url()));
    await test.tell('away', 'run.started', { prompt: 'While you were away' });
    await page.clock.fastForward(3_600_000);
    expect(requests).toEqual([]);
    await look(false);
    await page.getByText('While you were away').waitFor();
  });

  it('the page shows the same sessions as a fresh page after a restart of the collector, and after an hour of sleep', async () => {
    const { page } = await test.open('/', (opened) => opened.clock.install());
    await page.getByText('Live', { exact: true }).waitFor();
    await page.evaluate('globalThis.isFirstLoad = true');
    // The first sign-in after the restart has a nonce that the collector does not know. The browser
    // must keep its key.
    await page.route('**/nonces', (route) => route.fulfill({ json: { nonce: 'old' } }), {
      times: 1,
    });
    await test.restart(async () => {
      await page.getByText('Not connected since').waitFor();
      expect(
        await page
          .getByRole('button', { name: 'Allow' })
          .first()
          .evaluate((button: { matches: (selector: string) => boolean }) =>
            button.matches(':disabled'),
          ),
      ).toBe(true);
      await page.clock.fastForward(60_000);
    });
    await test.tell('later', 'run.started', { prompt: 'After the break' });
    const strip = page.locator('.strip', { hasText: 'After the break' });
    await expect
      .poll(() => page.clock.fastForward(10_000).then(() => strip.count()), {
        timeout: 60_000,
        interval: 100,
      })
      .toBe(1);

    vi.useFakeTimers({ toFake: ['Date'], now: Date.now() + 3_600_000 });
    // Timers stand still during sleep.
    await page.clock.setSystemTime(Date.now());
    await page.clock.runFor(1000);
    await strip.waitFor({ state: 'detached' });
    const rows = (of: Page): Promise<string[]> =>
      of.locator('[data-row] :is(h3, .state span)').allTextContents();
    const before = await rows(page);
    expect(await page.evaluate('globalThis.isFirstLoad')).toBe(true);
    const { page: fresh } = await test.open();
    await fresh.getByText('After the break').waitFor();
    await expect.poll(() => rows(fresh)).toEqual(before);
  });

  it('the page lists older sessions on request, however many there are', async () => {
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
    await test.import(Array.from({ length: 201 }, (_, index) => start(index)));
    await test.keyOf('old-200');
    const { page } = await test.open();
    await page.getByRole('button', { name: 'Show more' }).click();
    await page.getByRole('button', { name: 'Show older ones' }).click();
    await page.getByText('old-0', { exact: true }).waitFor();
  });
});
