import { readFileSync } from 'node:fs';

import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { deliver, keep } from './example.js';

const read = (name: string): string => readFileSync(new URL(name, import.meta.url), 'utf8');

it('README shows the program that this test runs', async () => {
  expect(read('../README.md')).toContain(
    read('./example.ts').replace("'../src/index.js'", "'@aepkit/spool'").trim(),
  );
  await using dir = await tempDir();
  await keep(dir.file('s'), 'line');
  const got: string[] = [];
  await deliver(dir.file('s'), (lines) => {
    got.push(...lines);
    return Promise.resolve();
  });
  expect(got).toEqual(['line']);
});
