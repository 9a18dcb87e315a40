import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { join, relative } from 'node:path';

import { type Manifest, readManifest } from './workspace.js';

/** Returns the files of an installed package, relative to its folder. */
export function listFiles(folder: string): string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(folder, join(entry.parentPath, entry.name)).replaceAll('\\', '/'))
    .filter((path) => !path.startsWith('node_modules/'))
    .toSorted();
}

/** Returns the manifests of an installed package and of everything that was installed for it. */
export function readInstalledTree(folder: string): Manifest[] {
  const manifests: Manifest[] = [];
  // The loop also visits the folders that it adds.
  const folders = new Set([folder]);
  for (const current of folders) {
    const manifest = readManifest(current);
    manifests.push(manifest);

    // pnpm installs the dependencies of a package next to it.
    const modules = join(current, manifest.name.startsWith('@') ? '../..' : '..');
    const { dependencies, optionalDependencies, peerDependencies } = manifest;
    const names = Object.keys({ ...dependencies, ...optionalDependencies, ...peerDependencies });
    for (const name of names) {
      const path = join(modules, name);
      if (existsSync(path)) folders.add(realpathSync(path));
    }
  }
  return manifests;
}
