// The runtimes that the compatibility page names, and the app that runs on each of them.
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { build } from 'esbuild';

import { download } from './pnpm.js';
import { PORTABLE_APP } from './recipes.js';
import { readManifest, ROOT } from './workspace.js';

// The packages `bun`, `deno` and `workerd` only have an install script that picks one of these.
const { platform, arch } = process;
const BUN = `@oven/bun-${platform}-${arch.replace('arm64', 'aarch64')}`;
const DENO = `@deno/${platform}-${arch}${platform === 'linux' ? '-glibc' : ''}`;
const WORKERD = `@cloudflare/workerd-${platform}-${arch.replace('x64', '64')}`;
const VERSIONS = {
  [BUN]: '1.5.0',
  [DENO]: '2.9.6',
  [WORKERD]: '1.20261211.1',
  'bun-types': '1.4.5',
  '@cloudflare/workers-types': '5.20261229.1',
};

/** What users write in TypeScript, by the package that has their runtime's types. */
export const TYPED_PROGRAMS: Readonly<Record<string, string>> = {
  'bun-types': `
    import { createServer } from '@aepkit/server';

    const aep = createServer();
    Bun.serve({ fetch: aep.fetch, websocket: aep.websocket() });
    Bun.serve<{ room: string }>({
      fetch: aep.fetch,
      websocket: aep.websocket({ message: (ws, text) => void ws.publish(ws.data.room, text) }),
    });

    declare const own: Bun.WebSocketHandler<{ room: string }>;
    Bun.serve({
      fetch(request, server) {
        if (!server.upgrade(request, { data: { room: 'a' } })) return aep.fetch(request, server);
      },
      websocket: aep.websocket(own),
    });`,
  '@cloudflare/workers-types': `
    import { createServer } from '@aepkit/server';
    import { DurableObject } from 'cloudflare:workers';
    import { Hono } from 'hono';

    export class Aep extends DurableObject {
      aep = createServer();
      app = new Hono().all('/aep/*', (c) => this.aep.fetch(c, this.ctx));

      override fetch(request: Request): Promise<Response> {
        return this.aep.fetch(request, this.ctx);
      }
    }`,
};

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

/** Writes the project of this app and of the recipes' portable one. It is not installed yet. */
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
    JSON.stringify({ name: 'matrix', type: 'module', dependencies }),
  );
  mkdirSync(join(matrixFolder(lab), 'public'));
  writeFileSync(join(matrixFolder(lab), 'public/page.js'), '');
  for (const [name, code] of PORTABLE_APP) {
    const withPort = code.replace('port: 3000', 'port: Number(process.env.PORT)');
    writeFileSync(join(matrixFolder(lab), name), withPort);
  }
}

/** Downloads the runtimes, and bundles the apps for Node and, as Wrangler would, for workerd. */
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
      entryPoints: { worker: 'worker.mjs', recipe: 'worker.js' },
      conditions: ['workerd', 'worker', 'browser'],
      external: ['node:*', 'cloudflare:*'],
    }),
  ]);
}
