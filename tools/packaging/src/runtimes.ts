// The runtimes that the README names, and the app that runs on each of them.
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { build } from 'esbuild';

import { download } from './pnpm.js';
import { readManifest, ROOT } from './workspace.js';

// The packages `bun`, `deno` and `workerd` only have an install script that picks one of these.
const { platform, arch } = process;
const BUN = `@oven/bun-${platform}-${arch.replace('arm64', 'aarch64')}`;
const DENO = `@deno/${platform}-${arch}${platform === 'linux' ? '-glibc' : ''}`;
const WORKERD = `@cloudflare/workerd-${platform}-${arch.replace('x64', '64')}`;
const VERSIONS = { [BUN]: '1.5.0', [DENO]: '2.9.6', [WORKERD]: '1.20261211.1' };

export const matrixFolder = (lab: string): string => join(lab, 'projects/matrix');

/** Returns the command that runs a file, for each runtime other than Node. */
export function runtimeCommands(lab: string): Record<'Bun' | 'Deno' | 'workerd', string[]> {
  const modules = join(lab, 'runtimes/node_modules');
  return {
    Bun: [join(modules, BUN, 'bin/bun')],
    Deno: [join(modules, DENO, 'deno'), 'run', '--allow-all'],
    workerd: [join(modules, WORKERD, 'bin/workerd'), 'serve'],
  };
}

/** Writes the app's project. It is not installed yet. */
export function writeMatrixProject(lab: string): void {
  const { ai, zod } = readManifest(join(ROOT, 'packages/ai-sdk')).devDependencies ?? {};
  const server = readManifest(join(ROOT, 'packages/server'));
  const ours = ['ai-sdk', 'client', 'emitter', 'server'].map(
    (name) => [`@aepkit/${name}`, '*'] as const,
  );
  const dependencies = {
    ...Object.fromEntries(ours),
    '@hono/node-server': server.dependencies?.['@hono/node-server'],
    hono: server.devDependencies?.hono,
    ai,
    zod,
  };
  cpSync(join(import.meta.dirname, '../drivers/runtimes'), matrixFolder(lab), { recursive: true });
  writeFileSync(
    join(matrixFolder(lab), 'package.json'),
    JSON.stringify({ name: 'matrix', dependencies }),
  );
}

/** Downloads the runtimes, and bundles the app for Node and, as Wrangler would, for workerd. */
export async function prepareRuntimes(lab: string): Promise<void> {
  const options = {
    absWorkingDir: matrixFolder(lab),
    bundle: true,
    format: 'esm',
    outdir: 'bundles',
    outExtension: { '.js': '.mjs' },
  } as const;
  await Promise.all([
    download(join(lab, 'runtimes'), VERSIONS),
    // The AI SDK itself needs `require` on Node.
    build({ ...options, entryPoints: ['node.mjs'], platform: 'node', external: ['ai'] }),
    build({
      ...options,
      entryPoints: ['worker.mjs'],
      conditions: ['workerd', 'worker', 'browser'],
      external: ['node:*'],
    }),
  ]);
}
