import { spawnSync } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';

/** A Node version for testing the packages. */
interface NodeBinary {
  readonly major: number;
  /** Path of the executable, or undefined if there is none that runs on this machine. */
  readonly path: string | undefined;
}

function findNode(major: number): string | undefined {
  const name = `node${major}-${process.platform}-${process.arch}`;
  const path = join(import.meta.dirname, '../node_modules', name, 'bin/node');
  // Node 26 needs libatomic, which small Linux systems do not have.
  return spawnSync(path, ['--version']).status === 0 ? realpathSync(path) : undefined;
}

/** Supported Node versions: the current one, and those installed as optional dependencies. */
export const NODES: readonly NodeBinary[] = [
  { major: 22, path: findNode(22) },
  { major: 24, path: process.versions.node.startsWith('24.') ? process.execPath : undefined },
  { major: 26, path: findNode(26) },
];

/**
 * Returns the environment for a tested program: its own `node` comes first in PATH, and no
 * variables of ours are passed on.
 */
export function plainEnvironment(node: string, home: string): NodeJS.ProcessEnv {
  const { SystemRoot, TEMP, TMP, TMPDIR, LANG } = process.env;
  const PATH = [dirname(node), '/usr/local/bin', '/usr/bin', '/bin'].join(delimiter);
  return { SystemRoot, TEMP, TMP, TMPDIR, LANG, PATH, HOME: home, USERPROFILE: home };
}
