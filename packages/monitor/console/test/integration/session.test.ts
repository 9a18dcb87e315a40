import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { expect } from 'vitest';

import { it } from '../browser/support/fixtures.js';
import {
  assumeConnected,
  button,
  choose,
  heading,
  link,
  pageTitle,
  press,
  role,
  scrollTo,
} from '../browser/support/page.js';
import { importSample } from '../browser/support/sample-work.js';

skipUnless(hasChromium, NO_CHROMIUM);

const DAY_MS = 86_400_000;

it('a session names every step, shows the error line of a failure, and ends a turn with its outcome', async ({
  monitor,
  open,
  page,
}) => {
  await open(await importSample(monitor, 'cart'));
  const conversation = role(page, 'region', 'Conversation');
  await conversation.getByText(/^\$\d/).waitFor();
  expect((await conversation.innerText()).replace(/\s+/g, ' ')).toMatch(
    /Read .*cart\.ts.* and 2 more .*npm test 1 failed 4\.1s AssertionError: expected 59\.97\d+ to be 59\.97 Reproduced.*npm test 42 passed .*Committed f1995c8 .*Done in \dm.* 4 files/,
  );
  await button(conversation, /npm test 1 failed/).click();
  await role(conversation, 'region', /^Error/)
    .getByText('rounds to whole cents')
    .waitFor();
  await link(conversation, /^4 files/).click();
  await page.getByText('4 files changed in turn 1').waitFor();
});

it('a step keeps the folders of files that have the same name', async ({ monitor, open, page }) => {
  const send = (type: string, data: object) => monitor.send('same', type, data, { run: 'r1' });
  await send('run.started', { prompt: 'Raise the versions' });
  for (const folder of ['vendor/db', 'db/app', 'apps/platform']) {
    const tool = { name: 'Edit', call_id: folder };
    await send('tool.requested', { tool, args_redacted: { file_path: `${folder}/package.json` } });
    await send('tool.completed', { tool });
  }
  await open(`/s/${await monitor.idOf('same')}`);
  await button(page, /^Edited .*db\/app\/package\.json/).waitFor();
});

it('a session with deep paths that spans two days lists its files and prompts readably', async ({
  monitor,
  open,
  page,
}) => {
  const send = (turn: number, daysAgo: number, type: string, data: object) => {
    const time = new Date(Date.now() - daysAgo * DAY_MS + turn * 1000).toISOString();
    return monitor.send('long', type, data, { run: `r${turn}`, time });
  };
  const file_path = '/shop/packages/storefront/src/features/checkout/components/summary/cart.ts';
  await send(1, 1, 'run.started', { prompt: 'Fix the tax' });
  // A formatter changes the line in between, so there's no exact total.
  for (const lines of [
    ['-7', '+19'],
    ['-19;', '+20;'],
  ]) {
    const tool = { name: 'Edit', call_id: lines[0] };
    const structuredPatch = [{ oldStart: 1, oldLines: 1, newStart: 1, newLines: 1, lines }];
    await send(1, 1, 'tool.requested', {
      tool,
      args_redacted: { file_path },
      args_digest: '0fac6a',
    });
    await send(1, 1, 'tool.completed', {
      tool,
      result_redacted: { filePath: file_path, structuredPatch },
    });
  }
  await send(2, 1, 'run.started', {
    trigger: 'agent',
    prompt: 'Notice from a background task: Built',
  });
  await send(3, 1, 'run.started', { prompt: 'Now the cart' });
  await send(4, 0, 'run.started', { prompt: 'Notice from the bank: pay' });
  await open(`/s/${await monitor.idOf('long')}`);

  await link(page, 'Changes 1 file').waitFor();
  await button(page, /^Edited cart\.ts/).waitFor();
  const list = (name: string) => role(page, 'list', name).getByRole('link').allInnerTexts();
  expect(await list('Files')).toEqual([expect.stringMatching(/^cart\.ts .*storefront/)]);
  expect(await list('Prompts')).toEqual([
    expect.stringMatching(/^Fix the tax\s+\w{3} \d+,.* \d\d:\d\d$/),
    expect.stringMatching(/^Now the cart\s+\d\d:\d\d$/),
    expect.stringMatching(/^Notice from the bank: pay\s+\w{3} \d+, \d\d:\d\d$/),
  ]);

  await open('/inspect');
  const row = button(page, /tool\.requested/).first();
  // With `content-visibility: auto`, a row has no `innerText` until a frame has rendered it.
  await expect.poll(() => row.innerText()).toContain(file_path);
  expect(await row.innerText()).not.toContain('0fac6a');
});

it('at 400% zoom, a conversation still has room to be read', async ({ monitor, open, page }) => {
  await page.setViewportSize({ width: 320, height: 180 });
  await open(await importSample(monitor, 'cart'));
  await role(page, 'region', 'Conversation')
    .getByText(/^Done in/)
    .waitFor();
  const box = await page.locator('main .scroll').first().boundingBox();
  expect(box?.height).toBeGreaterThan(120);
});

it('a request is the last item of its conversation, and a button leads back to it', async ({
  monitor,
  open,
  page,
}) => {
  await assumeConnected(page);
  await open(await importSample(monitor, 'a1'));
  const card = role(page, 'article', 'Request');
  await button(card, 'Allow').click({ trial: true });
  expect(await button(page, /Wants to run/).count()).toBe(0);

  await scrollTo(card, 0);
  await button(page, /Wants to run a command/).waitFor();
  await card
    .getByRole('group')
    .first()
    .evaluate((group) => {
      new MutationObserver(() => group.setAttribute('data-was-guarded', '')).observe(group, {
        attributeFilter: ['aria-disabled'],
      });
    });
  // The jump can put Allow under the second half of a double click.
  await button(page, /Wants to run a command/).click();
  await card.locator('[data-was-guarded]').waitFor();
  await expect.poll(async () => (await card.boundingBox())?.y).toBeLessThan(900);
  await link(page, /^Changes/).click();
  await button(page, /Wants to run a command/).click();
  await button(card, 'Allow').waitFor();
});

it('a session is deleted after a confirmation', async ({ monitor, open, page }) => {
  await monitor.send('first', 'run.started', { prompt: 'Say hello' });
  await monitor.send('obsolete', 'run.started', { prompt: 'Forget this' });
  const path = `/s/${await monitor.idOf('obsolete')}`;
  await open(path);
  await choose(page, 'Delete…');
  await page.getByText('permanently deletes 1 turn from aepkit').waitFor();
  await button(page, 'Cancel').click();
  await choose(page, 'Delete…');
  await button(page, 'Delete').click();
  await link(page, 'Say hello').waitFor();
  await link(page, 'Forget this').waitFor({ state: 'detached' });
  await open(path);
  await heading(page, 'Session not found').waitFor();
});

it('a session can be renamed by keyboard alone', async ({ monitor, open, page }) => {
  await open(await importSample(monitor, 'b2'));
  // Until the stream has connected, the items are disabled and can't take the focus.
  await button(page, 'More actions').press('Enter');
  await page.getByRole('menuitem', { name: 'Rename', disabled: false }).waitFor();
  await press(page, 'Escape', button(page, 'More actions'));
  await press(page, 'Enter', page.getByRole('menuitem').first());
  await press(page, 'r', role(page, 'menuitem', 'Rename'));
  await press(page, 'Enter', role(page, 'textbox', 'Title'));
  await page.keyboard.type('Webhooks');
  await press(page, 'Enter', button(page, 'More actions'));
  await pageTitle(page, 'Webhooks').waitFor();
  await link(page, 'Now').click();
  await link(page, 'Webhooks').waitFor();
});

it('on a phone, the menu has the details, which say what the agent cannot report', async ({
  monitor,
  open,
  page,
}) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await open(await importSample(monitor, 'c3'));
  await choose(page, 'Details');
  await page.getByText('What this agent doesn’t report').click();
  await role(page, 'dialog', 'Details')
    .getByText('Answer permission prompts in the terminal')
    .waitFor();
});

it('a cost is called an estimate only if the agent did not report it', async ({
  monitor,
  open,
  page,
}) => {
  const cost = { total: 2.5, currency: 'USD' };
  const models = [{ model: 'gpt-5', requests: 1, input: 800_000 }];
  await monitor.send('paid', 'run.started', { prompt: 'Spend' });
  await monitor.send('paid', 'run.finished', { cost });
  await open(`/s/${await monitor.idOf('paid')}`);
  const details = role(page, 'complementary', 'Details');
  await details.getByText('$2.50', { exact: true }).waitFor();
  await monitor.send('paid', 'run.started', {}, { run: 'next' });
  await monitor.send('paid', 'x.codex.run.usage', { models }, { run: 'next' });
  await details.getByText(/^\$\d\.\d\d estimated$/).waitFor();
});
