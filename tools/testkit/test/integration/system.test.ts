import { writeFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';

import { expect, it } from 'vitest';

import { launchNode, tempDir } from '../../src/index.js';

const fromRoot = (path: string): URL => new URL(`../../../../${path}`, import.meta.url);
const REPORTER = fileURLToPath(fromRoot('tools/scripts/vitest-reporter.mjs'));
const START = `import { needs } from ${JSON.stringify(fileURLToPath(new URL('../../src/system.ts', import.meta.url)))};
const fail = () => { throw new Error('ran'); };`;

it('needs skips a file, a suite or a test, and nothing that comes after them', async () => {
  await using folder = await tempDir();
  // The larger file runs first.
  const whole = `needs('/proc'); beforeAll(fail); it('a', fail); describe('b', () => it('c', fail));`;
  await writeFile(folder.file('whole.test.ts'), `${START}${whole}${' '.repeat(1000)}`);
  await writeFile(
    folder.file('parts.test.ts'),
    `${START}
    it('a', () => { needs('/proc'); fail(); });
    describe('b', () => { needs('/proc'); it('c', fail); });
    it('d', () => {});`,
  );

  const flags = ['--globals', '--no-isolate', '--no-cache', '--root', folder.path];
  const { code, stdout } = await launchNode(
    fileURLToPath(fromRoot('node_modules/vitest/vitest.mjs')),
    {
      args: ['run', ...flags, '--reporter=minimal', `--reporter=${REPORTER}`],
      cwd: folder.path,
      env: {
        NODE_OPTIONS: `--import=${fromRoot('tools/macos/darwin.mjs').href}`,
        NO_COLOR: '1',
        VITEST_MAX_WORKERS: '1',
      },
    },
  ).exit;
  expect([code, stdout]).toEqual([0, expect.stringContaining('1 passed | 4 skipped')]);
  expect(stdout).toContain('   4  needs /proc, which darwin does not have');
});
