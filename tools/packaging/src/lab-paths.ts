// The lab is a temporary folder with the tarballs of all packages, and a project for each.
import { realpathSync } from 'node:fs';
import { join } from 'node:path';

import type { Published } from './workspace.js';

/** Returns the folder in which only this package and its dependencies are installed. */
export function projectFolder(lab: string, { short }: Published): string {
  return join(lab, 'projects', short);
}

/** Returns the folder of the package in its project. */
export function installedFolder(lab: string, each: Published): string {
  return realpathSync(join(projectFolder(lab, each), 'node_modules', each.name));
}

/** Returns the path of the packed package. */
export function tarballPath(lab: string, { short, manifest }: Published): string {
  return join(lab, 'tarballs', `aepkit-${short}-${manifest.version}.tgz`);
}
