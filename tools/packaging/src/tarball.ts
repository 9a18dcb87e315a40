import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { join, relative } from 'node:path';

import { projectFolder } from './lab.js';
import { type Manifest, type Published, readManifest } from './workspace.js';

/** Returns the folder of the package in its project. */
export const installedFolder = (lab: string, each: Pick<Published, 'short' | 'name'>): string =>
  realpathSync(join(projectFolder(lab, each), 'node_modules', each.name));

/** Returns the files of an installed package, relative to its folder. */
export function filesOf(folder: string): string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => relative(folder, join(entry.parentPath, entry.name)).replaceAll('\\', '/'))
    .filter((path) => !path.startsWith('node_modules/'))
    .toSorted();
}

export interface Dependency {
  readonly folder: string;
  readonly manifest: Manifest;
}

/** Returns all runtime dependencies as `name@version`, including installed optional ones. */
export function dependenciesOf(
  folder: string,
  found: Map<string, Dependency> = new Map<string, Dependency>(),
): Map<string, Dependency> {
  const manifest = readManifest(folder);
  // The dependencies of a package are installed next to it.
  const beside = join(folder, ...manifest.name.split('/').map(() => '..'));
  for (const name of Object.keys({
    ...manifest.dependencies,
    ...manifest.optionalDependencies,
    ...manifest.peerDependencies,
  })) {
    const path = join(beside, name);
    if (!existsSync(path)) continue;
    const target = realpathSync(path);
    const dependency = { folder: target, manifest: readManifest(target) };
    const key = `${name}@${dependency.manifest.version}`;
    if (found.has(key)) continue;
    found.set(key, dependency);
    dependenciesOf(target, found);
  }
  return found;
}

/**
 * Matches imports as the compiler writes them: statements at the start of a line, and calls
 * anywhere. `aep` also uses `resolveUrl` and `load`.
 */
const STATEMENTS = /^(?:import|export)\b(?:[^'"`;]*?\bfrom)?\s*(['"])([^'"\n]+)\1/gm;
const CALLS =
  /\b(?:import|require|require\.resolve|import\.meta\.resolve|resolveUrl|load)\(\s*(['"])([^'"\s]+)\1/g;
const REFERENCES = /^\/\/\/\s*<reference\s+types=(['"])([^'"\n]+)\1/gm;

/**
 * Returns every package that code or declarations in a folder import, with one of the importing
 * files.
 */
export function importsOf(folder: string): Map<string, string> {
  const found = new Map<string, string>();
  for (const path of filesOf(folder).filter((name) => /\.([cm]?js|d\.[cm]?ts)$/.test(name))) {
    const text = readFileSync(join(folder, path), 'utf8');
    const code = text.replace(/^\s*(?:\/\/|\/?\*).*$/gm, '');
    const named = [
      ...code.matchAll(STATEMENTS),
      ...code.matchAll(CALLS),
      ...text.matchAll(REFERENCES),
    ].map(([, , name = '']) => name);
    for (const name of named) {
      if (/^[.#]|^node:/.test(name)) continue;
      const [scope = '', rest] = name.split('/');
      found.set(scope.startsWith('@') && rest !== undefined ? `${scope}/${rest}` : scope, path);
    }
  }
  return found;
}
