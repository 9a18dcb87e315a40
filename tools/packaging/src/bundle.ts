import { build } from 'esbuild';

/**
 * Returns a module and its imports as one minified script for browsers. Throws if it reaches a Node
 * module.
 *
 * @param folder the folder from which `specifier` is resolved
 */
export async function bundleForBrowser(specifier: string, folder: string): Promise<string> {
  const { outputFiles } = await build({
    stdin: { contents: `export * from '${specifier}';`, resolveDir: folder },
    bundle: true,
    minify: true,
    write: false,
    platform: 'browser',
    format: 'esm',
    target: 'es2022',
    logLevel: 'silent',
  });
  return outputFiles[0]?.text ?? '';
}
