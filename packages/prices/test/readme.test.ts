import { readFileSync } from 'node:fs';

import { expect, it, vi } from 'vitest';

it('the program of the README prints what its comments say', async () => {
  const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
  expect(read('../README.md')).toContain(`\`\`\`ts\n${read('example.ts')}\`\`\``);
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  await import('./example.js');
  expect(log.mock.calls).toEqual([['0.12'], [undefined]]);
  log.mockRestore();
});
