// Finds the packages of this workspace that `aep` is made of, by their manifests.
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** Returns the folder and the manifest of the package that contains a file. */
function findPackage(file) {
  let folder = dirname(file);
  while (!existsSync(join(folder, 'package.json'))) {
    if (folder === dirname(folder)) throw new Error(`${file} is not part of a package`);
    folder = dirname(folder);
  }
  return { folder, manifest: JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) };
}

/** Returns the folder and the manifest of a dependency of the package in `folder`. */
function findDependency(folder, name) {
  return findPackage(realpathSync(join(folder, 'node_modules', name, 'package.json')));
}

/** Returns the CLI and the workspace packages that it's built from, by name. */
export function findOwnPackages() {
  const cli = findPackage(import.meta.filename);
  const packages = new Map([[cli.manifest.name, cli]]);
  // The loop also visits what it adds.
  for (const { folder, manifest } of packages.values()) {
    // All dependencies of the CLI are for development, so `workspace:^` marks the bundled ones.
    const [needs, marker] =
      manifest === cli.manifest
        ? [manifest.devDependencies, 'workspace:^']
        : [manifest.dependencies, 'workspace:*'];
    for (const [name, range] of Object.entries(needs ?? {})) {
      if (range === marker) packages.set(name, findDependency(folder, name));
    }
  }
  return packages;
}
