import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { describeQuic } from '@aepkit/testkit/quic';
import { describe, expect, it } from 'vitest';

import { isCurrent, OUTPUT } from '../scripts/sources.mjs';

// CI builds the module. If that fails, it must not pass by skipping all tests of QUIC.
const describeModule = process.env.AEPKIT_NEEDS_QUIC ? describe : describeQuic;

describeModule('the WebAssembly module', () => {
  it('module was built from the current sources. If not, run npm run build:quic', () => {
    expect(isCurrent()).toBe(true);
  });

  it('module comes with the licence of every crate', () => {
    const { crates } = JSON.parse(readFileSync(join(OUTPUT, 'build.json'), 'utf8'));
    const notices = readFileSync(join(OUTPUT, 'licenses.txt'), 'utf8').split('\n');
    expect(crates).toContainEqual(expect.stringMatching(/^quinn-proto \d/));
    expect(crates.filter((crate) => !notices.includes(crate))).toEqual([]);
  });

  it('module comes with a lock file that has the version of every crate', () => {
    const { crates } = JSON.parse(readFileSync(join(OUTPUT, 'build.json'), 'utf8'));
    const lock = readFileSync(join(OUTPUT, 'Cargo.lock'), 'utf8');
    const locked = [...lock.matchAll(/^name = "(.+)"\nversion = "(.+)"$/gm)];
    expect(locked.map(([, name, version]) => `${name} ${version}`)).toEqual(
      expect.arrayContaining(crates),
    );
    expect(lock).not.toMatch(/^checksum = "(?![\da-f]{64}")/m);
  });

  it('module names no folder of whoever built it', () => {
    const module = readFileSync(join(OUTPUT, 'quinn.wasm'), 'latin1');
    expect(module.includes('/aepkit-quic-')).toBe(false);
  });
});
