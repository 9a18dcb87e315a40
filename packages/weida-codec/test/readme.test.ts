import { readFileSync } from 'node:fs';

import { describe, expect, it, vi } from 'vitest';

import {
  DEFAULT_BROKER_LIMITS,
  DEFAULT_CONNECTION_LIMITS,
  DEFAULT_RUNTIME_LIMITS,
  FRAME_KINDS,
} from '../src/index.js';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
const readme = read('../README.md');

describe('the README', () => {
  it('README starts with a program that works as described', async () => {
    const program = read('./example.ts');
    expect(readme).toContain(`\`\`\`ts\n${program}\`\`\``);
    expect(
      program
        .trim()
        .split('\n')
        .filter((line) => line !== '').length,
    ).toBeLessThanOrEqual(10);
    const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
    await import('./example.js');
    expect(log.mock.calls).toEqual([['/md', true], ['1.0842']]);
    log.mockRestore();
  });

  it('README lists all frames with their numbers', () => {
    for (const [number, kind] of FRAME_KINDS.entries()) {
      expect(readme).toContain(`| ${number} | \`${kind}\` |`);
    }
  });

  it('README states the right limits', () => {
    for (const limits of [
      DEFAULT_CONNECTION_LIMITS,
      DEFAULT_RUNTIME_LIMITS,
      DEFAULT_BROKER_LIMITS,
    ]) {
      for (const [name, value] of Object.entries(limits)) {
        expect(readme).toMatch(new RegExp(`\`${name}\` ${value.toLocaleString('en')}\\b`));
      }
    }
  });
});
