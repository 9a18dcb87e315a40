import { spawnSync } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** A Node version for testing the packages. */
export interface NodeBinary {
  readonly major: number;
  /** Path of the executable, or undefined if there is none that runs on this machine. */
  readonly path: string | undefined;
}

const here = fileURLToPath(new URL('../', import.meta.url));

function installed(major: number): string | undefined {
  const path = join(
    here,
    'node_modules',
    `node${major}-${process.platform}-${process.arch}`,
    'bin',
    'node',
  );
  // Node 26 needs libatomic, which small Linux systems do not have.
  return spawnSync(path, ['--version']).status === 0 ? realpathSync(path) : undefined;
}

/** Supported Node versions: the current one, and those installed as optional dependencies. */
export const NODES: readonly NodeBinary[] = [
  { major: 22, path: installed(22) },
  { major: 24, path: process.versions.node.startsWith('24.') ? process.execPath : undefined },
  { major: 26, path: installed(26) },
];

/**
 * Returns the environment for a tested program: its own `node` comes first in PATH, and no
 * variables of ours are passed on.
 */
export function plainEnvironment(node: string, home: string): NodeJS.ProcessEnv {
  const names = ['SystemRoot', 'TEMP', 'TMP', 'TMPDIR', 'LANG'];
  const kept = Object.fromEntries(
    names
      .filter((name) => process.env[name] !== undefined)
      .map((name) => [name, process.env[name]]),
  );
  return {
    ...kept,
    HOME: home,
    USERPROFILE: home,
    PATH: [dirname(node), '/usr/local/bin', '/usr/bin', '/bin'].join(
      process.platform === 'win32' ? ';' : ':',
    ),
  };
}
