// Installs and builds whatever is out of date, for `npm start` and the workspace's other scripts.
// This file and its imports must run on Node 18, without any dependency.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { withProgress } from './progress.mjs';
import { buildStep, installStep, isInstalledByPnpm, runUnlessCurrent } from './stamp.mjs';

export const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
/** The workspace's version of pnpm, as npx names it. */
export const PNPM = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')).packageManager;
const QUIET = { cwd: ROOT, stdio: ['ignore', 'pipe', 'pipe'] };

/** Returns the workspace's own Node, which is installed on the common platforms. */
export function findNode() {
  const { platform, arch } = process;
  const file = platform === 'win32' ? 'node.exe' : 'node';
  const own = join(ROOT, `node_modules/node24-${platform}-${arch}/bin`, file);
  return existsSync(own) ? own : process.execPath;
}

/** Installs the dependencies, unless they're current. Rejects with pnpm's output. */
export function install() {
  const step = installStep(ROOT);
  // Stamp it, because a nested `npm run` can't tell that pnpm started the script.
  if (isInstalledByPnpm(ROOT, process.env)) return runUnlessCurrent(step, () => undefined);
  // Install everything. With `--filter`, pnpm 12.21 waits a minute before its first download.
  const command = `npx --yes --prefer-offline ${PNPM} install --frozen-lockfile`;
  // On Windows, `npx` is a `.cmd` file, which only a shell runs.
  const work = () => succeed(spawn(command, { ...QUIET, shell: true }));
  return prepare(step, 'Installing dependencies', work);
}

/** Builds every package without checking its types, unless the build is current. */
export function quickBuild() {
  const work = () => runScript('apps/cli/scripts/quick-build.mjs');
  return prepare(buildStep(ROOT), 'Building aepkit', work);
}

/** Runs a script on the workspace's Node. Rejects with its output. */
export function runScript(path) {
  return succeed(spawn(findNode(), [path], QUIET));
}

/** Runs the workspace's Node in a folder of the clone, and exits as it does. */
export function runInForeground(args, folder = '.') {
  const child = spawn(findNode(), args, { cwd: join(ROOT, folder), stdio: 'inherit' });
  // The terminal sends Ctrl-C to the child too, so ignore it and wait for that to exit.
  process.on('SIGINT', () => undefined).on('SIGTERM', () => child.kill('SIGTERM'));
  child.on('close', (code) => {
    process.exitCode = code ?? 1;
  });
}

function prepare(step, label, work) {
  return runUnlessCurrent(step, () => withProgress(process.stderr, label, work));
}

/** Waits for a program. Its output is for developers, so it only appears in the error. */
async function succeed(child) {
  const output = [];
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk) => output.push(chunk));
  }
  const [code] = await once(child, 'close');
  if (code !== 0) throw new Error(Buffer.concat(output).toString());
}
