// Bundles the writer thread into one file, which replaces the compiled entry. Each history starts
// its own thread, and loading 200 small modules took two thirds of the time to open one.
import { rm } from 'node:fs/promises';
import { join } from 'node:path';

import { build } from 'esbuild';

const ROOT = join(import.meta.dirname, '..');

await build({
  absWorkingDir: ROOT,
  entryPoints: ['src/writer-thread.ts'],
  outdir: 'dist',
  bundle: true,
  format: 'esm',
  platform: 'node',
  target: 'node22',
});
// This source map describes the compiled entry, which the bundle has just replaced.
await rm(join(ROOT, 'dist/writer-thread.js.map'), { force: true });
