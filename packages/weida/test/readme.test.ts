import { globSync, readFileSync } from 'node:fs';

import { expect, it } from 'vitest';

import { type Limits, settingsOf } from '../src/options.js';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
const readme = read('../README.md');

it('README lists exactly the MUST clauses without a test', () => {
  const must = read('../../../spec/clauses/weida.tsv').match(/^W-\d+(?=\t[^\t]+\tMUST\t)/gm)!;
  const tests = globSync('../../weida*/test/*.test.ts', { cwd: import.meta.dirname })
    .map(read)
    .join('');
  const named = tests.match(/\[W-\d{3}(?:, W-\d{3})*\]/g)!.join();
  expect(readme.match(/W-\d{3}/g)!.sort()).toEqual(must.filter((id) => !named.includes(id)));
});

it('README explains every error code and states the right limits', () => {
  const codes = [...read('../src/errors.ts').matchAll(/^ {2}'?([a-z-]+)'?: '/gm)];
  expect(codes).toHaveLength(18);
  for (const [, code] of codes) expect(readme).toContain(`\`${code!}\``);
  const rows = [...readme.matchAll(/^\| `(\w+)` \| ([\d,]+) \|/gm)];
  expect(rows).toHaveLength(12);
  for (const [, name, value] of rows) {
    expect(settingsOf({}, {})[name as keyof Limits].toLocaleString('en')).toBe(value);
  }
});
