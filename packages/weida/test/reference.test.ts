import { globSync, readFileSync } from 'node:fs';

import { expect, it } from 'vitest';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
const reference = read('../docs/reference.md');

it('reference lists exactly the MUST clauses without a test', () => {
  const must = read('../../../spec/clauses/weida.tsv').match(/^W-\d+(?=\t[^\t]+\tMUST\t)/gm)!;
  const tests = globSync('../../weida*/test/**/*.test.ts', { cwd: import.meta.dirname })
    .map(read)
    .join('');
  const named = tests.match(/\[W-\d{3}(?:, W-\d{3})*\]/g)!.join();
  expect(reference.match(/W-\d{3}/g)!.sort()).toEqual(must.filter((id) => !named.includes(id)));
});
