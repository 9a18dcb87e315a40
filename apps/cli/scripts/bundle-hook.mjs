// Bundles the hook command into one file, which replaces the compiled entry. `aep hooks install` copies that file. Loading many small files would
// take longer than starting Node. The file is not minified, for readable stack traces.
import { readdirSync, readFileSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { build } from 'esbuild';

const ROOT = fileURLToPath(new URL('..', import.meta.url));

/** The list of agents names their transcripts, which the hook command never reads. */
const withoutTranscripts = {
  name: 'without-transcripts',
  setup({ onLoad }) {
    onLoad({ filter: /adapter-[\w-]+.dist.transcript\.js$/ }, () => ({ contents: 'export {};' }));
  },
};

/** Writes the hook command, and the licences of its libraries. */
async function bundleHook() {
  const { metafile } = await build({
    absWorkingDir: ROOT,
    entryPoints: ['src/run-hook.ts'],
    outdir: 'dist',
    bundle: true,
    // `import` would load all of Node's modules at the start, each with its lazy parts, such as Web Crypto. `require` loads only what a call uses.
    format: 'cjs',
    banner: { js: "const require = process.getBuiltinModule ?? (await import('node:module')).createRequire(import.meta.url);" },
    target: 'node20',
    // The Node builds of some packages load `node:crypto`, which is slow.
    platform: 'neutral',
    external: ['node:*'],
    plugins: [withoutTranscripts],
    metafile: true,
  });
  await writeFile(join(ROOT, 'dist/run-hook.licenses.txt'), licences(Object.keys(metafile.inputs)));
  // It would lead into the sources of the entry alone.
  await rm(join(ROOT, 'dist/run-hook.js.map'), { force: true });
}

/** Returns the licences of the libraries among the inputs of a bundle. */
export function licences(inputs) {
  const folders = new Set(inputs.map((path) => /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0]).filter((folder) => folder !== undefined));
  return [...folders].toSorted().map((folder) => {
    const { name, version } = JSON.parse(readFileSync(join(ROOT, folder, 'package.json'), 'utf8'));
    const file = readdirSync(join(ROOT, folder)).find((path) => /^licen[cs]e/i.test(path));
    return `${name} ${version}\n\n${readFileSync(join(ROOT, folder, file), 'utf8').trim()}\n`;
  }).join('\n----\n\n');
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await bundleHook();
