// Finds the packages of this workspace that `aep` is made of, by their manifests.
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Returns the folder and the manifest of the package that contains a file. */
export function findPackage(file) {
  let folder = dirname(file);
  while (!existsSync(join(folder, 'package.json'))) {
    if (folder === dirname(folder)) throw new Error(`${file} is not part of a package`);
    folder = dirname(folder);
  }
  return { folder, manifest: JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) };
}

/** Returns the folder and the manifest of a dependency of the package in `folder`. */
export function findDependency(folder, name) {
  return findPackage(realpathSync(join(folder, 'node_modules', name, 'package.json')));
}

/**
 * Returns the CLI and our packages that it depends on, directly or not, by name. The `route` of a
 * package lists the dependencies that lead to it, and ends with its own name. That of the CLI is
 * empty.
 */
export function findOwnPackages() {
  const cli = findPackage(import.meta.filename);
  const packages = new Map([[cli.manifest.name, { ...cli, route: [] }]]);
  // The loop also visits what it adds, so each route is the shortest.
  for (const { folder, manifest, route } of packages.values()) {
    for (const [name, range] of Object.entries(manifest.dependencies ?? {})) {
      if (!range.startsWith('workspace:') || packages.has(name)) continue;
      packages.set(name, { ...findDependency(folder, name), route: [...route, name] });
    }
  }
  return packages;
}
