import { builtinModules } from 'node:module';
import { fileURLToPath } from 'node:url';

import { build } from 'esbuild';
import { expect, it } from 'vitest';

it('replay-buffer works in a browser bundle without Node built-ins', async () => {
  const { outputFiles, metafile, warnings } = await build({
    entryPoints: [fileURLToPath(new URL('../src/index.ts', import.meta.url))],
    bundle: true,
    format: 'esm',
    platform: 'browser',
    target: 'es2023',
    write: false,
    metafile: true,
  });
  expect(warnings).toEqual([]);
  const reached = Object.values(metafile.inputs).flatMap(({ imports }) =>
    imports.map(({ path }) => path),
  );
  expect(
    reached.filter((path) => path.startsWith('node:') || builtinModules.includes(path)),
  ).toEqual([]);
  // The default budget asks `globalThis` for a `process`, and does without one.
  expect(outputFiles[0]!.text).not.toMatch(/\b(?:Buffer|require|__dirname)\b/);
});
