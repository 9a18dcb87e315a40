import { once } from 'node:events';
import { accessSync, constants } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { delimiter, join } from 'node:path';

import { type Browser, chromium, type LaunchOptions } from 'playwright-core';

const NAMES = ['chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable'];
const MAC_APPS = [
  '/Applications/Chromium.app/Contents/MacOS/Chromium',
  '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
];

const FLAGS = [
  '--disable-gpu',
  // The pop-ups of the address bar cost a second for each window, and a spare renderer is
  // discarded with each context. This list replaces that of Playwright, which needs
  // `PaintHolding` off.
  '--disable-features=WebUIOmniboxPopup,WebUIOmniboxAimPopup,SpareRendererForSitePerProcess,PaintHolding,MediaRouter',
  '--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1',
  '--no-proxy-server',
];

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

function findChromium(names: readonly string[]): string | undefined {
  const { AEPKIT_CHROMIUM = '', PATH = '' } = process.env;
  if (AEPKIT_CHROMIUM !== '') return [AEPKIT_CHROMIUM].find(isExecutable);

  const inPath = names.flatMap((name) => PATH.split(delimiter).map((folder) => join(folder, name)));
  return [...inPath, ...MAC_APPS].find(isExecutable);
}

export const NO_CHROMIUM = 'needs Chromium. Install it, or set AEPKIT_CHROMIUM to its path';
const fullBrowser = findChromium(NAMES);
/** The headless shell has no windows to build, which saves about a second for each test. */
const lightestBrowser = findChromium(['chromium-headless-shell', ...NAMES]);

/** Whether this machine has a browser. Use it as `skipUnless(hasChromium, NO_CHROMIUM)`. */
export const hasChromium: boolean = fullBrowser !== undefined;

/** Starts a headless browser that reaches only this machine. Flags or options need the full one. */
export async function launchBrowser(
  flags: readonly string[] = [],
  options?: Pick<LaunchOptions, 'ignoreDefaultArgs'>,
): Promise<Browser> {
  const executablePath = flags.length > 0 || options !== undefined ? fullBrowser : lightestBrowser;
  if (executablePath === undefined) throw new Error(NO_CHROMIUM);
  return chromium.launch({ executablePath, args: [...FLAGS, ...flags], ...options });
}

/** An empty page on loopback. `await using` closes it. */
export interface BlankPage extends AsyncDisposable {
  readonly origin: string;
  /**
   * Runs a module in the page, and returns the result of its `main(context)`. Rejects for an
   * uncaught error in the page, too.
   */
  run(code: string, context: object): Promise<unknown>;
}

/** Opens an empty page, for tests of code that must work in browsers. */
export async function openBlankPage(browser: Browser): Promise<BlankPage> {
  // Chromium does not let a page from `page.route` reach loopback, so a real server sends it.
  const server = createServer((_, response) => {
    response.writeHead(200, { 'content-type': 'text/html', connection: 'close' }).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

  const page = await browser.newPage();
  try {
    await page.goto(origin);
  } finally {
    server.close();
  }

  return {
    origin,
    run(code, context) {
      const uncaught = new Promise<never>((_, reject) => page.once('pageerror', reject));
      const result = page.evaluate(`(async () => {
        const file = new Blob([${JSON.stringify(code)}], { type: 'text/javascript' });
        const { main } = await import(URL.createObjectURL(file));
        return main(${JSON.stringify(context)});
      })()`);
      return Promise.race([result, uncaught]);
    },
    [Symbol.asyncDispose]: () => page.close(),
  };
}
