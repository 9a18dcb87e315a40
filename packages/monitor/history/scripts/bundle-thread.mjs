// Bundles a thread into one file, which replaces its compiled entry. Each history and each import
// starts a thread of its own, and loading 200 small modules took most of the time to start one.
//
//   node bundle-thread.mjs src/NAME.ts   in the folder of the thread's package
import { rm } from 'node:fs/promises';

import { build } from 'esbuild';

const [entry] = process.argv.slice(2);
const outfile = entry.replace(/^src\/(.*)\.ts$/, 'dist/$1.js');

await build({
  entryPoints: [entry],
  outfile,
  bundle: true,
  format: 'esm',
  platform: 'node',
  target: 'node22',
});
// This source map describes the compiled entry, which the bundle has just replaced.
await rm(`${outfile}.map`, { force: true });
