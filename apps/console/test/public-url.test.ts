// A collector below the path /aep/ of a real nginx. All other paths of that host belong to another
// application, which must get no request.
import { spawnSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';

import { ownerTokenFile, proveOwner } from '@aepkit/access/owner-token';
import { discover } from '@aepkit/client/http';
import { pageAddress } from '@aepkit/plugin-core';
import { launch, reservePort, tempDir } from '@aepkit/testkit';
import { hasChromium, launchBrowser } from '@aepkit/testkit/browser';
import { expect, it, onTestFinished } from 'vitest';

import { startCollector } from './support.js';
import { startReceiver } from '@aepkit/testkit';

const NGINX = ['nginx', '/usr/sbin/nginx'].find((path) => spawnSync(path, ['-v']).status === 0);

async function startNginx(folder: string, port: number, target: string): Promise<void> {
  const temporary = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${name};`,
  );
  await writeFile(
    `${folder}/nginx.conf`,
    `daemon off; master_process off; pid nginx.pid; error_log stderr notice; events {}
    http {
      ${temporary.join(' ')}
      server {
        listen 127.0.0.1:${port};
        location /aep/ { access_log off; proxy_buffering off; proxy_pass ${target}/; }
        location / { access_log other.log; return 404; }
      }
      access_log off;
    }`,
  );
  const nginx = launch(NGINX ?? '', { args: ['-p', folder, '-c', `${folder}/nginx.conf`] });
  onTestFinished(() => void nginx.child.kill('SIGKILL'));
  await nginx.output(/using the "\w+" event method/);
}

it.skipIf(NGINX === undefined || !hasChromium)(
  'page, notifications and discovery stay below the path of public-url (needs nginx and Chromium)',
  async () => {
    await using dir = await tempDir();
    const port = await reservePort();
    const root = `http://127.0.0.1:${port}/aep`;
    const webhook = await startReceiver<{
      url?: string;
      buttons: { url: string; body: string }[];
    }>();
    onTestFinished(() => webhook.close());
    const collector = await startCollector({
      port: 0,
      data: dir.file('data'),
      capture: 'redacted',
      'shutdown-ms': 100,
      'public-url': [root],
      'notify-webhook': webhook.url,
      'notify-webhook-secret': 'a-secret-of-the-webhook',
      'notify-buttons': 'public-url',
      'notify-text': true,
      'notify-delay-ms': 0,
    });
    onTestFinished(() => collector.close());
    await startNginx(dir.path, port, collector.url);
    const { token = '' } = (await proveOwner(ownerTokenFile(collector.data))) ?? {};

    for (const path of ['/.well-known/aep', '/events']) {
      expect((await discover(root + path)).endpoints.stream).toBe(`${root}/stream`);
      expect((await discover(collector.url + path)).endpoints.events).toBe(
        `${collector.url}/events`,
      );
    }

    const callHook = (call: object) =>
      fetch(`${root}/hooks/claude-code`, {
        method: 'POST',
        headers: {
          authorization: `Bearer ${token}`,
          'content-type': 'application/json',
          'aep-hold': '100000',
        },
        body: JSON.stringify({ session_id: 's', ...call }),
      });
    const deploy = { tool_name: 'Bash', tool_input: { command: 'make deploy' } };
    await callHook({ hook_event_name: 'UserPromptSubmit', prompt: 'Release the shop' });
    await callHook({ hook_event_name: 'PreToolUse', tool_use_id: 't', ...deploy });
    const asking = callHook({ hook_event_name: 'PermissionRequest', ...deploy });
    const { url = '', buttons } = (await webhook.next()).json;
    expect(url).toBe(`${root}/s/1`);

    await using browser = await launchBrowser();
    const page = await browser.newPage();
    const expectLinksBelowRoot = async (): Promise<void> => {
      const links = await page.evaluate<string[]>(
        '[...document.links].filter((link) => !link.target).map((link) => link.href)',
      );
      expect(links.filter((link) => !link.startsWith(`${root}/`))).toEqual([]);
    };
    await page.goto(await pageAddress({ url: root, token }));
    await page.getByText('make deploy').first().waitFor();
    await expectLinksBelowRoot();

    // The address of a notification, and the views from there.
    await page.goto(url);
    await page.getByText('make deploy').first().waitFor();
    await expectLinksBelowRoot();
    for (const view of ['find', 'trends', 'settings']) {
      await page.locator(`header a[href$="${view}"][class~="link"]`).click();
      await page.locator(`header [aria-current="page"][href$="${view}"]`).waitFor();
      await page.locator('main').waitFor();
      expect(page.url()).toBe(`${root}/${view}`);
      await expectLinksBelowRoot();
    }
    await page.reload();
    await page.getByText('Added the browser key').waitFor();

    const [button] = buttons;
    const pressed = await fetch(button?.url ?? '', { method: 'POST', body: button?.body ?? '' });
    expect(pressed.status).toBe(200);
    expect(await (await asking).json()).toMatchObject({ held: 'answered' });
    expect(await readFile(dir.file('other.log'), 'utf8')).toBe('');
  },
);
