import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

const CACHE = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'aepkit/weida-peer');
const TIMEOUT_MS = 1_800_000;

export const hasCargo = spawnSync('cargo', ['--version']).status === 0;

/** Builds our `peer` and the crate's own `weida` command, and returns their folder. */
export function buildRust({ release = false } = {}) {
  // Clones share the cache, and cargo only compares file times. A copy is always the newest.
  cpSync(join(import.meta.dirname, 'rust-peer'), CACHE, { recursive: true });
  const args = ['build', '--locked', '--target-dir=target', '-p', 'peer', '-p', 'weida', '--bins'];
  if (release) args.push('--release');
  execFileSync('cargo', args, { cwd: CACHE, stdio: 'inherit', timeout: TIMEOUT_MS });
  return join(CACHE, 'target', release ? 'release' : 'debug');
}

/** vitest calls this once, before the tests. */
export function setup(project) {
  if (hasCargo && process.platform !== 'win32') project.provide('weidaPrograms', buildRust());
}
