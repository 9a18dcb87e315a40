import { join } from 'node:path';

import { build } from 'esbuild';

const source = (name: string): string => join(import.meta.dirname, '..', 'src', `${name}.ts`);

/** Builds a program of `examples/` into a folder and returns its path. */
export async function program(name: string, folder: string): Promise<string> {
  const outfile = join(folder, `${name}.mjs`);
  await build({
    entryPoints: [join(import.meta.dirname, '..', 'examples', `${name}.ts`)],
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node22',
    alias: {
      '@aepkit/subscription-model': source('index'),
      '@aepkit/subscription-model/pipe': source('pipe'),
      '@aepkit/subscription-model/websocket': source('websocket'),
    },
    // `ws` is a CommonJS package that requires Node modules.
    banner: {
      js: "import { createRequire } from 'node:module'; const require = createRequire(import.meta.url);",
    },
    logLevel: 'silent',
  });
  return outfile;
}
