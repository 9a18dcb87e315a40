// People copy our samples, and a server accepts members that the specification doesn't define.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { aepIn } from './support.js';

const ROOT = join(import.meta.dirname, '../../..');
const DOCS = ['docs/{*,*/*}.{md,jsonl}', '{apps,packages}/*/README.md'];
/** An Event in JSON that ends with its payload, and the flags of `aep emit`. */
const SAMPLES = [
  /"type": ?"([\w.]+)"[^{}]*"data": ?(\{.*\})\s*\}/g,
  /--type (\S+) .*--data '(.*)'/g,
];

it("the docs' sample Events have only members that the specification defines", async () => {
  await using home = await tempDir();
  const text = globSync(DOCS, { cwd: ROOT })
    .map((file) => readFileSync(join(ROOT, file), 'utf8'))
    .join('\n');
  const samples = SAMPLES.flatMap((pattern) => [...text.matchAll(pattern)]);
  expect(samples.length).toBeGreaterThan(5);
  for (const [sample, type = '', data = ''] of samples) {
    const flags = ['--dry-run', '--session', 's', '--type', type, '--data', data];
    const { code, stderr } = await aepIn(home.path).call(['emit', ...flags]);
    expect([code, stderr], sample).toEqual([0, expect.not.stringContaining('$.data')]);
  }
});
