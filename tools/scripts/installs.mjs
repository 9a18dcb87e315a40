// Finds what `npm install` of each published package brings, from the manifests in node_modules.
// As a program, it renews the tables in docs/kit/packages.md.
import { existsSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { getPackages } from '@manypkg/get-packages';
import { format, resolveConfig } from 'prettier';

export const PAGE = join(import.meta.dirname, '../../docs/kit/packages.md');
const ROW = /^\| (\[`([\w-]+)`\]\S+) .*/gm;

/** Returns the names that npm installs for a manifest. These include required peers. */
function listDependencies({
  dependencies,
  optionalDependencies,
  peerDependencies,
  peerDependenciesMeta,
}) {
  const peers = Object.keys(peerDependencies ?? {});
  const required = peers.filter((name) => peerDependenciesMeta?.[name]?.optional !== true);
  return [...Object.keys({ ...dependencies, ...optionalDependencies }), ...required];
}

/** Returns the manifests of a package and of all that it installs, by name. */
function readTree(folder) {
  const manifests = new Map();
  // The loop also visits the paths that it adds.
  const paths = new Set([join(folder, 'package.json')]);
  for (const path of paths) {
    const manifest = JSON.parse(readFileSync(path, 'utf8'));
    manifests.set(manifest.name, manifest);
    for (const name of listDependencies(manifest)) paths.add(findManifest(name, dirname(path)));
  }
  return manifests;
}

/** Searches as Node does. Node's own functions need an entry that the package exports. */
function findManifest(name, folder) {
  const path = join(folder, 'node_modules', name, 'package.json');
  if (existsSync(path)) return realpathSync(path);
  if (dirname(folder) === folder) throw new Error(`${name} is not installed. Run npm run build`);
  return findManifest(name, dirname(folder));
}

/** Returns the tree of each published package, by name and sorted. */
export async function findInstalls() {
  const { packages } = await getPackages(import.meta.dirname);
  const published = packages.filter(({ packageJson }) => packageJson.private !== true);
  const trees = published.map(({ dir, packageJson }) => [packageJson.name, readTree(dir)]);
  return new Map(trees.toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

/** Returns the text of {@link PAGE}, with each package's row filled in from its manifest. */
export async function renderPage(installs) {
  const page = readFileSync(PAGE, 'utf8').replace(ROW, (_row, link, short) => {
    const tree = installs.get(`@aepkit/${short}`);
    const { description, engines } = tree.get(`@aepkit/${short}`);
    const [oldestNode] = /\d+(?:\.[1-9]\d*)?/.exec(engines.node);
    return `| ${link} | ${description.replace(/\.$/, '')} | ${oldestNode} | ${tree.size} |`;
  });
  return await format(page, { ...(await resolveConfig(PAGE)), filepath: PAGE });
}

if (process.argv[1] === import.meta.filename) {
  writeFileSync(PAGE, await renderPage(await findInstalls()));
}
