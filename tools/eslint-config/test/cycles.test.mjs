import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { Linter } from 'eslint';
import tseslint from 'typescript-eslint';
import { expect, it, onTestFinished } from 'vitest';

import { cycleRule, folderCycleRule } from '../src/cycle-rule.mjs';

const CONFIG = {
  files: ['**/*.ts'],
  languageOptions: { parser: tseslint.parser },
  plugins: { aepkit: { rules: { 'no-cycles': cycleRule, 'no-folder-cycles': folderCycleRule } } },
  rules: { 'aepkit/no-cycles': 'error' },
};

/** Writes files to a new folder. `lint` checks code as the `a.ts` of that folder. */
function createProject(files) {
  const folder = mkdtempSync(join(tmpdir(), 'cycles-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, code] of Object.entries({ 'a.ts': '', ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), code);
  }
  const lint = (code) => new Linter({ cwd: folder }).verify(code, CONFIG, join(folder, 'a.ts'));
  return { folder, lint };
}

it.each([
  "import { a } from './a.js';",
  "import type { A } from './a.js';",
  "import { type A } from './a.js';",
  "import './a.js';",
  "export { a } from './a.js';",
  "export type { A } from './a.js';",
  "await import('./a.js');",
  "type A = import('./a.js').A;",
])('the linter rejects a cycle that is closed by %j', (code) => {
  const { lint } = createProject({ 'b.ts': code });

  expect(lint("import type { B } from './b.js';")).toMatchObject([{ messageId: 'cycle' }]);
});

it('the linter names every file of a cycle, at the import that starts it', () => {
  const { lint } = createProject({
    'leaf.ts': '',
    'view.tsx': "import './lib/c.mjs';",
    'lib/c.mjs': "import '../a.js';",
  });

  const chain = `a.ts -> view.tsx -> ${join('lib', 'c.mjs')} -> a.ts`;
  expect(lint("import './leaf.js';\nimport './view.js';")).toMatchObject([
    { line: 2, message: expect.stringContaining(chain) },
  ]);
});

it.each([
  ['two routes to one file', { 'b.ts': "import './c.js';", 'c.ts': '' }],
  ['a cycle that it is no part of', { 'b.ts': "import './c.js';", 'c.ts': "import './b.js';" }],
  ['an import in a comment', { 'b.ts': "// import './a.js';" }],
  ['a package with its own name', { 'b.ts': "import 'a.js';" }],
  ['missing files', {}],
])('the linter accepts a file whose imports lead to %s', (_case, files) => {
  const { lint } = createProject(files);

  expect(lint("import './b.js';\nimport './c.js';")).toEqual([]);
});

it('the linter notices when a cycle is broken in another file', () => {
  const { folder, lint } = createProject({ 'b.ts': "import './a.js';" });
  utimesSync(join(folder, 'b.ts'), 0, 0);
  expect(lint("import './b.js';")).toHaveLength(1);

  writeFileSync(join(folder, 'b.ts'), '');

  expect(lint("import './b.js';")).toEqual([]);
});

it.each([
  ['its own folder', { 'src/data/other.ts': "import '../ui/icon.js';" }, ['ui -> data -> ui']],
  [
    'it from a subfolder',
    { 'src/data/x/y.tsx': "import '../../ui/icon.js';" },
    ['ui -> data -> ui'],
  ],
  [
    'it through a root file',
    { 'src/data/other.ts': "import '../app.js';", 'src/app.ts': "import './ui/icon.js';" },
    ['ui -> data -> app.ts -> ui'],
  ],
  ['only itself', { 'src/data/other.ts': "import './store.js';" }, []],
])(
  'the linter checks for folder cycles when a file imports a folder that imports %s',
  (_case, files, chains) => {
    const { folder } = createProject({ 'src/ui/icon.ts': '', 'src/data/store.ts': '', ...files });
    const config = { ...CONFIG, rules: { 'aepkit/no-folder-cycles': 'error' } };
    const code = "import './icon.js';\nimport '../data/store.js';";

    const problems = new Linter({ cwd: folder }).verify(
      code,
      config,
      join(folder, 'src/ui/view.ts'),
    );

    expect(problems).toMatchObject(
      chains.map((chain) => ({ message: expect.stringContaining(chain) })),
    );
  },
);
