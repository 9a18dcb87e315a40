import { mkdir } from 'node:fs/promises';

import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { expect } from 'vitest';

import { createSampleWork } from '../../scripts/sample-work.mjs';
import { accessibilityIssues } from './support/accessibility.js';
import { it } from './support/fixtures.js';
import { button } from './support/page.js';

skipUnless(hasChromium, NO_CHROMIUM);

interface View {
  readonly name: string;
  /** `:id` stands for the session with the failing migration. */
  readonly path: string;
  /** Selects an element that appears once everything has loaded. */
  readonly loaded: string;
  /** Buttons that open something, and what they open. */
  readonly overlays?: readonly (readonly [name: string | RegExp, selector: string])[];
}

const VIEWS: readonly View[] = [
  { name: 'Now', path: '/', loaded: '.strip .ribbon [data-tone][d^=M]' },
  {
    name: 'A session',
    path: '/s/:id?tab=calls&turn=5&call=290',
    loaded: '.details .repeats',
    overlays: [['More', '.menu']],
  },
  {
    name: 'Find',
    path: '/find?text=migrate',
    loaded: '.facets button',
    overlays: [
      ['Shortcuts', 'dialog'],
      [/ask you/, '.drawer'],
    ],
  },
  {
    name: 'Trends',
    path: '/trends',
    loaded: '.fails .lines li',
    overlays: [['Table', '.cost .scroll']],
  },
  { name: 'Settings', path: '/settings', loaded: '#history .large' },
];

it.for(VIEWS)(
  '$name meets WCAG 2.2 AA, fits 320 px, keeps to its policy and animates nothing',
  async ({ path, loaded, overlays = [] }, { collector, home, open, page, problems }) => {
    await mkdir(home.file('.claude'));
    await collector.import(createSampleWork());
    await open(path.replace(':id', String(await collector.idOf('a1'))));
    await page.locator(loaded).first().waitFor({ state: 'attached' });
    expect(await accessibilityIssues(page)).toEqual([]);

    for (const [name, selector] of overlays) {
      await button(page, name).first().click();
      await page.locator(selector).waitFor();
      expect(await accessibilityIssues(page, selector)).toEqual([]);
      if (name !== 'Table') await page.keyboard.press('Escape');
    }
    expect([problems, await page.evaluate('document.getAnimations().length')]).toEqual([[], 0]);
  },
);
