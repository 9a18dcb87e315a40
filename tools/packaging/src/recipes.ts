// The programs of docs/kit/recipes.md, in a project with the packages that it says to install.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { findInstalledNames } from '@aepkit/testkit/markdown';

import { readManifest, ROOT } from './workspace.js';

const PAGE = readFileSync(join(ROOT, 'docs/kit/recipes.md'), 'utf8');

/** The servers, by the heading of their section. `packages/server` tests the other recipes. */
export const RECIPES: ReadonlyMap<string, string> = new Map(
  PAGE.split(/^## /m).flatMap((section) => {
    const program = /^```js\n([^]*?)^```$/m.exec(section)?.[1];
    const isServer = program?.includes('process.env.PORT') === true;
    return isServer ? [[section.slice(0, section.indexOf('\n')), program]] : [];
  }),
);

/** The files of the app that runs on Bun, Deno and Cloudflare, by name. */
export const PORTABLE_APP: ReadonlyMap<string, string> = new Map(
  Array.from(
    PAGE.slice(PAGE.indexOf('## Bun, Deno')).matchAll(/^```js\n(\/\/ (\S+)\n[^]*?)^```$/gm),
    ([, code = '', name = '']) => [name, code],
  ),
);

/** The Event that the page sends with curl. */
export const SAMPLE_EVENT: string = /-d '([^']+)'/.exec(PAGE)?.[1] ?? '';

/** Returns the file of a recipe. */
export function recipeFile(lab: string, heading: string): string {
  return join(lab, 'projects/recipes', `${heading.replaceAll(' ', '-')}.mjs`);
}

/** Writes the project. It is not installed yet. */
export function writeRecipes(lab: string): void {
  const binding = readManifest(join(ROOT, 'packages/binding-http'));
  const versions: Readonly<Record<string, string | undefined>> = {
    express: '5.3.0',
    fastify: '5.12.10',
    ...binding.dependencies,
    ...binding.devDependencies,
  };
  const ours = PAGE.match(/(?<=from ')@aepkit\/[\w-]+/g) ?? [];
  const dependencies = [...ours, ...findInstalledNames(PAGE)].map(
    (name) => [name, name.startsWith('@aepkit/') ? '*' : versions[name]] as const,
  );
  const manifest = { name: 'recipes', dependencies: Object.fromEntries(dependencies) };

  mkdirSync(join(lab, 'projects/recipes'), { recursive: true });
  writeFileSync(join(lab, 'projects/recipes/package.json'), JSON.stringify(manifest));
  for (const [heading, program] of RECIPES) writeFileSync(recipeFile(lab, heading), program);
}
