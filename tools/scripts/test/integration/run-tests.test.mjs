import { readdirSync } from 'node:fs';
import { join, normalize } from 'node:path';
import { stripVTControlCharacters } from 'node:util';

import { launchNode, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

const ROOT = join(import.meta.dirname, '../../../..');
const VITEST = join(ROOT, 'node_modules/vitest/vitest.mjs');
const RUN_TESTS = join(ROOT, 'tools/scripts/run-tests.mjs');

async function listFiles(suite) {
  const options = {
    args: ['list', '--filesOnly', '--json'],
    cwd: ROOT,
    env: { AEPKIT_SUITE: suite },
  };
  const { stdout } = await launchNode(VITEST, options).exit;
  return JSON.parse(stdout).map(({ file }) => normalize(file));
}

it('every file in a test folder belongs to exactly one tier', async () => {
  const [quick, integration, both] = await Promise.all(
    ['quick', 'integration', 'default'].map(listFiles),
  );
  expect(integration).toContain(import.meta.filename);
  expect([...quick, ...integration].sort()).toEqual(both.sort());
});

it('the quick tests print no color codes to a pipe, leave no files, and name the full run', async () => {
  const dir = await tempDir();
  onTestFinished(dir.remove);
  const { code, stdout } = await launchNode(RUN_TESTS, {
    // With all of its tests skipped, a file doesn't get to remove its home folder.
    args: ['--suite=quick', 'tools/scripts/test/node.test.mjs', '-t', 'no such title'],
    cwd: ROOT,
    env: {
      CI: '1',
      FORCE_COLOR: undefined,
      TMPDIR: dir.path,
      TEMP: dir.path,
      NODE_DISABLE_COMPILE_CACHE: '1',
    },
  }).exit;

  expect(code).toBe(0);
  expect(stdout).toBe(stripVTControlCharacters(stdout));
  expect(stdout).toMatch(/^tests: 0 passed, 0 failed[^]*\.ci\/run --all$/m);
  expect(readdirSync(dir.path)).toEqual([]);
});

it("a package's test script leaves out its integration tests", async () => {
  const { stdout, stderr } = await launchNode(RUN_TESTS, {
    args: ['integration/run-tests', '-t', 'no such title'],
    cwd: join(ROOT, 'tools/scripts'),
  }).exit;
  expect(stdout + stderr).toContain('No test files found');
});
