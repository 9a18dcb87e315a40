import { readFileSync } from 'node:fs';

import { describe, expect, it, vi } from 'vitest';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');

describe('README', () => {
  it('README shows the program that this test runs', async () => {
    const program = read('./example.ts');
    expect(read('../README.md')).toContain(`\`\`\`ts\n${program}\`\`\``);
    const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
    await import('./example.js');
    expect(log.mock.calls).toEqual([['session.started', { session: 's1', epoch: 0, seq: 0 }]]);
    log.mockRestore();
  });
});
