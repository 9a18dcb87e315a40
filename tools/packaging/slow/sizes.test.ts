import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';

import { expect, inject, it } from 'vitest';

import { bundleForBrowser } from '../src/bundle.js';
import { projectFolder } from '../src/lab-paths.js';
import { ROOT, specifier } from '../src/workspace.js';

// Budgets in KB with gzip. They catch accidents, such as a library that an import pulls in. If code
// grows for a good reason, raise its number.
const FILES = [
  {
    name: 'the hook bundle',
    path: 'packages/monitor/agents/dist/hook-client/run-hook.js',
    budget: 145,
  },
];
const BROWSER_ENTRY = 60;
/** An adapter includes the rules of redaction, and writes diffs. */
const ADAPTER_ENTRY = 105;
const LARGER_BROWSER_ENTRIES: Readonly<Record<string, number>> = {
  // Loads every adapter on demand, and this test bundles them all.
  '@aepkit/adapters': 150,
  '@aepkit/emitter': 105,
};

const browserEntries = inject('packages').flatMap((each) =>
  each.browserEntries.map((entry) => {
    const name = specifier(each.name, entry);
    const folder = projectFolder(inject('lab'), each);
    const usual = each.name.startsWith('@aepkit/adapter') ? ADAPTER_ENTRY : BROWSER_ENTRY;
    return { name, folder, budget: LARGER_BROWSER_ENTRIES[name] ?? usual };
  }),
);

const gzipKilobytes = (code: string): number => gzipSync(code, { level: 9 }).byteLength / 1024;

it.each(FILES)('$name has at most $budget KB', ({ path, budget }) => {
  const code = readFileSync(join(ROOT, path), 'utf8');
  expect(gzipKilobytes(code)).toBeLessThanOrEqual(budget);
});

it.each(browserEntries)('$name has at most $budget KB', async ({ name, folder, budget }) => {
  const code = await bundleForBrowser(name, folder);
  expect(gzipKilobytes(code)).toBeLessThanOrEqual(budget);
});
