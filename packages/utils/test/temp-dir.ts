import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/**
 * Creates a folder for one test. The test kit depends on this package, so its helper is out of
 * reach.
 */
export async function tempDir() {
  const path = await mkdtemp(join(tmpdir(), 'aepkit-'));
  return {
    path,
    file: (...names: string[]) => join(path, ...names),
    [Symbol.asyncDispose]: () => rm(path, { recursive: true, force: true }),
  };
}
