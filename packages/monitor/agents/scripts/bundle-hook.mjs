// Bundles the hook command into one file, which replaces the compiled entry. `aep agents connect`
// copies that file. Loading many small files would take longer than starting Node.
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { build } from 'esbuild';

import { licences } from '../../../../tools/scripts/licences.mjs';

const ROOT = fileURLToPath(new URL('..', import.meta.url));

const OPTIONS = {
  absWorkingDir: ROOT,
  bundle: true,
  minify: true,
  // `import` would load each module of Node with its lazy parts, such as Web Crypto.
  format: 'cjs',
  supported: { 'dynamic-import': false },
  target: 'node20',
  platform: 'neutral',
  external: ['node:*'],
};
/**
 * A `require` that loads a module of Node at its first use: `node:crypto` alone takes 4 ms. For an
 * import, esbuild copies the module into a new object with the same prototype. So the proxy has to
 * be the prototype, or it would be lost.
 */
const REQUIRE = `const builtin = process.getBuiltinModule ?? (await import('node:module')).createRequire(import.meta.url);
const require = (name) => Object.create(new Proxy({}, { get: (_, member) => builtin(name)[member] }));`;

/** Returns a plugin that replaces some imports with a module in CommonJS. */
function replacing(filter, contents) {
  const setup = ({ onResolve, onLoad }) => {
    onResolve({ filter }, ({ path }) => ({ path, namespace: 'replaced' }));
    onLoad({ filter, namespace: 'replaced' }, () => ({ contents }));
  };
  return { name: 'replacing', setup };
}

/** Writes the hook command, and the licences of its libraries. */
async function bundleHook() {
  // The list in `@aepkit/adapters` imports each agent's transcript reader, which the hook command
  // never uses.
  const withoutTranscripts = replacing(/^\.\/[\w-]+\/transcript\.js$/, '');
  // Nor does it start agents.
  const withoutStartup = replacing(/^\.\/startup\.js$/, 'exports.startup = undefined;');
  const slowPart = await build({
    ...OPTIONS,
    entryPoints: ['src/hook-client/hook-record.ts'],
    plugins: [withoutTranscripts, withoutStartup],
    metafile: true,
    write: false,
  });
  // `slowPart` is nine tenths of the code, and most calls do not need it. As a string, it is parsed
  // only when it is imported. It is not a second file, because an upgrade could not replace both in
  // one step.
  const compile = `require('node:vm').compileFunction(${JSON.stringify(slowPart.outputFiles[0].text)}, ['module', 'require'])(module, require);`;
  await build({
    ...OPTIONS,
    entryPoints: ['src/hook-client/run-hook.ts'],
    outdir: 'dist/hook-client',
    banner: { js: REQUIRE },
    plugins: [replacing(/^\.\/hook-record\.js$/, compile)],
  });
  await writeFile(
    join(ROOT, 'dist/hook-client/run-hook.licenses.txt'),
    licences(ROOT, Object.keys(slowPart.metafile.inputs)),
  );
  // This source map describes the compiled entry, which the bundle has just replaced.
  await rm(join(ROOT, 'dist/hook-client/run-hook.js.map'), { force: true });
}

await bundleHook();
