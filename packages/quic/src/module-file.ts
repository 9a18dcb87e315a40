import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

/** The hash of the crate that this code was written for. A test keeps it current. */
export const SOURCES_HASH = '6955a69550e1d209528803623b5d5dc8fc05827efbffa73a7d0f82eca814609d';

/**
 * Locates the WebAssembly module. It falls back to the build cache, because an installed `aep` or a
 * tarball may have been made before the module was built.
 */
export function findModuleFile(): string | URL | undefined {
  const { XDG_CACHE_HOME = '' } = process.env;
  const bundledFile = new URL('../wasm/quinn.wasm', import.meta.url);
  if (existsSync(bundledFile)) return bundledFile;
  const cacheFolder = join(
    XDG_CACHE_HOME || join(homedir(), '.cache'),
    'aepkit/quic',
    SOURCES_HASH,
  );
  // The build writes this file last.
  return existsSync(join(cacheFolder, 'build.json')) ? join(cacheFolder, 'quinn.wasm') : undefined;
}
