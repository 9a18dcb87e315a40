// Stores are frozen only when a format changes, so the code that fills them could rot unnoticed.
import '@aepkit/testkit/home-guard';

import { cpSync } from 'node:fs';
import { join } from 'node:path';

import { launchNode, tempDir } from '@aepkit/testkit';
import { needsNats, needsPostgres } from '@aepkit/testkit/stores';
import { needs } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { FIXTURES, freeze } from '../src/frozen-files.ts';
import { createHome } from '../src/home.ts';
import { STORES } from '../src/stores/index.ts';

const VITEST = join(import.meta.dirname, '../../../node_modules/vitest/vitest.mjs');

needs('the programs of Linux');
needsPostgres();
needsNats();

it('the stores that this build would freeze pass the tests', { timeout: 600_000 }, async () => {
  await using fixtures = await tempDir();
  // The tests also need the plain text files.
  cpSync(FIXTURES, fixtures.path, { recursive: true });
  for (const [name, fill] of STORES) {
    await using home = await createHome();
    freeze(home.path, await fill(home), fixtures.file(`today/${name}`));
  }

  const { code, stdout, stderr } = await launchNode(VITEST, {
    args: ['run'],
    cwd: join(import.meta.dirname, '..'),
    env: { ...process.env, AEPKIT_FROZEN: fixtures.path, AEPKIT_SUITE: 'default' },
  }).exit;
  expect(code, stdout + stderr).toBe(0);
});
