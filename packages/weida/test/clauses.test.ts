import { globSync, readFileSync } from 'node:fs';

import { expect, it } from 'vitest';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');

const ABOUT_AUTHORING = ['W-002', 'W-003', 'W-004'];
/** The smoke test for Windows checks these on real pipes. */
const ABOUT_PIPES = ['W-022', 'W-023'];

it('a test names every MUST clause, except those about authoring and Windows pipes', () => {
  const must = read('../../../spec/clauses/weida.tsv').match(/^W-\d+(?=\t[^\t]+\tMUST\t)/gm)!;
  const tests = globSync('../../weida*/test/**/*.test.ts', { cwd: import.meta.dirname })
    .map(read)
    .join('');
  const named = tests.match(/\[W-\d{3}(?:, W-\d{3})*\]/g)!.join();
  expect(must.filter((id) => !named.includes(id))).toEqual([...ABOUT_AUTHORING, ...ABOUT_PIPES]);
});
