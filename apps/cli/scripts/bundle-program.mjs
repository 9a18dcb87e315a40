// Bundles the commands into `dist/program`. Node needs about a millisecond for each module, and a
// collector has 500. Each command still runs only its own parts. The files are not minified, for
// readable stack traces.
import { readFile, rm, writeFile } from 'node:fs/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';

import { build } from 'esbuild';

import { licences } from './bundle-hook.mjs';

const OUTPUT = new URL('../dist/program/', import.meta.url);

/**
 * Modules find threads, plugins and the page beside themselves. So each keeps the address that it
 * has in its package.
 */
const ownAddresses = {
  name: 'own-addresses',
  setup({ onLoad }) {
    onLoad({ filter: /(?:apps|packages|plugins).[\w-]+.dist.*\.js$/ }, async ({ path }) => {
      const [, name, file] = /.*\/([\w-]+)\/(dist\/.*)/.exec(pathToFileURL(path).pathname);
      const manifest = name === 'cli' ? '../../package.json' : `@aepkit/${name}/package.json`;
      // The thread of the history is in the bundle, since each start waits for it.
      const address =
        name === 'history'
          ? 'resolveUrl(__filename)'
          : `new URL('${file}', resolveUrl('${manifest}')).href`;
      return { contents: (await readFile(path, 'utf8')).replaceAll('import.meta.url', address) };
    });
  },
};

await rm(OUTPUT, { recursive: true, force: true });
const { metafile } = await build({
  absWorkingDir: fileURLToPath(new URL('..', import.meta.url)),
  entryPoints: {
    main: 'dist/main.js',
    'writer-thread': '../../packages/history/dist/writer-thread.js',
  },
  outdir: fileURLToPath(OUTPUT),
  bundle: true,
  // Unlike ES modules, CommonJS loads a module of Node only when it is needed, and without the
  // parts that Node loads lazily.
  format: 'cjs',
  target: 'node22',
  supported: { 'dynamic-import': false },
  platform: 'node',
  mainFields: ['module', 'main'],
  // These are large, and rarely loaded. weida has a native addon.
  external: ['pg', '@aepkit/prices', '@aepkit/weida', '@aepkit/weida-codec'],
  banner: {
    js: "'use strict';\nconst resolveUrl = (name) => require('node:url').pathToFileURL(require.resolve(name)).href;",
  },
  // Without the two variables, ws would search for optional addons that are not our dependencies.
  define: {
    'import.meta.resolve': 'resolveUrl',
    'process.env.WS_NO_BUFFER_UTIL': 'true',
    'process.env.WS_NO_UTF_8_VALIDATE': 'true',
  },
  plugins: [ownAddresses],
  metafile: true,
});
await writeFile(new URL('licenses.txt', OUTPUT), licences(Object.keys(metafile.inputs)));
// Without this file, Node would read the bundle as ES modules, like the rest of this package.
await writeFile(new URL('package.json', OUTPUT), JSON.stringify({ type: 'commonjs' }));
