import { mkdir } from 'node:fs/promises';

import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { expect } from 'vitest';

import { createSampleWork } from '../../scripts/sample-work.mjs';
import { accessibilityIssues } from '../browser/support/accessibility.js';
import { it } from '../browser/support/fixtures.js';
import { assumeConnected, button } from '../browser/support/page.js';

skipUnless(hasChromium, NO_CHROMIUM);

it.beforeEach(({ page }) => assumeConnected(page));

interface View {
  readonly name: string;
  /** `:a1` stands for the number of that sample session. */
  readonly path: string;
  /** Appears once everything has loaded. */
  readonly text: string;
  /** A button that opens a menu or dialog. */
  readonly opener?: string | RegExp;
}

const VIEWS: readonly View[] = [
  { name: 'Now', path: '/', text: 'Last command', opener: 'Search' },
  {
    name: 'A conversation',
    path: '/s/:cart',
    text: 'Reproduce with a test',
    opener: 'More actions',
  },
  { name: 'Changes', path: '/s/:cart?tab=changes', text: 'Rounds an amount' },
  { name: 'Sessions', path: '/sessions', text: 'Group by', opener: 'Outcome' },
  { name: 'Search', path: '/sessions?q=migrate&days=7', text: 'matches in' },
  { name: 'Insights', path: '/insights', text: 'Recurring failures' },
  { name: 'Events', path: '/inspect?filter={"type":"run.*"}', text: 'run.finished' },
  { name: 'The first run', path: '/welcome', text: 'Recommended', opener: /^This changes/ },
  {
    name: 'Agents',
    path: '/settings',
    text: 'Found on this machine',
    opener: 'Connect Claude Code',
  },
  { name: 'Notifications', path: '/settings?tab=notifications', text: 'Quiet hours' },
  { name: 'Devices', path: '/settings?tab=devices', text: 'signed in' },
  { name: 'General', path: '/settings?tab=general', text: 'Keep aepkit', opener: 'Show all' },
  { name: 'Privacy', path: '/settings?tab=privacy', text: 'Added the browser key' },
];

it.for(VIEWS)(
  '$name meets WCAG 2.2 AA, fits 320 px, keeps to its policy and comes to rest',
  async ({ path, text, opener }, { monitor, home, open, page, problems }) => {
    await mkdir(home.file('.claude'));
    // The sample's open requests would replace the welcome screen with Now.
    if (path !== '/welcome') await monitor.import(createSampleWork());
    const session = /:(\w+)/.exec(path.split('?')[0]!)?.[1];
    await open(session ? path.replace(/:\w+/, String(await monitor.idOf(session))) : path);
    await page.getByText(text).first().waitFor();
    expect(await accessibilityIssues(page)).toEqual([]);

    if (opener !== undefined) {
      await button(page, opener).first().click();
      await page.getByRole('dialog').or(page.getByRole('menu')).waitFor();
      expect(await accessibilityIssues(page, 'dialog, [role=menu]', [1440])).toEqual([]);
    }
    await expect.poll(() => page.evaluate('document.getAnimations().length')).toBe(0);
    expect(problems).toEqual([]);
  },
);
