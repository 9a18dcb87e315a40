// Lists the files that a package needs to run, with those of its dependencies. npm, pnpm and a
// workspace each have their own layout. The list has the one that needs no links, that of npm.
import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { isInNodeModules } from './paths.js';

/** A file of a package. */
export interface PackageFile {
  readonly source: string;
  /** Path in the copy, such as `node_modules/ws/index.js`. */
  readonly target: string;
  readonly size: number;
  readonly mtime: Date;
}

/** The members of a package.json that are used here. */
export interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly files?: readonly string[];
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
}

/** Types, sources and their maps. Node does not load them. */
const NOT_RUN = /\.(?:[cm]?ts|tsx|map|tsbuildinfo)$/;
const MAX_PACKAGES = 1000;

/** Returns the package.json of a folder. */
export function readManifest(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest;
}

/** Returns the files of the package in a folder, and of all packages that it depends on. */
export function listFiles(folder: string): PackageFile[] {
  return [...placePackages(folder)].flatMap(([target, source]) =>
    listEntries(source).flatMap((name) => walk(join(source, name), join(target, name))),
  );
}

/** Returns the folder of each package, by its folder in the copy. */
function placePackages(root: string): Map<string, string> {
  const packages = new Map([[join('node_modules', readManifest(root).name), root]]);
  // The loop also visits what it adds.
  for (const [target, source] of packages) {
    if (packages.size > MAX_PACKAGES) throw new Error(`it has over ${MAX_PACKAGES} dependencies`);
    for (const [name, folder] of findDependencies(source)) {
      const nearest = lookUp(target, name).find((path) => packages.has(path));
      if (nearest === undefined) packages.set(join('node_modules', name), folder);
      // Another version is in the way.
      else if (packages.get(nearest) !== folder) {
        packages.set(join(target, 'node_modules', name), folder);
      }
    }
  }
  return packages;
}

/** Yields the name and the folder of each dependency that is installed. */
function* findDependencies(folder: string): Generator<readonly [name: string, folder: string]> {
  const { dependencies, optionalDependencies, peerDependencies } = readManifest(folder);
  const names = Object.keys({ ...dependencies, ...optionalDependencies, ...peerDependencies });
  for (const name of names) {
    const found = lookUp(folder, name).find((path) => existsSync(join(path, 'package.json')));
    if (found !== undefined) yield [name, realpathSync(found)];
  }
}

/** Returns the folders in which Node looks for a package, the nearest first. */
function lookUp(folder: string, name: string): string[] {
  const parent = dirname(folder);
  const others = parent === folder ? [] : lookUp(parent, name);
  return [join(folder, 'node_modules', name), ...others];
}

/** A package of a workspace also has tests and caches. Its `files` says what is published. */
function listEntries(folder: string): string[] {
  const { files } = readManifest(folder);
  const names = readdirSync(folder).filter((name) => name !== 'node_modules');
  if (files === undefined || isInNodeModules(folder)) return names;
  return names.filter((name) => name === 'package.json' || files.includes(name));
}

function walk(source: string, target: string): PackageFile[] {
  if (NOT_RUN.test(source)) return [];
  const stats = statSync(source);
  if (!stats.isDirectory()) return [{ source, target, size: stats.size, mtime: stats.mtime }];
  return readdirSync(source).flatMap((name) => walk(join(source, name), join(target, name)));
}
