// Builds what `npm start` needs in a few seconds. esbuild stands in for tsc, so nothing is
// type-checked and no declarations are written. The rest of each build script runs as it is.
import { exec } from 'node:child_process';
import { globSync, readFileSync, statSync } from 'node:fs';
import { delimiter, dirname, join, relative } from 'node:path';
import { promisify } from 'node:util';

import { build } from 'esbuild';

import { findDependency, findPackage } from './workspace.mjs';

const ROOT = join(import.meta.dirname, '../../..');
const TSC = /^tsc -p tsconfig\.build\.json(?: && |$)/;

/** Returns the CLI and the packages that its build needs, each after its own dependencies. */
function findBuildOrder() {
  const seen = new Set();
  const order = [];
  function visit({ folder, manifest }) {
    if (seen.has(manifest.name)) return;
    seen.add(manifest.name);
    // The page bundles its development dependencies.
    const needs = Object.entries({ ...manifest.dependencies, ...manifest.devDependencies })
      .filter(([, range]) => range.startsWith('workspace:'))
      .map(([name]) => name);
    for (const name of needs) visit(findDependency(folder, name));
    order.push({ name: manifest.name, folder, needs, script: manifest.scripts?.build ?? '' });
  }
  visit(findPackage(import.meta.filename));
  return order;
}

/**
 * Returns the files that tsc would compile. Any other file in `dist` would end up in turbo's cache,
 * and then in a tarball.
 */
function listEntryPoints({ folder }) {
  const config = JSON.parse(readFileSync(join(folder, 'tsconfig.build.json'), 'utf8'));
  const { rootDir, outDir } = config.compilerOptions;
  const patterns = config.include.map((path) =>
    statSync(join(folder, path)).isDirectory() ? `${path}/**/*.ts` : path,
  );
  const exclude = ['**/*.d.ts', ...(config.exclude ?? [])];
  return globSync(patterns, { cwd: folder, exclude }).map((file) => ({
    in: join(folder, file),
    out: relative(ROOT, join(folder, outDir, relative(rootDir, file))).replace(/\.ts$/, ''),
  }));
}

async function runOtherSteps({ folder, script }) {
  const steps = script.replace(TSC, '');
  if (steps === '') return;
  const programs = [folder, ROOT].map((each) => join(each, 'node_modules/.bin'));
  const PATH = [dirname(process.execPath), ...programs, process.env.PATH].join(delimiter);
  await promisify(exec)(steps, { cwd: folder, env: { ...process.env, PATH } });
}

const packages = findBuildOrder();
await build({
  entryPoints: packages.filter(({ script }) => TSC.test(script)).flatMap(listEntryPoints),
  outdir: ROOT,
  target: 'es2023',
  // prune-dist.mjs finds the output of deleted sources by its source map.
  sourcemap: true,
  sourcesContent: false,
});

const builds = new Map();
for (const each of packages) {
  const ready = Promise.all(each.needs.map((name) => builds.get(name)));
  builds.set(
    each.name,
    ready.then(() => runOtherSteps(each)),
  );
}
await Promise.all(builds.values());
