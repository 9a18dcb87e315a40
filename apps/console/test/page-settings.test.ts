import { mkdir, readFile } from 'node:fs/promises';

import { pageAddress } from '@aepkit/plugin-core';
import { hasChromium } from '@aepkit/testkit/browser';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';

import { startReceiver } from '@aepkit/testkit';
import { PageTest } from './page-support.js';

describe.skipIf(!hasChromium)('the view Settings', { timeout: 120_000 }, () => {
  let test: PageTest;
  let page: Page;
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const read = (name: string) => readFile(test.dir.file(name), 'utf8');

  beforeAll(async () => {
    test = await PageTest.start();
    vi.stubEnv('CODEX_HOME', undefined);
    await mkdir(test.dir.file('.codex'));
    await mkdir(test.dir.file('.cursor'));
    ({ page } = await test.open('/settings'));
  }, 120_000);

  afterAll(() => test.close());

  it('a person sets up a way to notify, learns why its test has failed, and turns it off', async () => {
    const server = await startReceiver();
    onTestFinished(() => server.close());
    server.statuses.push(403);
    await button('Set up ntfy').click();
    await page.getByLabel('URL of the topic').fill(`${server.url}/my-topic`);
    await button('Save and send a test').click();
    await page.getByRole('alert').getByText('answered 403').waitFor();
    await button('Send a test to ntfy').click();
    await page.getByText('A test is on its way').waitFor();
    expect((await server.next()).body).toContain('my-topic');

    await button('Turn off ntfy').click();
    await button('Set up ntfy').waitFor();
    expect(await read('config.toml')).toBe('');
  });

  it('a field says what is wrong with a value, and saves a right one', async () => {
    await page.getByLabel('Keep a session for').fill('soon');
    await button('Save').click();
    await page.getByRole('alert').getByText('must be a whole number').waitFor();
    await page.getByLabel('Keep a session for').fill('90');
    await button('Save').click();
    await button('Apply the limits now').waitFor();
    expect(await read('config.toml')).toBe('keep-days = 90\n');
  });

  it('only an agent that we could not run is marked as untried', async () => {
    const marked = page.locator('.agent b', { hasText: 'untried' });
    await expect.poll(() => marked.allInnerTexts()).toEqual(['Cursor (untried)']);
  });

  it('a person turns answers for Codex on and off', async () => {
    await button('Connect Codex').click();
    await button('Add them').click();
    await button('Turn on answers for Codex').click();
    await button('Change them').click();
    await page.getByText('Answers are on').waitFor();
    expect(await read('.codex/hooks.json')).toContain('--hold 60');
    await button('Turn off answers for Codex').click();
    await button('Change them').click();
    await button('Turn on answers for Codex').waitFor();
    expect(await read('.codex/hooks.json')).not.toContain('--hold');
  });

  it('the session of an untried agent says so', async () => {
    await test.tell('untried', 'run.started', {}, 0, { agent: 'vscode' });
    await test.visit(`/s/${await test.keyOf('untried')}`);
    await button('More').click();
    await button('Untried agent').click();
    const dialog = page.getByRole('dialog', { name: 'Limits with VS Code' });
    await dialog.getByText('We have not tried it yet').waitFor();
    await test.visit('/settings');
  });

  it('Safari on an iPhone leaves the code to the app on the Home Screen, which takes the pasted address', async () => {
    // With a tunnel, a browser without a key sees nothing.
    await page.getByLabel('address of your tunnel').fill('https://aep.example');
    await button('Save').click();
    await button('Pair a phone').waitFor();

    const address = await pageAddress({ url: test.collector.url, token: await test.token() });
    const iPhone = await test.browser.newPage();
    await iPhone.addInitScript('navigator.standalone = false; delete globalThis.PushManager');
    await iPhone.goto(address);
    await iPhone.getByText('Add aepkit to your Home Screen').waitFor();

    await iPhone.goto(test.collector.url);
    await iPhone.getByLabel('Address with a code').fill(address);
    await iPhone.getByRole('button', { name: 'Open' }).click();
    await iPhone.getByText('Live', { exact: true }).waitFor();
  });
});
