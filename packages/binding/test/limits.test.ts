import { expect, it, vi } from 'vitest';

import type { Limits } from '../src/index.js';
import { LIMITS, toLimits } from '../src/limits.js';

it('toLimits fills in the defaults, and ignores other options', () => {
  const options = Object.freeze({ maxBatchEvents: 5, token: 'secret' });
  expect(toLimits(options)).toEqual({ ...LIMITS, maxBatchEvents: 5 });
});

it('Infinity disables any limit', () => {
  const off = Object.fromEntries(Object.keys(LIMITS).map((name) => [name, Infinity]));
  expect(toLimits(off)).toEqual(off);
});

it.each<[Partial<Limits>]>([
  [{ maxEventBytes: 0 }],
  [{ maxBodyBytes: 1.5 }],
  [{ maxBatchEvents: -1 }],
  [{ maxPendingBytes: Number.NaN }],
  [{ maxPendingBytes: 1_000 }],
  [{ bodyTimeoutMs: 0 }],
  [{ bodyTimeoutMs: 2_147_483_648 }],
])('toLimits rejects %j', (options) => {
  expect(() => toLimits(options)).toThrow(RangeError);
});

it('in a small container, the default for pending bodies shrinks, but still fits a compressed body', () => {
  const MIB = 1024 ** 2;
  using _container = vi.spyOn(process, 'constrainedMemory').mockReturnValue(512 * MIB);
  expect(toLimits({}).maxPendingBytes).toBe(64 * MIB);
  expect(toLimits({ maxBodyBytes: 100 * MIB }).maxPendingBytes).toBe(200 * MIB);
});
