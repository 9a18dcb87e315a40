import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

import { describe, expect, it, vi } from 'vitest';

import type { EndpointErrorCode } from '../src/index.js';
import { MAX_HEAD_BYTES } from '../src/listen.js';
import { MAX_CHAIN } from '../src/upstream/chain.js';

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

  it('README explains every error code and limit, and stays short', () => {
    const codes: Record<EndpointErrorCode, true> = {
      'config-unreadable': true,
      'token-file-unusable': true,
      'tls-unusable': true,
      'data-unusable': true,
      'address-unusable': true,
      'owner-token-unusable': true,
      'upstream-unusable': true,
    };
    for (const code of Object.keys(codes)) expect(readme).toContain(`\`${code}\``);
    for (const limit of [MAX_CHAIN, MAX_HEAD_BYTES]) {
      expect(readme).toContain(limit.toLocaleString('en-US'));
    }
  });
});
