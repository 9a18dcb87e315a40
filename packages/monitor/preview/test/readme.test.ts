import { readFileSync } from 'node:fs';

import { expect, it } from 'vitest';

it('README starts with the program that the packaging tests run', () => {
  const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
  expect(read('../README.md')).toContain(`\`\`\`ts\n${read('./example.ts')}\`\`\``);
});
