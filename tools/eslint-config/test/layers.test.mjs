import { join } from 'node:path';

import { Linter } from 'eslint';
import tseslint from 'typescript-eslint';
import { expect, it } from 'vitest';

import { layerRule } from '../src/layer-rule.mjs';
import { mayImport } from '../src/layers.mjs';

const ROOT = join(import.meta.dirname, '../../..');

/** Returns the problems of code in the package `hub`. */
function lint(code) {
  const config = {
    files: ['**/*.ts'],
    languageOptions: { parser: tseslint.parser },
    plugins: { aepkit: { rules: { layers: layerRule } } },
    rules: { 'aepkit/layers': 'error' },
  };
  const file = join(ROOT, 'packages/hub/src/hub.ts');
  return new Linter({ cwd: ROOT }).verify(code, config, file).map(({ messageId }) => messageId);
}

it.each([
  "import { x } from '@aepkit/endpoint';",
  "import type { X } from '@aepkit/endpoint';",
  "import '@aepkit/endpoint';",
  "export { x } from '@aepkit/endpoint';",
  "await import('@aepkit/endpoint');",
  "type X = import('@aepkit/endpoint').X;",
])('the linter rejects the import of a higher layer in %j', (code) => {
  expect(lint(code)).toEqual(['layer']);
});

it('the linter rejects a path into another package', () => {
  expect(lint("import { x } from '../../envelope/src/event.js';")).toEqual(['path']);
});

it('the linter accepts lower layers and files of the same package', () => {
  expect(lint("import '@aepkit/envelope'; import './fanout.js'; import 'node:fs';")).toEqual([]);
});

it.each([
  ['envelope', '@aepkit/taxonomy'],
  ['envelope', '@aepkit/utils/files'],
  ['taxonomy', '@aepkit/attr-match'],
  ['history', '@aepkit/binding-http'],
  ['binding-http', '@aepkit/binding-sse'],
  ['binding-sse', '@aepkit/taxonomy'],
  ['adapter-claude-code', '@aepkit/emitter'],
  ['hub', '@aepkit/testkit'],
  ['collector', '@aepkit/cli'],
  ['attr-match', 'node:fs'],
  ['newcomer', '@aepkit/envelope'],
])('%s may not import %s', (name, specifier) => {
  expect(mayImport(name, specifier)).toBe(false);
});
