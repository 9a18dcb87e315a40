// The recipes of docs/kit/recipes.md for Bun and Cloudflare, started as it says, in Chromium.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { reservePort } from '@aepkit/testkit';
import { hasChromium, launchBrowser, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { needs, skipUnless } from '@aepkit/testkit/system';
import { expect, it, onTestFinished, vi } from 'vitest';

import { createProject, readExample, ROOT } from './project.js';

needs('sh');
skipUnless(hasChromium, NO_CHROMIUM);

const PAGE = readFileSync(join(ROOT, 'docs/kit/recipes.md'), 'utf8');
const SECTION = PAGE.split(/^## /m).find((section) => section.startsWith('Bun, Deno'))!;
const SETUP = /^```sh\n([^]*?)^```$/m.exec(SECTION)![1]!.replaceAll('PATH/TO/aepkit', '"$ROOT"');

it.each([
  { dependencies: { bun: '1.5.0' }, start: 'bun bun.js' },
  { dependencies: { wrangler: '4.177.0' }, start: 'wrangler dev --port 3000' },
])(
  'under $start, a page allows and stops after a reload, and another user sees nothing',
  { timeout: 600_000 },
  async ({ dependencies, start }) => {
    const port = String(await reservePort());
    const origin = `http://127.0.0.1:${port}`;
    const { write, shell, run, remove } = await createProject({ WRANGLER_SEND_METRICS: 'false' });
    onTestFinished(remove);
    write({ 'package.json': JSON.stringify({ type: 'module', dependencies }) });
    await run('node "$ROOT/tools/scripts/pack-kit.mjs" server client emitter');
    await run('npm install ./vendor/aepkit-*/*.tgz');
    await run(SETUP);
    write({ 'bun.js': readExample('any-runtime/bun.js').replaceAll('3000', port) });
    const app = shell(`node_modules/.bin/${start.replace('3000', port)}`);
    onTestFinished(async () => void (await app.stop()));
    await vi.waitFor(() => fetch(origin), 90_000);

    await using browser = await launchBrowser();
    const [kim, ada] = [await browser.newPage(), await browser.newPage()];
    await kim.goto(`${origin}/login/kim`);
    await kim.getByRole('button', { name: 'Ask' }).click();
    await kim.getByText('Refund order 1042?').waitFor();

    await ada.goto(`${origin}/login/ada`);
    await ada.getByRole('button').waitFor();
    expect(await ada.innerText('body')).toBe('Ask for a refund');

    for (const name of ['Allow', 'Stop']) {
      await kim.reload();
      await kim.getByRole('button', { name }).click();
      await kim.getByRole('button', { name }).waitFor({ state: 'detached' });
    }
    await app.output(/ended early: AbortError/);
    expect(await kim.innerText('body')).toBe('Ask for a refund');
  },
);
