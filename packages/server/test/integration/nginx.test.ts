// A page whose user is logged in, behind each of the usual mistakes in a real nginx.
import { needsNginx, reservePort, startNginx, tempDir } from '@aepkit/testkit';
import { hasChromium, launchBrowser, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { buildSync } from 'esbuild';
import { beforeAll, expect, it, onTestFinished, vi } from 'vitest';

import { createServer, type ServerOptions } from '../../src/index.js';

needsNginx();
skipUnless(hasChromium, NO_CHROMIUM);

const UPGRADES =
  'proxy_http_version 1.1; proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection upgrade;';
const PAGE = `
  import { connect } from '@aepkit/client';
  const events = connect('/aep', { minBackoffMs: 1 }).subscribe();
  globalThis.outcome = events.opened
    .then((isOpen) => (isOpen ? 'open' : events[Symbol.asyncIterator]().next()))
    .catch(({ code }) => code);`;

let browser: Awaited<ReturnType<typeof launchBrowser>>;
beforeAll(async () => {
  browser = await launchBrowser();
  return () => browser.close();
});

async function visit(lines: string, options?: ServerOptions) {
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  const login = () => ({ name: 'kim', scopes: ['observe'], sessions: ['kim'] }) as const;
  await using aep = createServer({ basePath: '/aep', login, ...options });
  const [folder, port] = [await tempDir(), await reservePort()];
  onTestFinished(folder.remove);
  const proxy = `location /aep { proxy_pass ${await aep.listen(0)}; ${lines} }`;
  await startNginx(folder.path, port, `${proxy} location / { return 200 Shop; }`);

  await using page = await browser.newPage();
  await page.goto(`http://127.0.0.1:${port}`);
  const stdin = { contents: PAGE, resolveDir: import.meta.dirname };
  await page.evaluate(buildSync({ stdin, bundle: true, write: false }).outputFiles[0]!.text);
  const outcome = await page.evaluate('outcome');
  const printed = warn.mock.calls.map(([, message]) => message as string);
  warn.mockRestore();
  return { outcome, printed };
}

it('behind a plain proxy_pass, the server prints the lines that make the page work', async () => {
  const { outcome, printed } = await visit('');
  expect([outcome, printed.length]).toEqual(['misconfigured', 1]);
  const [, remedy = ''] = /in nginx: (.*)\)/.exec(printed[0]!) ?? [];
  expect(await visit(remedy)).toEqual({ outcome: 'open', printed: [] });
});

it.each([
  ['replaces Host', '', {}, "Origin doesn't match Host"],
  ["drops Host's port", 'proxy_set_header Host $host;', {}, "Origin doesn't match Host"],
  [
    'sends an unlisted Host',
    'proxy_set_header Host app;',
    { publicUrls: ['https://shop.example/aep'] },
    'publicUrls',
  ],
])(
  'behind an nginx that %s, the setup is blamed, and not the user',
  async (_, line, options, cause) => {
    expect(await visit(UPGRADES + line, options)).toEqual({
      outcome: 'misconfigured',
      printed: [expect.stringContaining(cause)],
    });
  },
);
