import { join } from 'node:path';

import { launchNode } from '@aepkit/testkit';
import { hasChromium, launchBrowser, NO_CHROMIUM, openBlankPage } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { afterAll, beforeAll, describe, expect, inject, it, onTestFinished } from 'vitest';

import { bundleForBrowser } from '../src/bundle.js';
import { projectFolder } from '../src/lab-paths.js';
import { type TrialResult, tryOn } from '../src/try.js';
import { type Published, specifier } from '../src/workspace.js';

const lab = inject('lab');
const inBrowsers = inject('packages').filter(({ browserEntries }) => browserEntries.length > 0);

/** Starts a relay for the page of the client. Returns the context of a page. */
async function startServer({ name }: Published, origin: string): Promise<{ url?: string }> {
  if (name !== '@aepkit/client') return {};

  const server = launchNode('serve.mjs', { args: [origin], cwd: join(lab, 'projects/relay') });
  onTestFinished(async () => {
    await server.stop('SIGKILL');
  });
  const [, url] = await server.output(/^listening (\S+)\n/m);
  return { url: url! };
}

describe('packages in headless Chromium', () => {
  skipUnless(hasChromium, NO_CHROMIUM);
  let browser: Awaited<ReturnType<typeof launchBrowser>>;

  beforeAll(async () => {
    browser = await launchBrowser();
  });

  afterAll(() => browser.close());

  it.each(inBrowsers)('$name has the same result as on Node', async (each) => {
    const folder = projectFolder(lab, each);
    await using page = await openBlankPage(browser);
    const context = await startServer(each, page.origin);
    const code = await bundleForBrowser('./main.browser.js', folder);

    const inPage = (await page.run(code, context)) as TrialResult;
    const onNode = await tryOn(lab, each, { program: './main.browser.js', context });

    expect(Object.keys(inPage.entries)).toEqual(
      each.browserEntries.map((entry) => specifier(each.name, entry)),
    );
    expect(inPage).toEqual(onNode);
    if (inPage.expected !== undefined) expect(inPage.result).toEqual(inPage.expected);
  });
});
