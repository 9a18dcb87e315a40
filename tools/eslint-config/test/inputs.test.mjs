import { join } from 'node:path';

import { Linter } from 'eslint';
import { expect, it } from 'vitest';

import { inputsRule } from '../src/inputs-rule.mjs';

const ROOT = join(import.meta.dirname, '../../..');

/** Lints a test of `taxonomy`, whose turbo.json declares the specification. */
function lint(code) {
  const config = {
    files: ['**/*.ts'],
    plugins: { aepkit: { rules: { inputs: inputsRule } } },
    rules: { 'aepkit/inputs': 'error' },
  };
  const file = join(ROOT, 'packages/taxonomy/test/spec-tables.test.ts');
  return new Linter({ cwd: ROOT }).verify(code, config, file);
}

it.each([
  "read('../../../docs/kit/packages.md')",
  'read(`../../../docs/${name}.md`)',
  'read(`${import.meta.dirname}/../../hub/README.md`)',
  "import '../../hub/src/index.js'",
  "run('../../../apps/cli/bin/aep.js')",
])('the linter rejects the undeclared input in %j', (code) => {
  expect(lint(code)).toMatchObject([{ messageId: 'undeclared' }]);
});

it.each([
  "read('../README.md')",
  "read('../../../spec/aep-0002-taxonomy.md')",
  "reject('../../no-such-file')",
])('the linter accepts %j', (code) => {
  expect(lint(code)).toEqual([]);
});
