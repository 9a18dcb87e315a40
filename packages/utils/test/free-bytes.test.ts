import promises from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';

import { expect, it, onTestFinished, vi } from 'vitest';

import { freeBytes } from '../src/files.js';

it.each([
  [{ bsize: 1_048_576, frsize: 4096 }, 40_960],
  [{ bsize: 4096 }, 40_960],
  [{ bsize: 4096, blocks: 0 }, undefined],
])('ten free blocks of %j are %s bytes', async (sizes, bytes) => {
  const stats = { blocks: 100, bavail: 10, ...sizes };
  const statfs = vi.spyOn(promises, 'statfs').mockResolvedValue(stats as never);
  syncBuiltinESMExports();
  onTestFinished(() => {
    statfs.mockRestore();
    syncBuiltinESMExports();
  });
  expect(await freeBytes('/')).toBe(bytes);
});
