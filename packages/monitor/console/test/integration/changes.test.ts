// Reviewing in the Changes tab, from the click to the agent's plugin.
import { LISTEN_TYPE } from '@aepkit/agents/hook-client/protocol';
import { createId } from '@aepkit/envelope';
import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import type { Page } from 'playwright-core';
import { expect } from 'vitest';

import { accessibilityIssues } from '../browser/support/accessibility.js';
import { it } from '../browser/support/fixtures.js';
import type { TestMonitor } from '../browser/support/monitor.js';
import { button, heading, link, role } from '../browser/support/page.js';

skipUnless(hasChromium, NO_CHROMIUM);

const CART = ['export function total(lines) {', '  const net = sum(lines);', '  return net;', '}'];

/** Starts a turn of OpenCode that has created `src/cart.ts`. */
async function startSession(monitor: TestMonitor, session = 'shop') {
  await monitor.api.call('PUT /api/settings', { body: { capture: 'redacted', replies: true } });
  const hook = (name: string, members = {}) =>
    monitor.postHook(
      'opencode',
      JSON.stringify({ session_id: session, hook_event_name: name, ...members }),
    );
  const edit = async (name: string, change: string, header: string, lines: string[]) => {
    const path = `/shop/${name}`;
    const call = { tool_name: 'edit', tool_call_id: createId(), tool_input: { filePath: path } };
    const [added, removed] = ['+', '-'].map((sign) => lines.filter(([s]) => s === sign).length);
    const diff = `@@ ${header} @@\n${lines.join('\n')}\n`;
    const diffs = [{ path, change, form: 'exact', added, removed, diff }];
    await hook('PreToolUse', call);
    await hook('PostToolUse', { ...call, tool_response: { diffs } });
  };
  const create = (name: string, lines: string[]) =>
    edit(
      name,
      'added',
      `-0,0 +1,${lines.length}`,
      lines.map((line) => `+${line}`),
    );
  await hook('SessionStart', { cwd: '/shop' });
  await hook('UserPromptSubmit', { prompt: `Build the ${session}` });
  await create('src/cart.ts', CART);
  /** Returns the next prompt, as the plugin gets it. */
  const listen = () =>
    monitor.postHook('opencode', session, LISTEN_TYPE).then(
      async (response) => ((await response.json()) as { message?: { text: string } }).message?.text,
      () => undefined,
    );
  return { hook, edit, create, listen, path: `/s/${await monitor.idOf(session)}?tab=changes` };
}

const line = (page: Page, text: string) => page.locator('[data-line]', { hasText: text });
const editor = (page: Page, lines: string) => role(page, 'textbox', `Comment on ${lines}`);

async function write(page: Page, lines: string, text: string): Promise<void> {
  await editor(page, lines).fill(text);
  await button(page, 'Save comment').click();
}

it('comments by mouse and keyboard survive a reload and an edit, and arrive as one reply', async ({
  monitor,
  open,
  page,
  problems,
}) => {
  const { hook, edit, listen, path } = await startSession(monitor);
  const prompt = listen();
  await open(path);
  const number = { position: { x: 14, y: 10 } };
  await line(page, 'const net').hover(number);
  await page.mouse.down();
  await line(page, 'return net').hover(number);
  await page.mouse.up();
  await write(page, 'lines 2-3', 'Round this.');
  await page.keyboard.press('ArrowUp');
  await page.keyboard.press('ArrowUp');
  await page.keyboard.press('c');
  await editor(page, 'line 1').pressSequentially('Add types.');
  expect(await accessibilityIssues(page)).toEqual([]);

  await edit('src/cart.ts', 'modified', '-3,1 +3,1', ['-  return net;', '+  return net + tax;']);
  await hook('Stop');
  await page.reload();
  await role(page, 'group', 'Comment on lines 2-3').getByText('as it was when you').waitFor();
  await line(page, 'export function').click(number);
  await editor(page, 'line 1').press('Escape');
  await role(page, 'textbox', 'Message').fill('Nearly there.');
  await button(page, 'Preview').click();
  const preview = await role(page, 'region', 'Text of the reply').textContent();
  expect(preview).toMatch(
    /Nearly there\.\n\n1\. src\/cart\.ts, line 1:[^]*> {5}\+ {3}return net;\n\nRound/,
  );
  await button(page, 'Cancel').click();
  await button(page, 'Send 2 comments').click({ trial: true });
  await role(page, 'textbox', 'Message').press('Control+Enter');
  expect(await prompt).toBe(preview);

  await heading(page, 'You’re up to date').waitFor();
  await hook('UserPromptSubmit', { prompt: preview });
  await role(page, 'region', 'Your review').waitFor({ state: 'detached' });
  expect(problems).toEqual([]);
});

it('a review covers only the edits that were shown, on every device', async ({
  monitor,
  open,
  page,
  newPage,
}) => {
  const { create, path } = await startSession(monitor);
  await open(path);
  await line(page, 'const net').click();
  await create('src/tax.ts', ['export const TAX = 19;']);
  await button(page, 'Show new changes').waitFor();
  expect(await role(page, 'region', 'src/tax.ts').count()).toBe(0);
  await button(page, 'Mark as reviewed').click();
  await line(page, 'TAX = 19').waitFor();

  const other = await newPage();
  await other.goto(monitor.url + path + new URL(await monitor.signInAddress()).hash);
  await heading(other, '1 file since your last review').waitFor();
  expect(await role(other, 'region', 'src/cart.ts').count()).toBe(0);
  await button(page, 'Mark as reviewed').click();
  await heading(other, 'You’re up to date').waitFor();
  await link(other, /^cart\.ts/).click();
  await line(other, 'const net').waitFor();

  const body = { reviewed: 'made-up' };
  const mark = monitor.api.call('PUT /api/sessions/{sessionId}/marks', { sessionId: 1, body });
  await expect(mark).rejects.toMatchObject({ code: 'unknown-edit' });
});

it('on a phone, taps choose a range, and a review that is not sent stays a draft', async ({
  monitor,
  browser,
}) => {
  const { hook, listen, path } = await startSession(monitor);
  void listen();
  const viewport = { width: 390, height: 844 };
  await using context = await browser.newContext({ viewport, hasTouch: true, isMobile: true });
  const page = await context.newPage();
  await page.goto(monitor.url + path + new URL(await monitor.signInAddress()).hash);
  await line(page, 'const net').tap();
  await editor(page, 'line 2').waitFor();
  await line(page, 'export function').tap();
  await write(page, 'lines 1-2', 'Rename these.');

  const send = button(page, 'Send 1 comment');
  await page.route('**/replies', (route) =>
    route.request().method() === 'POST' ? route.abort() : route.continue(),
  );
  await send.tap();
  await page.getByRole('alert').getByText('isn’t responding').waitFor();
  await page.unrouteAll({ behavior: 'wait' });
  await send.tap();
  await button(page, 'Remove from queue').tap();
  await page.getByText('Rename these.').waitFor();

  await send.tap();
  await page.getByText('Queued 1 comment').waitFor();
  await hook('SessionEnd');
  await page.getByText('Not sent.').waitFor();
  await button(page, 'Copy 1 comment').waitFor();
  await button(page, 'Preview').tap();
  await button(page, 'Delete 1 comment').tap();
  await button(page, 'All changes').last().tap();
  await page.getByText('Comments can be copied, but not sent. The session has ended.').waitFor();
});
