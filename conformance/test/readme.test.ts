import { readFileSync } from 'node:fs';

import { describe, expect, it, vi } from 'vitest';

describe('the README', () => {
  it('README starts with a program that compiles and lists the errors of its implementation', async () => {
    const readme = readFileSync(new URL('../README.md', import.meta.url), 'utf8');
    expect(readme).toContain(
      `\`\`\`ts\n${readFileSync(new URL('./example.ts', import.meta.url), 'utf8')}\`\`\``,
    );
    const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
    await import('./example.js');
    // The program throws for invalid filters and loses digits of large integers, because it uses
    // JSON.parse.
    const titles = log.mock.calls.map(([title]) => title as string);
    expect(
      titles.some((title) => title.startsWith('matches an integer beyond 2^53 with itself')),
    ).toBe(true);
    log.mockRestore();
  });
});
