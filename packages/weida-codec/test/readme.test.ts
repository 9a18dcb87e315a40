import { readFileSync } from 'node:fs';

import { describe, expect, it, vi } from 'vitest';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
const readme = read('../README.md');

describe('the README', () => {
  it('README starts with a program that works as described', async () => {
    const program = read('./example.ts');
    expect(readme).toContain(`\`\`\`ts\n${program}\`\`\``);
    const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
    await import('./example.js');
    expect(log.mock.calls).toEqual([['/md', true], ['1.0842']]);
    log.mockRestore();
  });
});
