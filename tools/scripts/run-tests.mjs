// Runs vitest with quiet output: for the whole workspace, or for one package if it starts in that
// package's folder. `--slow` selects the `slow` folders. Other arguments go to vitest.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, relative } from 'node:path';

const ROOT = join(import.meta.dirname, '../..');
// On Windows, `vitest` is a `.cmd` file, which only a shell runs.
const VITEST = join(ROOT, 'node_modules/vitest/vitest.mjs');
const REPORTERS = ['minimal', join(import.meta.dirname, 'vitest-reporter.mjs')];

const args = process.argv.slice(2).filter((arg) => arg !== '--slow');
if (relative(ROOT, '.') !== '') {
  const { name } = JSON.parse(readFileSync('package.json', 'utf8'));
  args.push(`--project=${basename(name)}`);
}

// Tests start the same programs hundreds of times. With this cache, Node compiles them once.
const compileCache = mkdtempSync(join(tmpdir(), 'aepkit-tests-'));
const { status } = spawnSync(
  process.execPath,
  [VITEST, 'run', ...REPORTERS.map((reporter) => `--reporter=${reporter}`), ...args],
  {
    cwd: ROOT,
    stdio: 'inherit',
    env: {
      ...process.env,
      NODE_COMPILE_CACHE: compileCache,
      ...(process.argv.includes('--slow') && { AEPKIT_SLOW_TESTS: '1' }),
    },
  },
);
rmSync(compileCache, { recursive: true, force: true });
process.exitCode = status ?? 1;
