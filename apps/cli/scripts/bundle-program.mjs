// Bundles the commands into `dist/program`. Node needs about a millisecond for each module, and a
// collector has 500. Each command still runs only its own parts. The files are not minified, for
// readable stack traces.
import { copyFile, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

import { build } from 'esbuild';

import { licences } from '../../../tools/scripts/licences.mjs';
import { findOwnPackages, findPackage } from './workspace.mjs';

const CLI = fileURLToPath(new URL('..', import.meta.url));
const OUTPUT = new URL('../dist/program/', import.meta.url);

/**
 * Start of each bundle. `resolveUrl` resolves each name from the result of the name before it. With
 * pnpm, the CLI cannot reach the dependencies of its dependencies in one step. `importUrl` loads
 * the plugins of users: esbuild would turn their `import` into `require`.
 */
const BANNER = `'use strict';
const resolveUrl = (...names) => require('node:url').pathToFileURL(
  names.reduce((from, name) => require('node:module').createRequire(from).resolve(name), __filename),
).href;
const importUrl = (url) => import(url);`;

/**
 * Node 22 warns in each thread that its SQLite is experimental. Users can do nothing about that,
 * and it would be the first thing that they read. Node gives this warning no code.
 */
const HIDE_SQLITE_WARNING = `{
  const emitWarning = process.emitWarning;
  process.emitWarning = (warning, type, ...others) => {
    if (type === 'ExperimentalWarning' && String(warning).startsWith('SQLite')) return;
    emitWarning(warning, type, ...others);
  };
}`;

const packages = findOwnPackages();

/** Returns a module of one of our packages, with code in place of `import.meta`. */
function replaceImportMeta(source, path) {
  const { folder, manifest } = findPackage(path);
  const { route } = packages.get(manifest.name);
  const manifests = route.map((name) => `${name}/package.json`);
  const steps = JSON.stringify(route.length === 0 ? ['../../package.json'] : manifests);
  const file = relative(folder, path).replaceAll(sep, '/');

  // The thread of the history is in the bundle, since each start waits for it.
  const url =
    manifest.name === '@aepkit/history'
      ? 'resolveUrl()'
      : `new URL('${file}', resolveUrl(...${steps})).href`;
  return source
    .replaceAll('import.meta.url', url)
    .replaceAll('import.meta.resolve(', `resolveUrl(...${steps}, `);
}

/**
 * Modules find threads, plugins and the page beside themselves. So each keeps the address that it
 * has in its package.
 */
const ownAddresses = {
  name: 'own-addresses',
  setup({ onLoad }) {
    onLoad({ filter: /\.js$/ }, async ({ path }) => {
      if (relative(CLI, path).split(sep).includes('node_modules')) return undefined;
      const built = await readFile(path, 'utf8');
      const source = built.replaceAll('await import(url)', 'await importUrl(url)');
      const usesImportMeta = source.includes('import.meta');
      return { contents: usesImportMeta ? replaceImportMeta(source, path) : source };
    });
  },
};

/**
 * Escapes all characters outside ASCII. With a single one, Node needs twice as long to read a
 * bundle and to find it in the compile cache. esbuild leaves them in comments and patterns.
 */
function toAscii(code) {
  // The first alternative keeps the second backslash of a pair from counting as an escape.
  return code.replaceAll(/\\\\|\\?([\u0080-\uffff])/g, (match, character) => {
    if (character === undefined) return match;
    return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  });
}

await rm(OUTPUT, { recursive: true, force: true });
const { metafile, outputFiles } = await build({
  absWorkingDir: CLI,
  entryPoints: {
    main: 'dist/main.js',
    'writer-thread': '../../packages/monitor/history/dist/writer-thread.js',
  },
  outdir: fileURLToPath(OUTPUT),
  bundle: true,
  // Unlike ES modules, CommonJS loads a module of Node only when it is needed, and without the
  // parts that Node loads lazily.
  format: 'cjs',
  target: 'node22',
  // Templates become strings, because `toAscii` would change the text of `String.raw`.
  supported: { 'dynamic-import': false, 'template-literal': false },
  platform: 'node',
  mainFields: ['module', 'main'],
  // These are large, and rarely loaded. weida has a native addon.
  external: ['pg', 'web-push', '@pydantic/genai-prices', '@aepkit/weida', '@aepkit/weida-codec'],
  banner: { js: `${BANNER}\n${HIDE_SQLITE_WARNING}` },
  // Without the two variables, ws would search for optional addons that are not our dependencies.
  define: {
    'process.env.WS_NO_BUFFER_UTIL': 'true',
    'process.env.WS_NO_UTF_8_VALIDATE': 'true',
  },
  plugins: [ownAddresses],
  metafile: true,
  write: false,
});
await mkdir(OUTPUT);
for (const { path, text } of outputFiles) await writeFile(path, toAscii(text));
await writeFile(new URL('licenses.txt', OUTPUT), licences(CLI, Object.keys(metafile.inputs)));
// Without this file, Node would read the bundle as ES modules, like the rest of this package.
await writeFile(new URL('package.json', OUTPUT), JSON.stringify({ type: 'commonjs' }));
// `aep hook` runs this copy, because Node needs 2 ms to resolve the name of a package.
await copyFile(
  new URL(import.meta.resolve('@aepkit/hook-client/run-hook')),
  new URL('hook.mjs', OUTPUT),
);
