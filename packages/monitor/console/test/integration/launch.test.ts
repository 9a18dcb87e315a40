// The dialogs for carrying on a session: their focus and accessibility. ../components has the
// variants, and tools/e2e runs the real agents.
import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import type { Page } from 'playwright-core';
import { expect } from 'vitest';

import { accessibilityIssues } from '../browser/support/accessibility.js';
import { it } from '../browser/support/fixtures.js';
import type { TestMonitor } from '../browser/support/monitor.js';
import { button, press } from '../browser/support/page.js';

skipUnless(hasChromium, NO_CHROMIUM);

async function standIn(page: Page, sessionIds: readonly number[]): Promise<void> {
  await page.route('**/api/interrupted', (route) => route.fulfill({ json: { sessionIds } }));
  await page.route('**/api/sessions/*/actions', (route) =>
    route.fulfill({ json: { canEnd: false, folder: '/code/shop', otherAgents: ['codex'] } }),
  );
}

async function work(monitor: TestMonitor, session: string, reason: string): Promise<number> {
  const send = (type: string, data: object) =>
    monitor.send(session, type, data, { agent: 'claude-code' });
  await send('session.started', { cwd: '/code/shop' });
  await send('run.started', { prompt: 'Make the order list work offline' });
  await send('run.failed', { reason });
  if (reason === 'crashed') await send('session.ended', {});
  return monitor.idOf(session);
}

it('both dialogs are accessible, and give the focus back', async ({ monitor, open, page }) => {
  const limited = await work(monitor, 'limited', 'usage_limit');
  const crashed = await work(monitor, 'crashed', 'crashed');
  await standIn(page, [crashed]);
  await open();
  for (const [opener, command] of [
    ['Continue in Codex', ` resume ${limited} --in codex`],
    ['Show…', ` resume ${crashed}`],
  ] as const) {
    await button(page, opener).press('Enter');
    await page.getByRole('dialog').getByText(command).waitFor();
    expect(await accessibilityIssues(page, 'dialog')).toEqual([]);
    await press(page, 'Escape', button(page, opener));
  }
});

it('leaves the focus where it moved after a dialog closed', async ({ monitor, open, page }) => {
  await standIn(page, [await work(monitor, 'crashed', 'crashed')]);
  await open();
  await button(page, 'Show…').press('Enter');
  await button(page, 'Copy').waitFor();

  // As with Escape, the browser closes the dialog first, and tells the page a little later.
  await page.evaluate(`
    document.querySelector('dialog').close();
    document.querySelector('main a').focus();
  `);
  await page.locator('dialog').waitFor({ state: 'detached' });

  expect(await page.locator('main a:focus').count()).toBe(1);
});
