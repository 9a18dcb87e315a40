// Builds every package in a few seconds, for `npm start` and `npm test`. esbuild stands in for tsc,
// so nothing is type-checked and no declarations are written. The rest of each build script runs as
// it is.
import { exec } from 'node:child_process';
import { globSync, readFileSync, statSync } from 'node:fs';
import { delimiter, dirname, join, relative } from 'node:path';
import { promisify } from 'node:util';

import { getPackages } from '@manypkg/get-packages';
import { build } from 'esbuild';

const ROOT = join(import.meta.dirname, '../../..');
const TSC = /^tsc -p tsconfig\.build\.json(?: && |$)/;

/** Returns the packages of the workspace, by name. */
async function readPackages() {
  const { packages } = await getPackages(ROOT);
  const entries = packages.map(({ dir, packageJson }) => {
    const { name, scripts, dependencies, devDependencies } = packageJson;
    // The page and the CLI bundle their development dependencies.
    const needs = Object.entries({ ...dependencies, ...devDependencies })
      .filter(([, range]) => range.startsWith('workspace:'))
      .map(([dependency]) => dependency);
    return [name, { folder: dir, needs, script: scripts?.build ?? '' }];
  });
  return new Map(entries);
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

// A leftover of a deleted source would still satisfy its importers.
await import('../../../tools/scripts/prune-dist.mjs');

const packages = await readPackages();
const compiled = [...packages.values()].filter(({ script }) => TSC.test(script));
await build({
  entryPoints: compiled.flatMap(listEntryPoints),
  outdir: ROOT,
  target: 'es2023',
  // prune-dist.mjs finds the output of deleted sources by its source map.
  sourcemap: true,
  sourcesContent: false,
});

const builds = new Map();
/** Runs a package's other steps once, after those of its dependencies. */
function finish(name) {
  if (!builds.has(name)) {
    const each = packages.get(name);
    const ready = Promise.all(each.needs.map(finish));
    builds.set(
      name,
      ready.then(() => runOtherSteps(each)),
    );
  }
  return builds.get(name);
}
await Promise.all([...packages.keys()].map(finish));
