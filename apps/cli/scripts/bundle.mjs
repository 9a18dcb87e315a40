// Builds `dist`: the whole program, with its threads and assets, and no dependencies. Besides a
// small install, that gives a fast start: Node needs about a millisecond for each module, and a
// monitor has 500. The files aren't minified, so stack traces stay readable.
import { cp, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { build } from 'esbuild';

import { licences } from '../../../tools/scripts/licences.mjs';
import { findOwnPackages } from './workspace.mjs';

const CLI = join(import.meta.dirname, '..');
const OUTPUT = join(CLI, 'dist');

const packages = findOwnPackages();
const built = (name, path) => join(packages.get(`@aepkit/${name}`).folder, 'dist', path);

// Our packages find their threads next to their modules, and their assets in `../dist`. Both still
// hold in the bundle, because each file keeps its name.
const ENTRY_POINTS = {
  main: 'src/main.ts',
  'hook-guard': 'src/agent-guard/hook.ts',
  'call-thread': built('monitor-plugins', 'live/ingest/call-thread.js'),
  'redact-thread': built('endpoint', 'plugins/redact/redact-thread.js'),
  'transcript-thread': built('monitor-plugins', 'live/transcripts/transcript-thread.js'),
  'writer-thread': built('history', 'writer-thread.js'),
};
const ASSETS = {
  export: built('console', 'export'),
  page: built('console', 'page'),
  plugins: built('agents', 'plugins'),
  scripts: built('agents', 'scripts'),
  'hook.mjs': built('agents', 'hook-client/run-hook.js'),
};

/** CommonJS has no `import.meta`, and esbuild would turn an `import` of a URL into `require`. */
const BANNER = `'use strict';
const importMetaUrl = require('node:url').pathToFileURL(__filename).href;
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

/** Shows esbuild which lazy imports to bundle, and which to leave to Node. */
const lazyImports = {
  name: 'lazy-imports',
  setup({ onLoad }) {
    onLoad({ filter: /\.js$/ }, async ({ path }) => {
      if (/[\\/]node_modules[\\/]/.test(path)) return undefined;
      const contents = (await readFile(path, 'utf8'))
        .replaceAll('await import(url)', 'await importUrl(url)')
        .replaceAll(/createRequire\(import\.meta\.url\)(?=\(['"]\w)/g, 'require');
      return { contents };
    });
  },
};

/** Our libraries try these optional packages. Node would look for them in every parent folder. */
const unusedPackages = {
  name: 'unused-packages',
  setup({ onResolve, onLoad }) {
    const filter = /^(?:kerberos|pg-native|supports-color)$/;
    onResolve({ filter }, ({ path }) => ({ path, namespace: 'unused' }));
    onLoad({ filter, namespace: 'unused' }, ({ path }) => ({
      contents: `throw Object.assign(new Error('no ${path}'), { code: 'MODULE_NOT_FOUND' });`,
    }));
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
  entryPoints: ENTRY_POINTS,
  outdir: OUTPUT,
  bundle: true,
  // Unlike ES modules, CommonJS loads a module of Node only when it is needed, and without the
  // parts that Node loads lazily.
  format: 'cjs',
  target: 'node22',
  // Templates become strings, because `toAscii` would change the text of `String.raw`.
  supported: { 'dynamic-import': false, 'template-literal': false },
  platform: 'node',
  mainFields: ['module', 'main'],
  // An optional native addon, for weida over Unix sockets.
  external: ['koffi'],
  banner: { js: `${BANNER}\n${HIDE_SQLITE_WARNING}` },
  define: {
    'import.meta.url': 'importMetaUrl',
    // Otherwise ws would search for optional addons that we don't use.
    'process.env.WS_NO_BUFFER_UTIL': 'true',
    'process.env.WS_NO_UTF_8_VALIDATE': 'true',
  },
  plugins: [lazyImports, unusedPackages],
  metafile: true,
  write: false,
});
await mkdir(OUTPUT);
for (const { path, text } of outputFiles) await writeFile(path, toAscii(text));
for (const [name, path] of Object.entries(ASSETS)) {
  await cp(path, join(OUTPUT, name), { recursive: true });
}
await writeFile(join(OUTPUT, 'licenses.txt'), licences(CLI, Object.keys(metafile.inputs)));
// Without this file, Node would read the bundle as ES modules, like the rest of this package.
await writeFile(join(OUTPUT, 'package.json'), JSON.stringify({ type: 'commonjs' }));
