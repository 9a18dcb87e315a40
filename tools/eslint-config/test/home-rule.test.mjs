import { join } from 'node:path';

import { Linter } from 'eslint';
import { parser } from 'typescript-eslint';
import { expect, it } from 'vitest';

import { homeRule } from '../src/home-rule.mjs';

const ROOT = join(import.meta.dirname, '../../..');

function lint(lines) {
  const config = {
    files: ['**/*.ts'],
    languageOptions: { parser },
    plugins: { aepkit: { rules: { home: homeRule } } },
    rules: { 'aepkit/home': 'error' },
  };
  const file = join(ROOT, 'apps/cli/test/new.test.ts');
  return new Linter({ cwd: ROOT }).verify(lines.join('\n'), config, file);
}

it.for([
  ["import { homedir } from 'node:os';"],
  ["import { spawn } from 'node:child_process';"],
  ["import '../src/main.js';"],
  ["import '@aepkit/agents';", "import type { TempDir } from '@aepkit/testkit';"],
])('the linter rejects an unguarded test with %j', (lines) => {
  expect(lint(lines)).toMatchObject([{ messageId: 'unguarded' }]);
});

it.for([
  ["import '@aepkit/envelope';"],
  ["import '@aepkit/testkit/home-guard';", "import '@aepkit/agents';"],
  ["import './support.js';", "import '@aepkit/agents';"],
])('the linter accepts a test with %j', (lines) => {
  expect(lint(lines)).toEqual([]);
});
