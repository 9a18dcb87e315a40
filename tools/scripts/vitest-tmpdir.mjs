// Gives the whole run its own temporary folder, and removes it at the end. That covers what tests
// can't clean up: vitest runs no hooks in a skipped file, and killed programs leave files behind.
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, sep } from 'node:path';

export function setup() {
  // No prefix: macOS limits a socket's path to 104 bytes, and its temporary folder takes 48.
  const folder = mkdtempSync(tmpdir() + sep);
  // Under root, PostgreSQL and nginx run as other users.
  chmodSync(folder, 0o755);
  const variable = process.platform === 'win32' ? 'TEMP' : 'TMPDIR';
  const outer = tmpdir();
  process.env[variable] = folder;
  // Tests start the same programs hundreds of times. With this cache, Node compiles them once.
  process.env.NODE_COMPILE_CACHE = join(folder, 'compile-cache');
  // The teardown is too early: workers outlive it, and write to the cache as they exit.
  process.once('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));

  return () => {
    // In watch mode, a change to the configuration runs the setup again.
    process.env[variable] = outer;
  };
}
