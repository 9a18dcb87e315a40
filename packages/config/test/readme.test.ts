import { readFileSync } from 'node:fs';

import { expect, it, vi } from 'vitest';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');

it('the README starts with a program that works', async () => {
  expect(read('../README.md')).toContain(
    read('./example.ts').replace("'../src/index.js'", "'@aepkit/config'").trim(),
  );
  const log = vi.spyOn(console, 'log').mockReturnValue();
  await import('./example.js');
  expect(log.mock.calls).toEqual([[9000, 'environment', '127.0.0.1']]);
  log.mockRestore();
});
