// Where aepkit installs itself, and which other locations can be relied on.
import { existsSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { realPath } from '@aepkit/utils/files';

import { isInFolder } from '../folders/index.js';

/** The installed copy's paths. They're the same for all versions, and may not exist yet. */
export interface InstallPaths {
  readonly folder: string;
  /** A copy of Node, or a link to the system's. */
  readonly node: string;
  /** The JavaScript entry point of `aep`. */
  readonly main: string;
  /** The shell or batch script that runs `main`. */
  readonly script: string;
}

/**
 * Where a program runs from: the `cache` of npx or a similar tool, a `clone` of the repository, an
 * installed `package`, or the installed `copy`.
 */
export type Origin = 'cache' | 'clone' | 'package' | 'copy';

const CACHE = /[\\/](?:_npx|dlx(?:-\d+)?|bunx-[^\\/]+)[\\/]/;
const IN_NODE_MODULES = /[\\/]node_modules[\\/]/;
/** Where `npm install -g` puts aepkit. On Windows that is in the home folder. */
const GLOBAL_PACKAGE = /\/lib\/node_modules\/(?:@aepkit|aepkit\/apps)\/cli\//;
const GIT_PACKAGE = /[\\/]node_modules[\\/]aepkit[\\/]apps[\\/]cli[\\/]/;

/**
 * The copy lives outside the data folder, which may be hidden from agents that run `aep status`. It
 * ignores XDG variables, because a project can set its agent's environment.
 */
export function installPaths(): InstallPaths {
  const folder = join(homedir(), '.local', 'lib', 'aepkit');
  const isWindows = process.platform === 'win32';
  return {
    folder,
    node: join(folder, isWindows ? 'node.exe' : 'node'),
    main: join(folder, 'aep.mjs'),
    script: join(folder, isWindows ? 'aep.cmd' : 'aep'),
  };
}

/** Returns the origin of `bin/aep.js`. */
export function findOrigin(main: string): Origin {
  if (isBelow(main, installPaths().folder)) return 'copy';
  if (CACHE.test(main)) return 'cache';
  const isInWorkspace = existsSync(join(main, '../../../../pnpm-workspace.yaml'));
  return isInWorkspace && !IN_NODE_MODULES.test(main) ? 'clone' : 'package';
}

/** Returns the package of `bin/aep.js`. From a git URL, npm installs the repository's root. */
export function findPackageName(main: string): 'aepkit' | '@aepkit/cli' {
  return GIT_PACKAGE.test(main) ? 'aepkit' : '@aepkit/cli';
}

/**
 * Returns whether a path is in the home or temporary folder, as version managers, caches and most
 * clones are.
 */
export function isUserPath(path: string): boolean {
  return isBelow(path, homedir()) || isBelow(path, tmpdir());
}

/**
 * Returns whether `bin/aep.js` is installed globally in a system folder. Being outside the home
 * folder isn't enough, since a project can be too, and agents can edit its packages.
 */
export function isSystemPackage(main: string): boolean {
  return GLOBAL_PACKAGE.test(main) && !isUserPath(main);
}

export function isInNodeModules(path: string): boolean {
  return IN_NODE_MODULES.test(path);
}

/** Returns a path and the folders above it, innermost first, without the root. */
export function listAncestors(start: string): string[] {
  const paths: string[] = [];
  for (let path = start; path !== dirname(path); path = dirname(path)) paths.push(path);
  return paths;
}

function isBelow(path: string, folder: string): boolean {
  return isInFolder(path, folder) || isInFolder(path, realPath(folder));
}
