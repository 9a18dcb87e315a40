// The dialogs that start an agent: their keys, focus and accessibility. The routes that would start
// one are stand-ins here. ../components has the variants, and tools/e2e runs the real agents.
import type { Launch, LaunchOptions } from '@aepkit/api';
import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import type { Page } from 'playwright-core';
import { expect } from 'vitest';

import { accessibilityIssues } from '../browser/support/accessibility.js';
import type { TestCollector } from '../browser/support/collector.js';
import { it } from '../browser/support/fixtures.js';
import { button, press, role } from '../browser/support/page.js';

skipUnless(hasChromium, NO_CHROMIUM);

const TITLES = { 'claude-code': 'Claude Code', codex: 'Codex', opencode: 'OpenCode' };
const OPTIONS: LaunchOptions = {
  obstacle: null,
  agents: Object.entries(TITLES).map(([agent, title]) => ({ agent, title, obstacle: null })),
  worktrees: [
    { id: 'shop', project: '/code/shop', path: '/code/shop', branch: 'main' },
    { id: 'docs', project: '/code/docs', path: '/code/docs', branch: null },
  ],
  interrupted: [],
};
const WAITING: Launch = {
  id: '',
  agent: 'codex',
  folder: '/code/shop',
  state: 'waiting',
  sessionId: null,
  message: 'Codex is waiting in its terminal, probably for a login. Attach to answer it.',
  attachCommand: 'tmux -S /home/dev/.local/share/aepkit/terminals/0123456789abcdef attach',
};

/** Returns the bodies of the starts so far. Each stops at a login. */
async function standIn(page: Page, options: () => Promise<Partial<LaunchOptions>> | object) {
  const starts: { id: string; prompt: string }[] = [];
  await page.route('**/api/launch-options', async (route) =>
    route.fulfill({ json: { ...OPTIONS, ...(await options()) } }),
  );
  await page.route('**/api/sessions/*/launch', (route) =>
    route.fulfill({ json: { resumeObstacle: null, canEnd: false, worktree: 'shop' } }),
  );
  await page.route(/\/api\/launches/, (route) => {
    if (route.request().method() === 'POST') starts.push(route.request().postDataJSON());
    return route.fulfill({ json: { ...WAITING, id: starts.at(-1)?.id } });
  });
  return starts;
}

async function work(collector: TestCollector, session: string, reason: string): Promise<number> {
  const send = (type: string, data: object) =>
    collector.send(session, type, data, { agent: 'claude-code' });
  await send('session.started', { cwd: '/code/shop' });
  await send('run.started', {
    prompt: `Make the order list work offline\n${'And sync it.\n'.repeat(40)}`,
  });
  await send('run.failed', { reason });
  if (reason === 'crashed') await send('session.ended', {});
  return collector.idOf(session);
}

it('New session leads to its switch, and then works by keyboard alone', async ({
  collector,
  open,
  page,
  problems,
}) => {
  await work(collector, 'earlier', 'error');
  const starts = await standIn(page, async () => {
    const { settings } = await collector.api.call('GET /api/settings');
    const isOn = settings['start-sessions']?.value === true;
    return { obstacle: isOn ? null : { code: 'starting-off', message: '' } };
  });
  await open();
  await button(page, 'New session').click();
  await button(page, 'Open Settings').click();
  await role(page, 'switch', 'Start sessions from here').click();
  await page.getByText('Saved').waitFor();

  const prompt = role(page, 'textbox', 'Prompt');
  await press(page, 'n', prompt);
  await page.keyboard.type('Fix the tax');
  await page.keyboard.press('Tab');
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('Tab');
  await press(page, 'Tab', role(page, 'radio', /Claude Code/));
  await press(page, 'ArrowDown', role(page, 'radio', /Codex/));
  await page.keyboard.press('Control+Enter');
  await page
    .getByRole('dialog')
    .getByRole('alert')
    .getByText(/^tmux -S/)
    .waitFor();
  expect(starts).toMatchObject([{ agent: 'codex', worktree: 'docs', prompt: 'Fix the tax' }]);
  expect(await accessibilityIssues(page, 'dialog')).toEqual([]);

  await page.keyboard.press('Escape');
  await page.getByText('Codex in shop hasn’t started yet').waitFor();
  expect(await accessibilityIssues(page, '.banner')).toEqual([]);
  expect(problems).toEqual([]);
});

it('the row of a limit opens a handoff that is shown in full and sent as shown', async ({
  collector,
  open,
  page,
}) => {
  await work(collector, 'limited', 'usage_limit');
  const starts = await standIn(page, () => ({}));
  await open();
  await button(page, 'Continue in Codex').waitFor();
  expect(await accessibilityIssues(page, '.now')).toEqual([]);
  await button(page, 'Continue in Codex').press('Enter');
  const handoff = role(page, 'textbox', 'Handoff');
  expect(await handoff.inputValue()).toContain('> Make the order list work offline');
  expect(await accessibilityIssues(page, 'dialog')).toEqual([]);
  await page.setViewportSize({ width: 320, height: 700 });
  await expect.poll(() => handoff.evaluate((box) => box.scrollHeight - box.clientHeight)).toBe(0);
  await handoff.fill('A long handoff\n'.repeat(80).trim());
  await page.locator('dialog').evaluate((dialog) => dialog.scrollTo(0, 0));
  expect((await page.locator('dialog [data-primary]').boundingBox())?.y).toBeLessThan(700);

  await handoff.press('Control+Enter');
  await expect.poll(() => starts).toMatchObject([{ prompt: await handoff.inputValue() }]);
});

it('Resume and Reopen give the focus back when they close', async ({ collector, open, page }) => {
  const interrupted = [await work(collector, 'crashed', 'crashed')];
  await standIn(page, () => ({ interrupted }));
  await open();
  for (const [opener, action] of [
    [/^Resume: /, 'Resume in Claude Code'],
    ['Reopen…', 'Reopen 1 session'],
  ] as const) {
    await button(page, opener).press('Enter');
    await button(page, action).waitFor();
    await press(page, 'Escape', button(page, opener));
    await page.keyboard.press('Enter');
    await button(page, action).waitFor();
    expect(await accessibilityIssues(page, 'dialog')).toEqual([]);
    await page.keyboard.press('Escape');
  }
});

it('leaves the focus where it moved after a dialog closed', async ({ collector, open, page }) => {
  const interrupted = [await work(collector, 'crashed', 'crashed')];
  await standIn(page, () => ({ interrupted }));
  await open();
  await button(page, 'Reopen…').press('Enter');
  await button(page, 'Reopen 1 session').waitFor();

  // As with Escape, the browser closes the dialog first, and tells the page a little later.
  await page.evaluate(`
    document.querySelector('dialog').close();
    document.querySelector('main a').focus();
  `);
  await page.locator('dialog').waitFor({ state: 'detached' });

  expect(await page.locator('main a:focus').count()).toBe(1);
});
