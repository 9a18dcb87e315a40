// Lints the whole workspace, several packages at a time. For a small package, starting ESLint and
// TypeScript takes most of the time, while one process for all of them would need over 8 GB.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';

import { getPackages } from '@manypkg/get-packages';

const ROOT = join(import.meta.dirname, '../..');
const ESLINT = join(ROOT, 'node_modules/eslint/bin/eslint.js');
const GROUPS = 8;
/** Each needs up to 3 GB, which is more than Node's default heap on a small machine. */
const MAX_PROCESSES = 4;
const OUTSIDE_PACKAGES = ['*.js', '*.ts', 'docs', '**/*.md'];

const { packages } = await getPackages(ROOT);
const folders = packages
  .map(({ relativeDir }) => relativeDir)
  .filter((dir) => !dir.startsWith('docs'));
// Dealt in turn, since the largest packages are neighbors.
const groups = Map.groupBy(folders, (_, index) => index % GROUPS);
const queue = [...groups.values(), OUTSIDE_PACKAGES].values();

async function work() {
  for (const paths of queue) {
    const args = ['--max-old-space-size=4096', ESLINT, ...paths];
    const eslint = spawn(process.execPath, args, { cwd: ROOT, stdio: 'inherit' });
    const [code] = await once(eslint, 'close');
    if (code !== 0) process.exitCode = 1;
  }
}

await Promise.all(Array.from({ length: Math.min(availableParallelism(), MAX_PROCESSES) }, work));
