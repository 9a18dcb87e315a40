import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';

import { hasChromium, NO_CHROMIUM } from '@aepkit/testkit/browser';
import { skipUnless } from '@aepkit/testkit/system';
import { expect } from 'vitest';

import { consoleFolder } from '../../src/files.js';
import { it } from '../browser/support/fixtures.js';
import { link } from '../browser/support/page.js';

skipUnless(hasChromium, NO_CHROMIUM);

/** In bytes, with gzip. Whatever Now doesn't show at once has to load on demand. */
const BUDGETS = { '.mjs': 40_000, '.css': 8000, '.woff2': 55_000 };

it('the first load keeps to its budgets', async ({ monitor, open, page }) => {
  const paths = new Set<string>();
  page.on('request', (request) => paths.add(new URL(request.url()).pathname));
  await monitor.send('first', 'run.started', { prompt: 'Say hello' });
  await open();
  await link(page, 'Say hello').waitFor();
  await page.evaluate('document.fonts.ready');

  for (const [extension, budget] of Object.entries(BUDGETS)) {
    const files = [...paths].filter((path) => path.endsWith(extension));
    const sizes = files.map((path) => gzipSync(readFileSync(join(consoleFolder(), path))).length);
    const total = sizes.reduce((sum, size) => sum + size, 0);
    expect(total, extension).toBeGreaterThan(0);
    expect(total, files.join(' ')).toBeLessThan(budget);
  }
});
