// Every test gets its own home folder, monitor and browser context. Only the browser process is
// shared, by the tests of one file.
import { type TempDir, tempDir } from '@aepkit/testkit';
import { launchBrowser } from '@aepkit/testkit/browser';
import { stubHome } from '@aepkit/testkit/system';
import type { Browser, BrowserContext, Page } from 'playwright-core';
import { test, vi } from 'vitest';

import { TestMonitor } from './monitor.js';

interface Fixtures {
  browser: Browser;
  /** The user's home folder, with the settings of aepkit and of the agents. */
  home: TempDir;
  monitor: TestMonitor;
  /** Opens a blank tab in a new browser context, which has no key yet. */
  newPage: () => Promise<Page>;
  /** A blank tab. */
  page: Page;
  /** Loads a view in `page`, with the key of the owner. */
  open: (path?: string) => Promise<void>;
  /** Errors, policy violations and requests to other servers that `page` has caused so far. */
  problems: string[];
}

const VIEWPORT = { width: 1440, height: 900 };

/**
 * Returns a time zone in which it is now 00:01. Every run then sees the same times of day, with the
 * long labels for yesterday, and none runs into midnight.
 */
function justAfterMidnight(): string {
  return `GMT-${new Date(Date.now() - 60_000).toISOString().slice(11, 16)}`;
}

/** A test of the page. */
export const it = test.extend<Fixtures>({
  browser: [
    // eslint-disable-next-line no-empty-pattern -- vitest reads a fixture's dependencies from it
    async ({}, use) => {
      await using browser = await launchBrowser();
      await use(browser);
    },
    { scope: 'file' },
  ],

  // eslint-disable-next-line no-empty-pattern -- vitest reads a fixture's dependencies from it
  async home({}, use) {
    await using home = await tempDir();
    stubHome(home.path);
    vi.stubEnv('AEP_STATE', home.file('state'));
    await use(home);
    vi.unstubAllEnvs();
  },

  async monitor({ home }, use) {
    await using monitor = await TestMonitor.start(home);
    await use(monitor);
  },

  async newPage({ browser }, use) {
    const contexts: BrowserContext[] = [];
    await use(async () => {
      const context = await browser.newContext({
        viewport: VIEWPORT,
        timezoneId: justAfterMidnight(),
      });
      contexts.push(context);
      return context.newPage();
    });
    await Promise.all(contexts.map((context) => context.close()));
  },

  async page({ newPage }, use) {
    const page = await newPage();
    await use(page);
    // A route handler that is still running would fail once the tab is closed.
    await page.unrouteAll({ behavior: 'ignoreErrors' });
  },

  async open({ monitor, page }, use) {
    let hasKey = false;
    await use(async (path = '/') => {
      const code = hasKey ? '' : new URL(await monitor.signInAddress()).hash;
      hasKey = true;
      await page.goto(monitor.url + path + code);
    });
  },

  async problems({ monitor, page }, use) {
    const problems: string[] = [];
    page.on('pageerror', ({ message }) => problems.push(message));
    page.on('console', (message) => {
      if (message.type() === 'error') problems.push(message.text());
    });
    page.on('request', (request) => {
      const url = request.url();
      if (!url.startsWith(monitor.url) && !url.startsWith('blob:')) problems.push(url);
    });
    await page.addInitScript(
      `addEventListener('securitypolicyviolation', (event) => console.error(event.violatedDirective))`,
    );
    await use(problems);
  },
});
