// Every folder with tests is a project of the same name: `npx vitest run --project hub`.
import { globSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { basename, dirname, join } from 'node:path';

import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';

const ROOT = import.meta.dirname;
const SEED = join(ROOT, 'scripts/vitest-setup.mjs');
const EMPTY_HOME = join(ROOT, 'scripts/vitest-home.mjs');

/** Differences from the usual settings, by folder. */
const SPECIAL: Record<string, TestProjectInlineConfiguration['test']> = {
  // The package manager needs its store in the real home folder.
  packaging: { globalSetup: ['src/global-setup.ts'], setupFiles: [] },
  scripts: { name: 'structure' },
};

function project(folder: string): TestProjectInlineConfiguration {
  return {
    test: {
      name: basename(folder),
      root: join(ROOT, folder),
      include: ['test/**/*.test.{ts,mjs}'],
      isolate: false,
      setupFiles: [SEED, EMPTY_HOME],
      // Node loads built packages faster than the test runner, and runs them as users do.
      server: { deps: { external: [/\/(?:packages|apps)\/[^/]+\/dist\//] } },
      // Time limits only end a test that hangs. A busy machine must not reach them.
      testTimeout: 120_000,
      hookTimeout: 120_000,
      expect: { poll: { timeout: 20_000 } },
      ...SPECIAL[basename(folder)],
    },
  };
}

// Many tests wait for processes, so use more workers than cores. Unlike `maxWorkers`, the variable reaches all projects.
process.env.VITEST_MAX_WORKERS ??= String(availableParallelism() + 1);

export default defineConfig({
  test: { projects: globSync(['*/test', 'packages/*/test', 'apps/*/test'], { cwd: ROOT }).map((tests) => project(dirname(tests))) },
});
