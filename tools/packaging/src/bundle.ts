import { isBuiltin } from 'node:module';

import { build } from 'esbuild';

/** Bundles a module for a browser page. Throws if it reaches a Node module. */
export async function bundleForBrowser(path: string): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [path],
    bundle: true,
    write: false,
    platform: 'browser',
    format: 'esm',
    target: 'es2022',
    logLevel: 'silent',
  });
  return outputFiles[0]?.text ?? '';
}

/** Optional dependencies of `ws`, `pg` and `weida`. They contain native code. */
const SPARED: ReadonlySet<string> = new Set(['bufferutil', 'utf-8-validate', 'pg-native', 'koffi']);

/** Returns a minified bundle of one entry, for Node or browsers. */
export async function bundleEntry(
  name: string,
  folder: string,
  browser: boolean,
): Promise<Uint8Array> {
  const { outputFiles, metafile } = await build({
    stdin: { contents: `export * from '${name}';`, resolveDir: folder },
    bundle: true,
    minify: true,
    external: ['koffi'],
    write: false,
    metafile: true,
    platform: browser ? 'browser' : 'node',
    format: 'esm',
    target: 'es2022',
    logLevel: 'silent',
  });
  const foreign = Object.values(metafile.outputs).flatMap((output) =>
    output.imports.filter(
      (found) => found.external && !isBuiltin(found.path) && !SPARED.has(found.path),
    ),
  );
  if (foreign.length > 0) {
    throw new Error(`${name} leaves ${foreign.map((found) => found.path).join(', ')} unresolved`);
  }
  return outputFiles[0]?.contents ?? new Uint8Array();
}
