import { execFileSync, spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

const CACHE = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'aepkit/python-peers');
const REQUIREMENTS = join(import.meta.dirname, 'requirements.txt');
const PROBE = 'import ensurepip, sys; assert sys.version_info >= (3, 11); print(sys.version)';
const TIMEOUT_MS = 900_000;

const run = (program, ...args) =>
  execFileSync(program, args, { stdio: 'inherit', timeout: TIMEOUT_MS });

/** vitest calls this once, before the tests. It provides a Python that has the pinned packages. */
export function setup(project) {
  const { status, stdout: version } = spawnSync('python3', ['-c', PROBE], { encoding: 'utf8' });
  if (status !== 0 || process.platform === 'win32') return;

  const folder = join(CACHE, hash('sha256', version + readFileSync(REQUIREMENTS)).slice(0, 12));
  const python = join(folder, 'bin/python');
  // Written last, so that an interrupted install starts over.
  const marker = join(folder, 'installed');
  if (!existsSync(marker)) {
    run('python3', '-m', 'venv', '--clear', folder);
    run(
      python,
      '-m',
      'pip',
      'install',
      '-q',
      '--no-deps',
      '--only-binary=:all:',
      '-r',
      REQUIREMENTS,
    );
    writeFileSync(marker, '');
  }
  project.provide('python', python);
}
