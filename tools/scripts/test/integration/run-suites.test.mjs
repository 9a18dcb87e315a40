import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

const scripts = {
  quick: 'echo "tests: 3 passed, 0 failed" && echo "what to run next"',
  slow: 'echo "tests: 1 passed, 0 failed, 1 skipped" && echo "tests: 1 passed, 0 failed"',
  crashes: 'echo "tests: 1 passed, 0 failed" && exit 1',
  silent: 'true',
};

it.each([
  [['quick', 'slow'], 0, 'tests: 5 passed, 0 failed, 1 skipped'],
  [['crashes', 'silent', 'quick'], 1, 'tests: 4 passed, 2 failed'],
  [['--failed', 'check', 'quick'], 1, 'tests: 3 passed, 1 failed'],
])('the suites %j exit with %i, and end with the only sum: %s', async (suites, code, sum) => {
  const dir = await tempDir();
  writeFileSync(dir.file('package.json'), JSON.stringify({ scripts }));
  const program = join(import.meta.dirname, '../../run-suites.mjs');
  const options = { cwd: dir.path, encoding: 'utf8' };
  const { status, stdout } = spawnSync(process.execPath, [program, ...suites], options);
  await dir.remove();
  expect(status).toBe(code);
  expect(stdout).toMatch(/^suite quick: 3 passed, 0 failed \(\d+ s\)$/m);
  expect(stdout.slice(stdout.search(/^tests: /m))).toBe(`${sum}\n`);
});
