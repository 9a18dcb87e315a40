import { afterEach, expect, it, vi } from 'vitest';

import { defaultBufferBytes, fitToHeap } from '../src/index.js';

const MIB = 1024 ** 2;

afterEach(() => void vi.unstubAllGlobals());

/** Runs synchronous code with another `process`, which the test runner itself mustn't see. */
function withProcess<T>(process: unknown, run: () => T): T {
  vi.stubGlobal('process', process);
  try {
    return run();
  } finally {
    vi.unstubAllGlobals();
  }
}

const node = (heapMb: number, overrides: object = {}) => ({
  execArgv: [],
  env: {},
  versions: {},
  constrainedMemory: () => 0,
  getBuiltinModule: () => ({ getHeapStatistics: () => ({ heap_size_limit: heapMb * MIB }) }),
  ...overrides,
});

it.each([
  ['a large heap', node(4096), 256],
  ['a small heap', node(256), 64],
  ['a heap as large as its container', node(512, { constrainedMemory: () => 512 * MIB }), 64],
  ['a heap that a flag limits', node(320, { execArgv: ['--max-old-space-size=128'] }), 32],
  ['NODE_OPTIONS', node(320, { env: { NODE_OPTIONS: '--max_old_space_size=128' } }), 32],
  [
    'a flag that overrides NODE_OPTIONS',
    node(704, {
      env: { NODE_OPTIONS: '--max-old-space-size=128' },
      execArgv: ['--max-old-space-size=512'],
    }),
    128,
  ],
  ['a browser', undefined, 256],
  ["a bundler's stand-in for process", { env: {} }, 256],
  ['a runtime that reports no limit', node(0), 256],
  ['Bun', node(300, { versions: { bun: '1.5.0' } }), 256],
])('the default buffer suits %s', (_name, process, mb) => {
  expect(withProcess(process, () => defaultBufferBytes())).toBe(mb * MIB);
});

it('a budget shrinks no further than its minimum, which never enlarges it', () => {
  const fit = (minMb: number) => withProcess(node(256), () => fitToHeap(64 * MIB, minMb * MIB));
  expect([1, 20, 100].map((minMb) => fit(minMb) / MIB)).toEqual([16, 20, 64]);
});
