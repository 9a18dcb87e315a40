import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

import { getPackages } from '@manypkg/get-packages';

type Strings = Readonly<Record<string, string>>;

/** The members of a package.json that are used here. */
export interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly private?: boolean;
  readonly files?: readonly string[];
  readonly license?: string;
  readonly packageManager?: string;
  readonly exports?: Readonly<Record<string, string | Strings>>;
  readonly sideEffects?: boolean | readonly string[];
  readonly bin?: Strings;
  readonly scripts?: Strings;
  readonly engines?: Strings;
  readonly dependencies?: Strings;
  readonly devDependencies?: Strings;
  /** Only in the root. */
  readonly pnpmOnly?: { readonly devDependencies: Strings };
  readonly optionalDependencies?: Strings;
  readonly peerDependencies?: Strings;
  /**
   * Our own setting. `browser` lists the entries that run in browsers, if the package also has
   * others.
   */
  readonly aepkit?: { readonly browser?: readonly string[] };
}

/** A published package of the workspace. */
export interface Published {
  readonly name: string;
  /** Name without the scope. */
  readonly short: string;
  readonly folder: string;
  readonly manifest: Manifest;
  /** Entries that can be imported, in the order of the export map. */
  readonly entries: readonly string[];
  /** Entries that run in browsers. */
  readonly browserEntries: readonly string[];
  /** Whether no entry uses a Node module. Such a package does not need the types of Node. */
  readonly pure: boolean;
}

/** Folder of the workspace. */
export const ROOT: string = fileURLToPath(new URL('../../../', import.meta.url));

/** Returns the package.json of a folder. */
export function readManifest(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest;
}

/** Returns the README of a package, or an empty string if it is missing. A test checks that. */
export function readReadme({ folder }: Published): string {
  const path = join(folder, 'README.md');
  return existsSync(path) ? readFileSync(path, 'utf8') : '';
}

/** The module that says which package may import what. It has no declarations. */
interface Layers {
  mayImport(name: string, specifier: string): boolean;
}

function describePackage(folder: string, layers: Layers): Published {
  const manifest = readManifest(folder);
  const short = manifest.name.replace(/^@[^/]+\//, '');
  // A file with side effects is a program. An import would run it.
  const programs = typeof manifest.sideEffects === 'object' ? manifest.sideEffects : [];
  const entries = Object.entries(manifest.exports ?? {})
    .filter(([, target]) => typeof target !== 'string' && !programs.includes(target.default ?? ''))
    .map(([entry]) => entry);
  const pure = !layers.mayImport(short, 'node:fs');
  const browserEntries = manifest.aepkit?.browser ?? (pure ? entries : []);
  return { name: manifest.name, short, folder, manifest, entries, browserEntries, pure };
}

/** Returns every package that we publish or that `pack:kit` can pack, sorted by name. */
export async function findPublishedPackages(): Promise<Published[]> {
  const { packages } = await getPackages(ROOT);
  const url = pathToFileURL(join(ROOT, 'tools/eslint-config/src/layers.mjs'));
  const layers = (await import(url.href)) as Layers;
  return packages
    .map(({ dir }) => describePackage(dir, layers))
    .filter(({ manifest }) => manifest.files !== undefined)
    .toSorted((a, b) => a.name.localeCompare(b.name));
}

/** Returns the name for an import of `./client` from `@aepkit/x`. */
export const specifier = (name: string, entry: string): string => name + entry.slice(1);
