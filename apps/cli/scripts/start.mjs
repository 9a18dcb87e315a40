// `npm start`: installs and builds whatever is out of date, starts the collector and opens the
// page. This file and its imports must run on Node 20, without any dependency.
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

import { isCurrent } from '../../../packages/quic/scripts/sources.mjs';
import { withProgress } from './progress.mjs';
import { buildStep, installStep, runUnlessCurrent } from './stamp.mjs';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const QUIET = { cwd: ROOT, stdio: ['ignore', 'pipe', 'pipe'] };

/** Returns the workspace's own Node, which is installed on the common platforms. */
function findNode() {
  const { platform, arch } = process;
  const file = platform === 'win32' ? 'node.exe' : 'node';
  const own = join(ROOT, `node_modules/node24-${platform}-${arch}/bin`, file);
  return existsSync(own) ? own : process.execPath;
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

function install() {
  const { packageManager } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  // Install everything. With `--filter`, pnpm 12.21 waits a minute before its first download.
  const command = `npx --yes --prefer-offline ${packageManager} install --frozen-lockfile`;
  // On Windows, `npx` is a `.cmd` file, which only a shell runs.
  return succeed(spawn(command, { ...QUIET, shell: true }));
}

function build() {
  return succeed(spawn(findNode(), ['apps/cli/scripts/quick-build.mjs'], QUIET));
}

/** The address can come from a flag, or from settings that only `aep` knows how to read. */
function wantsQuic() {
  const options = { config: { type: 'string' }, weida: { type: 'string', multiple: true } };
  const { config, weida } = parseArgs({ options, strict: false }).values;
  if (weida !== undefined) return weida.join().includes('weida://');
  const file = config === undefined ? [] : [`--config=${config}`];
  const { output } = spawnSync(
    findNode(),
    ['apps/cli/bin/aep.js', 'config', 'check', ...file],
    QUIET,
  );
  return /weida:\/\/|build:quic/.test(output.join());
}

async function buildQuic() {
  for (const script of ['packages/quic/scripts/build.mjs', 'apps/cli/scripts/copy-quic.mjs']) {
    await succeed(spawn(findNode(), [script], QUIET));
  }
}

function prepare(step, label, work) {
  return runUnlessCurrent(step, () => withProgress(process.stderr, label, work));
}

function startCollector() {
  const args = ['apps/cli/bin/aep.js', 'collector', '--open', ...process.argv.slice(2)];
  const child = spawn(findNode(), args, { cwd: ROOT, stdio: 'inherit' });
  // The terminal sends Ctrl-C to the collector too, so ignore it and wait for that to exit.
  process.on('SIGINT', () => undefined).on('SIGTERM', () => child.kill('SIGTERM'));
  child.on('close', (code) => {
    process.exitCode = code ?? 1;
  });
}

try {
  await prepare(installStep(ROOT), 'Installing dependencies', install);
  await prepare(buildStep(ROOT), 'Building aepkit', build);
  if (!isCurrent(join(ROOT, 'apps/cli/wasm')) && wantsQuic()) {
    const label = 'Building QUIC, which downloads 350 MB and takes about 3 minutes';
    await withProgress(process.stderr, label, buildQuic);
  }
  startCollector();
} catch (error) {
  console.error(`\n${error.message.trim()}\n`);
  console.error("aepkit couldn't start. Fix the error above, then run npm start again.");
  process.exitCode = 1;
}
