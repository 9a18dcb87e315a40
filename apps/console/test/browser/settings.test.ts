import { existsSync } from 'node:fs';
import { mkdir, readFile, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';

import { COLLECTOR } from '@aepkit/collector';
import { hookFolder } from '@aepkit/config/folders';
import { openSpool } from '@aepkit/spool';
import { startReceiver } from '@aepkit/testkit';
import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { needs, skipUnless } from '@aepkit/testkit/system';
import { expect, onTestFinished } from 'vitest';

import { TestCollector } from './support/collector.js';
import { it } from './support/fixtures.js';
import { button, link, untilLive } from './support/page.js';

skipUnless(hasChromium, NO_CHROMIUM);

it('the page connects an agent, stores nothing readable before a person chooses that, and shows the first session automatically', async ({
  collector,
  home,
  open,
  page,
  problems,
}) => {
  const prompt = (text: string) => collector.hook('first', 'UserPromptSubmit', { prompt: text });
  await mkdir(home.file('.claude'));
  await open();
  await button(page, 'Connect Claude Code').click();
  await page.getByText('"UserPromptSubmit"').waitFor();
  expect(existsSync(home.file('.claude/settings.json'))).toBe(false);
  await button(page, 'Add them').click();
  await button(page, 'Disconnect Claude Code').waitFor();
  expect(await readFile(home.file('.claude/settings.json'), 'utf8')).toContain(
    'launch claude-code',
  );

  await prompt('Too early');
  await page.getByText('The first call is here').waitFor();
  await button(page, 'Confirm this choice').click();
  await page.getByText('Until you choose').waitFor({ state: 'detached' });
  await prompt('Look around');
  await page.getByText('Look around').waitFor();
  const saved = page.waitForResponse((response) => response.request().method() !== 'GET');
  await page.getByText('Everything, unchanged').click();
  await saved;
  await prompt('Use token=abc');
  await page.getByText('Use token=abc').waitFor();
  await link(page, 'See all sessions').click();
  expect(await link(page, /Working/).count()).toBe(1);
  const stored = await fetch(`${collector.url}/api/export`, { headers: collector.owner });
  expect(await stored.text()).not.toContain('Too early');
  expect(problems).toEqual([]);
  expect(page.url()).not.toContain('code=');
});

it('the set-up page says how many calls of an agent wait on disk', async ({
  collector,
  home,
  open,
  page,
}) => {
  needs('symbolic links');
  const spool = await openSpool({ path: home.file('waiting') });
  await spool.append([{ text: '{}' }, { text: '{}' }], 'codex');
  const link = join(hookFolder(collector.data), 'spool');
  // The collector has created its own spool, for the reserve.
  await rm(link, { recursive: true });
  // The collector cannot take the calls during this delivery.
  await spool.drain(async () => {
    await symlink(home.file('waiting'), link);
    await open('/settings');
    await page.getByText('Codex has 2 hook calls waiting on disk').waitFor();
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
  await open('/settings');
  await button(page, 'Set up ntfy').click();
  await page.getByLabel('URL of the topic').fill(`${server.url}/my-topic`);
  await button(page, 'Save and send a test').click();
  await page.getByRole('alert').getByText('answered 403').waitFor();
  await button(page, 'Send a test to ntfy').click();
  await page.getByText('A test is on its way').waitFor();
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
  await open('/settings');
  await page.getByLabel('Keep a session for').fill('soon');
  await button(page, 'Save').click();
  await page.getByRole('alert').getByText('must be a whole number').waitFor();
  await page.getByLabel('Keep a session for').fill('90');
  await button(page, 'Save').click();
  await button(page, 'Apply the limits now').waitFor();
  expect(await readFile(home.file('config.toml'), 'utf8')).toBe('keep-days = 90\n');
});

it('only an agent that we could not run is marked as untried', async ({ home, open, page }) => {
  await mkdir(home.file('.codex'));
  await mkdir(home.file('.cursor'));
  await open('/settings');
  const marked = page.locator('.agent b', { hasText: 'untried' });
  await expect.poll(() => marked.allInnerTexts()).toEqual(['Cursor (untried)']);
});

it('a person turns answers for Qwen Code on and off', async ({ home, open, page }) => {
  const readHooks = () => readFile(home.file('.qwen/settings.json'), 'utf8');
  await mkdir(home.file('.qwen'));
  await open('/settings');
  await button(page, 'Connect Qwen Code').click();
  await button(page, 'Add them').click();
  await button(page, 'Turn on answers for Qwen Code').click();
  await button(page, 'Change them').click();
  await page.getByText('Answers are on').waitFor();
  expect(await readHooks()).toContain('--hold 60');
  await button(page, 'Turn off answers for Qwen Code').click();
  await button(page, 'Change them').click();
  await button(page, 'Turn on answers for Qwen Code').waitFor();
  expect(await readHooks()).not.toContain('--hold');
});

it('Safari on an iPhone leaves the code to the app on the Home Screen, which takes the pasted address', async ({
  collector,
  newPage,
  open,
  page,
}) => {
  await open('/settings');
  // With a tunnel, a browser without a key sees nothing.
  await page.getByLabel('address of your tunnel').fill('https://aep.example');
  await button(page, 'Save').click();
  await button(page, 'Pair a phone').waitFor();

  const address = await collector.signInAddress();
  const iPhone = await newPage();
  await iPhone.addInitScript('navigator.standalone = false; delete globalThis.PushManager');
  await iPhone.goto(address);
  await iPhone.getByText('Add aepkit to your Home Screen').waitFor();

  await iPhone.goto(collector.url);
  await iPhone.getByLabel('Address with a code').fill(address);
  await button(iPhone, 'Open').click();
  await untilLive(iPhone);
});

it('Settings leave out what the disabled plugins would offer, and show no error', async ({
  home,
  page,
}) => {
  await using collector = await TestCollector.start(home, {
    'disable-plugins': COLLECTOR.optional,
  });
  await page.goto(`${collector.url}/settings${new URL(await collector.signInAddress()).hash}`);

  await page.getByLabel('The address of your tunnel', { exact: true }).waitFor();
  expect(await page.getByText('Notifications', { exact: true }).count()).toBe(0);
  expect(await page.getByText('Tailscale').count()).toBe(0);
  expect(await page.getByRole('alert').count()).toBe(0);
});
