import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { succeed } from './command.js';
import { writeHonoProjects } from './hono.js';
import { tarballPath } from './lab-paths.js';
import { installProject, pnpm } from './pnpm.js';
import { writeProject } from './project.js';
import { writeRecipes } from './recipes.js';
import { writeMatrixProject } from './runtimes.js';
import { typeScriptConfigs } from './typescript.js';
import { findPublishedPackages, type Published, readManifest, ROOT } from './workspace.js';

/**
 * Packs every published package as it is built now, and installs each one separately below `lab`.
 * Returns the packages.
 */
export async function buildLab(lab: string): Promise<readonly Published[]> {
  const packages = await findPublishedPackages();
  await pack(packages, lab);

  writeWorkspace(packages, lab);
  writeHonoProjects(lab);
  await Promise.all(packages.map((each) => writeProject(each, lab)));
  writeRecipes(lab);
  writeMatrixProject(lab);
  for (const [name, config] of Object.entries(typeScriptConfigs(packages, lab))) {
    writeFileSync(join(lab, name), JSON.stringify(config));
  }

  await installProject(lab);
  return packages;
}

async function pack(packages: readonly Published[], lab: string): Promise<void> {
  await succeed(process.execPath, ['tools/scripts/prune-dist.mjs'], { cwd: ROOT });

  const filters = packages.map(({ name }) => `--filter=${name}`);
  const flags = [
    '--config.ignore-scripts=true',
    '--config.pnpmfile=tools/packaging/drivers/pnpmfile.mjs',
    '--recursive',
    ...filters,
  ];
  await pnpm([...flags, 'pack', '--pack-destination', join(lab, 'tarballs')], { cwd: ROOT });
}

/**
 * Makes the lab a workspace without hoisting, so a package can only import its own dependencies.
 * Our packages come from their tarballs. The projects share one copy of each dependency: a copy
 * for each project makes 300,000 files.
 */
function writeWorkspace(packages: readonly Published[], lab: string): void {
  const settings = {
    packages: ['projects/*', 'types'],
    pmOnFail: 'ignore',
    nodeLinker: 'isolated',
    hoist: false,
    // Otherwise a project would get the optional peers that another one has installed.
    dedupePeerDependents: false,
    strictPeerDependencies: true,
    engineStrict: true,
    fetchRetries: 5,
    fetchTimeout: 60_000,
    // Its types extend those of Fastify, which it expects to be hoisted.
    packageExtensions: { '@fastify/websocket': { peerDependencies: { fastify: '*' } } },
    allowBuilds: { koffi: false },
    overrides: Object.fromEntries(
      packages.map((each) => [each.name, `file:${tarballPath(lab, each)}`]),
    ),
  };
  // JSON is valid YAML.
  writeFileSync(join(lab, 'pnpm-workspace.yaml'), JSON.stringify(settings));
  writeFileSync(join(lab, 'package.json'), JSON.stringify({ name: 'lab', private: true }));

  const { pnpmOnly } = readManifest(ROOT);
  const devDependencies = { '@types/node': pnpmOnly?.devDependencies['@types/node'] };
  const types = { name: 'types', private: true, devDependencies };
  mkdirSync(join(lab, 'types'));
  writeFileSync(join(lab, 'types/package.json'), JSON.stringify(types));
}
