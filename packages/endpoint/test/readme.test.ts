import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

import { describe, expect, it, vi } from 'vitest';

const read = (name: string): string =>
  readFileSync(fileURLToPath(new URL(name, import.meta.url)), 'utf8');
const readme = read('../README.md');

describe('README', () => {
  it('README shows the program that this test runs', { timeout: 30_000 }, async () => {
    expect(readme).toContain(
      read('./example.ts').replace("'../src/index.js'", "'@aepkit/endpoint'").trim(),
    );
    const log = vi.spyOn(console, 'log').mockReturnValue();
    try {
      await import('./example.js');
      expect(log.mock.calls).toEqual([['{"text":"hello"}']]);
    } finally {
      log.mockRestore();
    }
  });
});
