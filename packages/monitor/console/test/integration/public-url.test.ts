// A monitor below the path /aep/ of a real nginx. All other paths of that host belong to another
// application, which must get no request.
import { readFile } from 'node:fs/promises';

import { discover } from '@aepkit/client/http';
import { needsNginx, reservePort, startNginx, startReceiver } from '@aepkit/testkit';
import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { expect, onTestFinished } from 'vitest';

import { it } from '../browser/support/fixtures.js';
import { TestMonitor } from '../browser/support/monitor.js';

needsNginx();
skipUnless(hasChromium, NO_CHROMIUM);

it('page, notifications and discovery stay below the path of public-url (needs nginx and Chromium)', async ({
  home,
  page,
}) => {
  const port = await reservePort();
  const root = `http://127.0.0.1:${port}/aep`;
  const webhook = await startReceiver<{
    url?: string;
    buttons: { url: string; body: string }[];
  }>();
  onTestFinished(() => webhook.close());
  await using monitor = await TestMonitor.start(home, {
    capture: 'redacted',
    'public-url': [root],
    'notify-webhook': webhook.url,
    'notify-webhook-secret': 'a-secret-of-the-webhook',
    'notify-buttons': 'public-url',
    'notify-text': true,
    'notify-delay-ms': 0,
  });
  await startNginx(
    home.path,
    port,
    `location /aep/ { proxy_buffering off; proxy_pass ${monitor.url}/; }
    location / { access_log other.log; return 404; }`,
  );

  for (const path of ['/.well-known/aep', '/events']) {
    expect((await discover(root + path)).endpoints.stream).toBe(`${root}/stream`);
    expect((await discover(monitor.url + path)).endpoints.events).toBe(`${monitor.url}/events`);
  }

  const callHook = (call: object) =>
    fetch(`${root}/hooks/claude-code`, {
      method: 'POST',
      headers: {
        ...monitor.owner,
        'content-type': 'application/json',
        'aep-hold': '100000',
      },
      body: JSON.stringify({ session_id: 's', ...call }),
    });
  const deploy = { tool_name: 'Bash', tool_input: { command: 'make deploy' } };
  await callHook({ hook_event_name: 'UserPromptSubmit', prompt: 'Release the shop' });
  await callHook({ hook_event_name: 'PreToolUse', tool_use_id: 't', ...deploy });
  const asking = callHook({ hook_event_name: 'PermissionRequest', cwd: '/', ...deploy });
  const { url = '', buttons } = (await webhook.next()).json;
  expect(url).toBe(`${root}/s/1`);

  const expectLinksBelowRoot = async (): Promise<void> => {
    const links = await page.evaluate<string[]>(
      '[...document.links].filter((link) => !link.target).map((link) => link.href)',
    );
    expect(links.filter((link) => !link.startsWith(`${root}/`))).toEqual([]);
  };
  await page.goto(await monitor.signInAddress({ url: root }));
  await page.getByText('make deploy').first().waitFor();
  await expectLinksBelowRoot();

  // The address of a notification, and the views from there.
  await page.goto(url);
  await page.getByText('make deploy').first().waitFor();
  await expectLinksBelowRoot();
  for (const view of ['sessions', 'insights', 'inspect', 'settings']) {
    await page.locator(`nav a[href="./${view}"]`).click();
    await page.locator(`nav [aria-current="page"][href="./${view}"]`).waitFor();
    await page.locator('main').waitFor();
    expect(page.url()).toBe(`${root}/${view}`);
    await expectLinksBelowRoot();
  }
  await page.getByRole('link', { name: 'Privacy' }).click();
  await page.reload();
  await page.getByText('Added the browser key').waitFor();

  const [button] = buttons;
  const pressed = await fetch(button?.url ?? '', { method: 'POST', body: button?.body ?? '' });
  expect(pressed.status).toBe(200);
  expect(await (await asking).json()).toMatchObject({ held: 'answered' });
  expect(await readFile(home.file('other.log'), 'utf8')).toBe('');
});
