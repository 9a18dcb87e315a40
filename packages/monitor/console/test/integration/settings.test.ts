import { existsSync } from 'node:fs';
import { mkdir, readFile, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';

import { hookFolder } from '@aepkit/agents/folders';
import { MONITOR } from '@aepkit/monitor-plugins/monitor';
import { openSpool } from '@aepkit/spool';
import { startReceiver } from '@aepkit/testkit';
import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { needs, skipUnless } from '@aepkit/testkit/system';
import { expect, onTestFinished } from 'vitest';

import { it } from '../browser/support/fixtures.js';
import { TestMonitor } from '../browser/support/monitor.js';
import { button, heading, link, navigate, role } from '../browser/support/page.js';

skipUnless(hasChromium, NO_CHROMIUM);

it('the first run writes nothing before its one click, and then connects the agent', async ({
  monitor,
  home,
  open,
  page,
  problems,
}) => {
  const readConfig = () => readFile(home.file('config.toml'), 'utf8');
  await mkdir(home.file('.claude'));
  await open();
  // These would install a service and send notifications on the machine that runs the test.
  for (const name of [/^Keep aepkit running/, /^Notify me/]) {
    await role(page, 'checkbox', name).uncheck();
  }
  await page.getByText(/^This changes 2 files/).click();
  await role(page, 'dialog', 'Changes to 2 files').getByText('"UserPromptSubmit"').waitFor();
  await page.keyboard.press('Escape');
  expect([home.file('.claude/settings.json'), home.file('config.toml')].some(existsSync)).toBe(
    false,
  );

  await button(page, 'Connect 1 agent').click();
  await heading(page, 'All clear').waitFor();
  expect(await readFile(home.file('.claude/settings.json'), 'utf8')).toMatch(
    /launch claude-code[^]*"deny"[^]*statusLine/,
  );
  expect(await readConfig()).toBe('capture = "redacted"\nreplies = true\n');
  await monitor.hook('first', 'UserPromptSubmit', { prompt: 'Look around' });
  await link(page, 'Look around').waitFor();
  expect([problems, page.url()]).toEqual([[], `${monitor.url}/`]);

  await navigate(page, '/settings?tab=privacy');
  await page.getByText(/^Connected Claude Code by \w+ on \w+$/).waitFor();
});

it('a step of the first run that fails says why, Retry repeats only that step, and what is left to do is shown', async ({
  home,
  open,
  page,
}) => {
  await mkdir(home.file('.codex'));
  await open();
  for (const name of [/^Save conversations/, /^Keep aepkit running/, /^Notify me/]) {
    await role(page, 'checkbox', name).uncheck();
  }
  const json = { error: 'failed', detail: 'the file is read-only' };
  await page.route('**/codex/connect', (route) => route.fulfill({ status: 500, json }), {
    times: 1,
  });
  await button(page, 'Connect 1 agent').click();
  await page.getByRole('alert').getByText('Codex: The file is read-only').waitFor();
  await role(page, 'img', 'Done').waitFor();
  await button(page, 'Retry').click();
  await heading(page, 'All clear').waitFor();
  await page.getByText(/^Almost there.*\/hooks/).waitFor();
  expect(await readFile(home.file('config.toml'), 'utf8')).toContain('capture = "default"');
});

it('without an agent, the first run lists the supported ones, and can be skipped for good', async ({
  open,
  page,
}) => {
  await open();
  await page.getByText(/^aepkit works with .*Claude Code/).waitFor();
  await button(page, 'Skip for now').click();
  await page.reload();
  await heading(page, 'All clear').waitFor();
});

it('Settings says how many calls of an agent wait on disk', async ({
  monitor,
  home,
  open,
  page,
}) => {
  needs('symbolic links');
  const spool = await openSpool({ path: home.file('waiting') });
  await spool.append([{ text: '{}' }, { text: '{}' }], 'codex');
  const link = join(hookFolder(monitor.data), 'spool');
  // The monitor has created its own spool, for the reserve.
  await rm(link, { recursive: true });
  // The monitor cannot take the calls during this delivery.
  await spool.drain(async () => {
    await symlink(home.file('waiting'), link);
    await open('/settings');
    await role(page, 'region', 'Codex').getByText('2 hook calls waiting on disk').waitFor();
  });
});

it('a person sets up a way to notify, learns why its test has failed, and turns it off', async ({
  home,
  open,
  page,
}) => {
  const server = await startReceiver();
  onTestFinished(() => server.close());
  server.statuses.push(403);
  await open('/settings?tab=notifications');
  await button(page, 'Set up ntfy').click();
  await page.getByLabel('Topic URL').fill(`${server.url}/my-topic`);
  await button(page, 'Save and send a test').click();
  await page.getByRole('alert').getByText('responded with 403').waitFor();
  await button(page, 'Send a test to ntfy').click();
  await page.getByText('Test sent').waitFor();
  expect((await server.next()).body).toContain('my-topic');

  await button(page, 'Turn off ntfy').click();
  await button(page, 'Set up ntfy').waitFor();
  expect(await readFile(home.file('config.toml'), 'utf8')).toBe('');
});

it('a field says what is wrong with a value, and saves a right one', async ({
  home,
  open,
  page,
}) => {
  await open('/settings?tab=privacy');
  await page.getByLabel('Keep sessions for').fill('soon');
  await page.keyboard.press('Enter');
  await page
    .getByRole('alert')
    .getByText(/^This must be a whole number/)
    .waitFor();
  await page.getByLabel('Keep sessions for').fill('90');
  await page.keyboard.press('Enter');
  await button(page, 'Delete old sessions…').waitFor();
  expect(await readFile(home.file('config.toml'), 'utf8')).toBe('keep-days = 90\n');
});

it('a number field refuses 1.000, which some write for a thousand', async ({ open, page }) => {
  await open('/settings?tab=privacy');
  await page.getByLabel('Keep at most').fill('1.000');
  await page.keyboard.press('Enter');
  await page.getByRole('alert').waitFor();
  expect(await page.getByLabel('Keep at most').inputValue()).toBe('');
});

it('old sessions are deleted only by the limits that the question showed', async ({
  monitor,
  open,
  page,
}) => {
  const keep = (days: number) =>
    monitor.api.call('PUT /api/settings', { body: { 'keep-days': days } });
  await keep(90);
  await open('/settings?tab=privacy');
  await button(page, 'Delete old sessions…').click();
  await page.getByText('older than 90 days').waitFor();
  await keep(20);
  await button(page, 'Delete').click();
  await page.getByRole('alert').waitFor();

  await button(page, 'Delete old sessions…').click();
  await page.getByText('older than 20 days').waitFor();
  await button(page, 'Delete').click();
  await page.getByText('Deleted 0 sessions.').waitFor();
});

it('a person turns answers for Qwen Code on and off', async ({ home, open, page }) => {
  const readHooks = () => readFile(home.file('.qwen/settings.json'), 'utf8');
  await mkdir(home.file('.qwen'));
  await open('/settings');
  await button(page, 'Connect Qwen Code').click();
  await button(page, 'Connect').click();
  await page.getByText('Restart Qwen Code to finish connecting').waitFor();
  await role(page, 'switch', 'Approve from here').click();
  await page.getByText('Saved').waitFor();
  expect(await readHooks()).toContain('--hold 60');
  await role(page, 'switch', 'Approve from here').click();
  await expect.poll(readHooks).not.toContain('--hold');
});

it('Safari on an iPhone leaves the code to the app on the Home Screen, which takes the pasted address', async ({
  monitor,
  newPage,
  open,
  page,
}) => {
  await open('/settings?tab=devices');
  // With a tunnel, a browser without a key sees nothing.
  await page.getByLabel('Your own tunnel').fill('https://aep.example');
  await page.keyboard.press('Enter');
  await button(page, 'Pair a phone').waitFor();

  const address = await monitor.signInAddress();
  const iPhone = await newPage();
  await iPhone.addInitScript('navigator.standalone = false; delete globalThis.PushManager');
  await iPhone.goto(address);
  await iPhone.getByText('Add aepkit to your Home Screen').waitFor();

  await iPhone.goto(monitor.url);
  await iPhone.getByLabel('Pairing link').fill(address);
  await button(iPhone, 'Pair').click();
  await iPhone.getByText(/All clear|No agents found/).waitFor();
});

it('Settings leave out what the disabled plugins would offer, and show no error', async ({
  home,
  page,
}) => {
  await using monitor = await TestMonitor.start(home, {
    'disable-plugins': MONITOR.optional,
  });
  await page.goto(
    `${monitor.url}/settings?tab=devices${new URL(await monitor.signInAddress()).hash}`,
  );

  await page.getByLabel('Your own tunnel', { exact: true }).waitFor();
  expect(await page.getByText('Tailscale').count()).toBe(0);
  await link(page, 'Notifications').click();
  await heading(page, 'This browser').waitFor();
  expect(await heading(page, 'Channels').or(page.getByRole('alert')).count()).toBe(0);
});
