// Takes pictures of every view with made-up work: 1400, 900 and 390 px wide, light and dark.
//
//   node packages/monitor/console/scripts/screenshots.mjs FOLDER [VIEW…]
//
// Run it after a build. For the pictures in docs/images, run `npm run pictures` instead.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';

import { proveOwner } from '@aepkit/access/internal/owner-token';
import { fetchAsHook } from '@aepkit/agents/hook-client/testing';
import { ownerTokenFile } from '@aepkit/history/storage/data-folder';
import { createClient } from '@aepkit/model/api/client';
import { pageAddress } from '@aepkit/monitor-plugins/core';
import { startMonitor } from '@aepkit/monitor-plugins/monitor';
import { launchBrowser } from '@aepkit/testkit/browser';
import { useThrowawayHome } from '@aepkit/testkit/home';

import { consoleFolder } from '../dist/files.js';
import { assumeConnected } from '../test/browser/support/page.ts';
import { createSampleWork, withoutText } from './sample-work.mjs';

const SCREENS = [
  { width: 1400, height: 900 },
  { width: 900, height: 900 },
  { width: 390, height: 844 },
];
const [folder, ...only] = process.argv.slice(2);
if (folder === undefined) throw new Error('Name a folder for the pictures');

const data = mkdtempSync(join(tmpdir(), 'aepkit-'));
// Settings must show made-up agents, not those of this machine.
process.once('exit', useThrowawayHome());
const browser = await launchBrowser();
for (const agent of ['.claude', '.codex', '.gemini']) mkdirSync(join(homedir(), agent));
// No agent runs a hook here, so `hookCommand` and `main` are stand-ins.
const program = {
  sources: { userConfig: join(data, 'config.toml') },
  hookCommand: import.meta.filename,
  main: '/aep.js',
};
const monitor = await startMonitor(
  { port: 0, data, spool: 'off', 'shutdown-ms': 100 },
  { program, page: consoleFolder() },
);
const owner = await proveOwner(ownerTokenFile(data));
const api = createClient({ url: monitor.url, token: owner.token });
const authorization = `Bearer ${owner.token}`;
// In this time zone it's always 14:03, which is 843 minutes after midnight.
const page = await browser.newPage({
  viewport: SCREENS[0],
  timezoneId: `GMT-${new Date(Date.now() - 843 * 60_000).toISOString().slice(11, 16)}`,
});
await assumeConnected(page);
page.on('pageerror', (error) => console.error(error));

async function importEvents(events) {
  const headers = { authorization, 'aep-version': '0.1', 'content-type': 'application/x-ndjson' };
  for (let at = 0; at < events.length; at += 100) {
    const lines = events.slice(at, at + 100).map((event) => `${JSON.stringify(event)}\n`);
    const init = { method: 'POST', headers, body: lines.join('') };
    const response = await fetch(`${monitor.url}/api/import/events`, init);
    if (!response.ok) throw new Error(await response.text());
  }
}

/** Only a request that comes through a hook has a preview, and so a diff. */
async function askToEdit() {
  const hook = (name, members) =>
    fetchAsHook(`${monitor.url}/hooks/claude-code`, {
      method: 'POST',
      headers: { authorization, 'content-type': 'application/json', 'aep-hold': '3600000' },
      body: JSON.stringify({
        session_id: 'coupons',
        cwd: '/home/kim/code/shop',
        prompt_id: 'p',
        hook_event_name: name,
        ...members,
      }),
    });
  const test = { tool_name: 'Bash', tool_use_id: 't', tool_input: { command: 'npm test' } };
  const error =
    'Exit code 1\nAssertionError: expected -5 to be 0\n Tests  2 failed | 40 passed (42)';
  const code = (amount) =>
    `export function discount(subtotal: number, coupon: Coupon) {\n  if (coupon.kind === 'fixed') return ${amount};\n  return (subtotal * coupon.percent) / 100;\n}`;
  await hook('SessionStart', { source: 'startup' });
  await hook('UserPromptSubmit', { prompt: 'Add fixed-amount coupons' });
  await hook('PreToolUse', test);
  await hook('PostToolUseFailure', { ...test, error });
  const tool_input = {
    file_path: '/home/kim/code/shop/src/coupons.ts',
    old_string: code('coupon.amount'),
    new_string: code('Math.min(coupon.amount, subtotal)'),
  };
  hook('PermissionRequest', { tool_name: 'Edit', tool_input }).catch(() => undefined);
}

/** Opens a view, and takes its pictures once it shows `text` and has settled. */
async function take(view, path, text, prepare) {
  if (only.length > 0 && !only.includes(view)) return;
  for (const screen of SCREENS) {
    await page.setViewportSize(screen);
    if (path !== undefined) await page.goto(monitor.url + path);
    await page.getByText(text).first().waitFor({ state: 'attached' });
    await prepare?.();
    await page.mouse.move(0, 0);
    await page.waitForTimeout(1500);
    for (const colorScheme of ['dark', 'light']) {
      const name = `${view}-${screen.width}-${colorScheme}`;
      await page.emulateMedia({ colorScheme });
      await page.screenshot({ path: join(folder, `${name}.png`) });
    }
  }
}

const click = (role, name) => page.getByRole(role, { name }).first().click();
const pathOf = async (prefix) =>
  `/s/${(await api.call('GET /api/sessions', { prefix })).sessions[0].sessionId}`;

try {
  await page.goto(await pageAddress(owner));
  await page.getByText('Found on this machine').waitFor();
  await take('welcome', '/welcome', 'Found on this machine');
  await api.call('PUT /api/settings', { body: { capture: 'redacted', replies: true } });
  for (const agent of ['claude-code', 'codex']) {
    await api.call('POST /api/setup/agents/{agent}/connect', { agent });
  }
  await take('empty', '/', 'All clear');

  const events = createSampleWork();
  await importEvents(events);
  const cart = await pathOf('cart');
  const { sessions } = await api.call('GET /api/sessions');
  for (const { sessionId } of sessions.filter(({ state }) => state === 'ended')) {
    await api.call('PUT /api/sessions/{sessionId}/marks', {
      sessionId,
      body: { seenAt: Date.now() },
    });
  }
  await askToEdit();

  await take('now', '/', 'Add fixed-amount coupons');
  await take('request', '/', 'Add fixed-amount coupons', async () => {
    const card = page.getByRole('article', { name: 'Add fixed-amount coupons' });
    await card.getByRole('button', { name: 'Answer' }).or(card.getByRole('link')).last().click();
  });
  await take('session', cart, 'Allow');
  await take('menu', cart, 'Allow', () => click('button', 'More actions'));
  await take('changes', `${cart}?tab=changes`, 'Rounds an amount');
  await take('sessions', '/sessions', 'Yesterday');
  await take('projects', '/sessions?group=project', 'Show all');
  await take('search', '/sessions?q=migrate', 'matches in');
  await take('palette', '/sessions', 'Yesterday', async () => {
    await page.keyboard.press('Control+k');
    await page.getByRole('combobox').fill('cart');
  });
  await take('insights', '/insights?period=7', 'Recurring failures');
  await take('events', '/inspect', 'tool.requested');
  for (const tab of ['agents', 'notifications', 'devices', 'privacy']) {
    await take(`settings-${tab}`, `/settings?tab=${tab}`, 'Guardrails');
  }
  await importEvents(['b2', 'd4'].flatMap((id) => withoutText(events, id)));
  await take('without-text', await pathOf('bare-d4'), 'Turn 1');
  await page.goto(monitor.url);
  await page.getByText('Your turn').waitFor();
  await monitor.close();
  await take('offline', undefined, 'Reconnecting');
} finally {
  await browser.close();
  await monitor.close();
  rmSync(data, { recursive: true });
}
