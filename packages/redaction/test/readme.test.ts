import { readFileSync } from 'node:fs';

import { expect, it, vi } from 'vitest';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');

it('starts the README with a program that prints what its comments say', async () => {
  expect(read('../README.md')).toContain(`\`\`\`ts\n${read('example.ts')}\`\`\``);
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  await import('./example.js');
  expect(log.mock.calls).toEqual([
    ['curl -u me:[REDACTED:secret] https://h # ask [REDACTED:pii], see ~/x'],
    [
      {
        env: [{ name: 'DB_PASSWORD', value: '[REDACTED:secret]' }],
        note: '[REDACTED:secret]',
        n: 1,
      },
    ],
  ]);
  log.mockRestore();
});
