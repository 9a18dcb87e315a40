// Says whether a build belongs to the current sources.
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const PACKAGE = fileURLToPath(new URL('..', import.meta.url));

/** The folder of the Rust crate. */
export const SOURCES = join(PACKAGE, 'rust');
/** The folder of quinn.wasm, Cargo.lock, licenses.txt and build.json. Git ignores it. */
export const OUTPUT = join(PACKAGE, 'wasm');

/** Returns the SHA-256 of the crate, including its lock file. */
export function hashSources() {
  const modules = readdirSync(join(SOURCES, 'src')).map((name) => `src/${name}`);
  const hash = createHash('sha256');
  for (const file of ['Cargo.toml', 'Cargo.lock', ...modules.sort()]) {
    hash.update(JSON.stringify([file, readFileSync(join(SOURCES, file), 'utf8')]));
  }
  return hash.digest('hex');
}

/** Returns whether a folder has a complete build of the current sources. */
export function isCurrent(folder = OUTPUT) {
  const files = ['quinn.wasm', 'Cargo.lock', 'licenses.txt', 'build.json'];
  if (!files.every((file) => existsSync(join(folder, file)))) return false;
  const { sources } = JSON.parse(readFileSync(join(folder, 'build.json'), 'utf8'));
  return sources === hashSources();
}
