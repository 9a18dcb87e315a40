import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { installPaths } from './installation/index.js';

/**
 * Returns the Node executable for a hook folder: its link or, on Windows, the installed copy. Falls
 * back to `node` on the PATH.
 */
export function findHookNode(folder: string): string {
  const node = process.platform === 'win32' ? installPaths().node : join(folder, 'node');
  return existsSync(node) ? node : 'node';
}
