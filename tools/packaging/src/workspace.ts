import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

/** The members of a package.json that are used here. */
export interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly private?: boolean;
  readonly exports?: Readonly<Record<string, string | Readonly<Record<string, string>>>>;
  readonly engines?: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
  readonly bin?: Readonly<Record<string, string>>;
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
  /** Entries with code, in the order of the export map. */
  readonly entries: readonly string[];
  /** Entries that run in browsers. */
  readonly browserEntries: readonly string[];
  /** Whether no entry uses a Node module. Such a package does not need the types of Node. */
  readonly pure: boolean;
}

export const ROOT: string = fileURLToPath(new URL('../../../', import.meta.url));

export const readManifest = (folder: string): Manifest =>
  JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest;

/** Returns the folders named by pnpm-workspace.yaml: plain paths, and paths that end in `/*`. */
function workspaceFolders(): string[] {
  const [, list = ''] =
    /^packages:\n((?: +- .*\n)+)/m.exec(readFileSync(join(ROOT, 'pnpm-workspace.yaml'), 'utf8')) ??
    [];
  return [...list.matchAll(/- ['"]?([^'"\n]+)/g)]
    .flatMap(([, glob = '']) => {
      if (!glob.endsWith('/*')) return [glob];
      const parent = glob.slice(0, -2);
      if (!existsSync(join(ROOT, parent))) return [];
      return readdirSync(join(ROOT, parent)).map((name) => `${parent}/${name}`);
    })
    .map((folder) => join(ROOT, folder))
    .filter((folder) => existsSync(join(folder, 'package.json')));
}

/** Returns every published package of the workspace, sorted by name. */
export async function publishedPackages(): Promise<Published[]> {
  const layers = (await import(
    pathToFileURL(join(ROOT, 'tools/eslint-config/src/layers.mjs')).href
  )) as {
    LAYERS: readonly { pure?: boolean; packages: readonly string[] }[];
  };
  const pureNames = new Set(
    layers.LAYERS.filter((layer) => layer.pure).flatMap((layer) => layer.packages),
  );
  return workspaceFolders()
    .map((folder) => ({ folder, manifest: readManifest(folder) }))
    .filter(({ manifest }) => manifest.private !== true)
    .map(({ folder, manifest }) => {
      const short = manifest.name.replace(/^@[^/]+\//, '');
      const entries = Object.entries(manifest.exports ?? {})
        .filter(([, target]) => typeof target !== 'string')
        .map(([entry]) => entry);
      const pure = pureNames.has(short);
      const browserEntries = manifest.aepkit?.browser ?? (pure ? entries : []);
      return { name: manifest.name, short, folder, manifest, entries, browserEntries, pure };
    })
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

/** Returns the name for an import of `./client` from `@aepkit/x`. */
export const specifier = (name: string, entry: string): string => name + entry.slice(1);
