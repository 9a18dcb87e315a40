import { readFileSync } from 'node:fs';

import { describe, expect, it, vi } from 'vitest';

const read = (name: string): string => readFileSync(new URL(name, import.meta.url), 'utf8');

describe('README', () => {
  const readme = read('../README.md');

  it('README shows a program that prints what its comments say', async () => {
    const program = read('./example.ts').replace('../src/index.js', '@aepkit/taxonomy');
    expect(readme).toContain(`\`\`\`ts\n${program}\`\`\``);
    const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
    await import('./example.js');
    const [issues, message, json] = log.mock.calls.map(([value]) => value as unknown);
    log.mockRestore();
    expect(issues).toEqual([]);
    expect(message).toBe('rm: /home/kim: denied');
    expect(json).toMatch(
      /"capture":"metadata","data":\{"tool":\{"name":"Bash"\},"error":\{"type":"exit"\}\}\}$/,
    );
  });
});
