// Takes the pictures of the documentation: a collector, an hour of made-up work, and the page in a
// browser. Run it after a build: node apps/console/scripts/screenshots.mjs With a folder as
// argument, it also writes every view there: light and dark, wide and for a phone.
// The pictures of a session come from a real agent: see tools/e2e/README.md.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { proveOwner } from '@aepkit/access/owner-token';
import { startCollector } from '@aepkit/collector';
import { pageAddress } from '@aepkit/plugin-core';
import { ownerTokenFile } from '@aepkit/storage/data-folder';
import { launchBrowser } from '@aepkit/testkit/browser';

import { consoleFolder } from '../dist/files.js';
import { createSampleWork, withoutText } from './sample-work.mjs';

/** Names of the pictures in docs/images. */
const IN_DOCS = {
  'now-light-wide': 'now',
  'now-dark-wide': 'now-dark',
  'find-light-wide': 'find',
  'trends-light-wide': 'trends',
};
const SCREENS = { phone: { width: 390, height: 844 }, wide: { width: 1440, height: 860 } };
const events = createSampleWork();
const [folder] = process.argv.slice(2);

const browser = await launchBrowser();
const data = mkdtempSync(join(tmpdir(), 'aepkit-'));
// Set-up must show made-up agents, not those of this machine.
for (const name of Object.keys(process.env)) {
  if (/^(?:AEP|XDG|CLAUDE|CODEX|GEMINI)_/.test(name)) Reflect.deleteProperty(process.env, name);
}
process.env.HOME = data;
for (const agent of ['.claude', '.codex', '.gemini']) mkdirSync(join(data, agent));
// No agent runs a hook here, so `hookCommand` and `main` are stand-ins.
const program = {
  sources: { userConfig: join(data, 'config.toml') },
  hookCommand: import.meta.filename,
  main: '/aep.js',
};
const collector = await startCollector(
  { port: 0, data, spool: 'off', 'shutdown-ms': 100 },
  { program, page: consoleFolder() },
);
const owner = await proveOwner(ownerTokenFile(data));
// The time zone is chosen so that it is always 14:03 in the pictures. That is 843 minutes after
// midnight.
const page = await browser.newPage({
  viewport: SCREENS.wide,
  timezoneId: `GMT-${new Date(Date.now() - 843 * 60_000).toISOString().slice(11, 16)}`,
});

async function send(method, path, lines) {
  const headers = {
    authorization: `Bearer ${owner.token}`,
    'aep-version': '0.1',
    'content-type': 'application/x-ndjson',
  };
  for (let at = 0; at < lines.length; at += 100) {
    const response = await fetch(`${collector.url}/api/${path}`, {
      method,
      headers,
      body: lines
        .slice(at, at + 100)
        .map((line) => `${JSON.stringify(line)}\n`)
        .join(''),
    });
    if (!response.ok) throw new Error(await response.text());
  }
}

/** Takes the pictures of a view when all of these elements are there. */
async function take(view, ...selectors) {
  for (const selector of selectors) {
    await page.locator(selector).first().waitFor({ state: 'attached' });
  }
  await page.mouse.move(0, 0);
  for (const [screen, size] of Object.entries(SCREENS)) {
    await page.setViewportSize(size);
    for (const colorScheme of ['dark', 'light']) {
      const name = `${view}-${colorScheme}-${screen}`;
      await page.emulateMedia({ colorScheme });
      if (folder !== undefined) await page.screenshot({ path: join(folder, `${name}.png`) });
      if (name in IN_DOCS) {
        await page.screenshot({
          path: join(import.meta.dirname, `../../../docs/images/${IN_DOCS[name]}.png`),
        });
      }
    }
  }
}

const open = (path) => page.goto(`${collector.url}${path}`);
const click = (role, name) => page.getByRole(role, { name }).first().click();

try {
  await page.goto(await pageAddress(owner));
  await take('setup', '.agent', 'text=No earlier sessions');
  await send('POST', 'import/events', events);
  await send('PUT', 'seen', [{ at: Date.now() - 1_500_000 }]);
  await open('/find?text=migrate');
  await take('find', '.hit mark', '.facets button');
  await open('/');
  await take('now', '.card', '[data-tone=dark][d^="M"]', '.since h1', '.earlier >> text=$');
  await click('link', /Add a reason/);
  await take('conversation', '.fold', '.overview svg', '.turns .push');
  await click('button', /^Calls/);
  await click('link', /migrate.*same as/);
  await take('session', 'text=Rolled back', '.repeats');
  await open('/trends');
  await take('trends', '.fails .lines li', '.breakdown td', '.breakdown a', '.waits .cols');
  await click('button', '30 days');
  await click('button', 'Table');
  await take('table', 'text=in 30 days');
  await open('/find?tool=Bash&time=7d');
  await click('button', 'Add a condition');
  await take('conditions', '.facets');
  await open('/find?text=zebra');
  await click('button', 'ask you');
  await take('drawer', '.drawer', 'text=Nothing found');
  await send(
    'POST',
    'import/events',
    ['a1', 'b2', 'd4'].flatMap((id) => withoutText(events, id)),
  );
  await open('/');
  await take('now-without-text', 'text=Turn 5', '.since h1');
  await click('link', /Turn 5/);
  await click('link', /same as/);
  await take('session-without-text', '.repeats');
  await open('/');
  await click('link', 'Settings');
  await click('button', 'Compact');
  await click('link', 'Now');
  await take('compact', '.card', '[data-tone=dark][d^="M"]');
  await collector.close();
  await take('not-connected', 'text=Not connected since');
} finally {
  await browser.close();
  await collector.close();
  rmSync(data, { recursive: true });
}
