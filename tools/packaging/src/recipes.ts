// A server in each framework, in a project with the packed kit, and the app for other runtimes.
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { readManifest, ROOT } from './workspace.js';

const SERVERS = join(import.meta.dirname, '../drivers/servers');

/** Returns the text of each file in a folder, by name. */
function readFolder(folder: string): ReadonlyMap<string, string> {
  return new Map(
    readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), 'utf8')]),
  );
}

/** The servers. `packages/server` tests the snippets of its README, and the other recipes. */
export const RECIPES: ReadonlyMap<string, string> = readFolder(SERVERS);

/** The files of the app that runs on Bun, Deno and Cloudflare. */
export const PORTABLE_APP: ReadonlyMap<string, string> = readFolder(
  join(ROOT, 'docs/examples/any-runtime'),
);

export const SAMPLE_EVENT: string = JSON.stringify({
  aep: '0.1',
  id: 'e1',
  type: 'progress.status',
  time: '2030-01-31T08:00:00Z',
  source: 'aep://localhost/agent/demo',
  agent: 'demo',
  session: 's1',
  seq: 0,
  capture: 'redacted',
  data: { message: 'Hello' },
});

/** Returns the file of a recipe. */
export function recipeFile(lab: string, name: string): string {
  return join(lab, 'projects/recipes', name);
}

/** Writes the project. It is not installed yet. */
export function writeRecipes(lab: string): void {
  const binding = readManifest(join(ROOT, 'packages/binding-http'));
  const versions = { ...binding.dependencies, ...binding.devDependencies };
  const dependencies = {
    '@aepkit/server': '*',
    '@hono/node-server': versions['@hono/node-server'],
    express: '5.3.0',
    fastify: '5.12.10',
    hono: versions.hono,
  };
  const manifest = { name: 'recipes', dependencies };

  cpSync(SERVERS, join(lab, 'projects/recipes'), { recursive: true });
  writeFileSync(join(lab, 'projects/recipes/package.json'), JSON.stringify(manifest));
}
