import { skipUnless } from '@aepkit/testkit/system';
import { hasWebKit, launchWebKit } from '@aepkit/testkit/webkit';
import { expect } from 'vitest';

import { it } from '../browser/support/fixtures.js';

const WAIT = { timeout: 60_000, interval: 250 };
const CLICK_ALLOW = `[...document.querySelectorAll('button')].find((button) => button.textContent.startsWith('Allow'))?.click()`;
const FONT = `document.fonts.check('13px Geist')`;

skipUnless(hasWebKit, 'needs WebKitGTK. On Debian: apt-get install webkit2gtk-driver xvfb');

it(
  'in WebKit the page keeps its key, shows a prompt live, allows it, and draws its views (needs webkit2gtk-driver, xvfb)',
  { timeout: 240_000 },
  async ({ monitor }) => {
    await monitor.api.call('PUT /api/settings', { body: { capture: 'redacted' } });
    await using browser = await launchWebKit();
    const shows = (text: string) =>
      expect.poll(() => browser.evaluate('document.body.innerText'), WAIT).toContain(text);
    const follow = (link: string) => {
      const click = `[...document.querySelectorAll('${link}')].some((link) => (link.click(), true))`;
      return expect.poll(() => browser.evaluate(click), WAIT).toBe(true);
    };
    const hook = (name: string, call: object) =>
      monitor.hook('s', name, { prompt_id: 'p', ...call });

    await hook('UserPromptSubmit', { prompt: 'Build the shop', cwd: '/srv/shop' });
    await browser.goto(await monitor.signInAddress());
    await shows('Build the shop');
    // The code in the address counts once. So the key now comes from IndexedDB.
    await browser.goto(`${monitor.url}/?again`);
    await shows('Build the shop');
    await browser.evaluate(`void ['error', 'unhandledrejection', 'securitypolicyviolation'].map((type) =>
      addEventListener(type, (event) => (globalThis.problems ??= []).push(String(event.message ?? event.reason ?? type))))`);

    const use = { tool_name: 'Bash', tool_input: { command: 'make shop' } };
    let decision = '';
    const agent = hook('PermissionRequest', use).then((response) => {
      decision = response;
    });
    await shows('make shop');
    // The page ignores clicks for a moment whenever a card moves.
    await expect
      .poll(() => browser.evaluate(CLICK_ALLOW).then(() => decision), WAIT)
      .toContain('"allow"');
    await agent;
    await hook('PostToolUse', use);
    await shows('1 tool call');

    await follow('a[href^="s/"]');
    await shows('Conversation');
    await follow('nav a[href$="settings"]');
    await shows('Reply from here');
    expect(await browser.evaluate(FONT)).toBe(true);
    expect(await browser.evaluate('globalThis.problems ?? []')).toEqual([]);
  },
);
