import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { lastingPaths } from '@aepkit/installation';

/**
 * Returns the Node that runs the hook command of a hook folder: the link in that folder, or on
 * Windows the lasting Node. If that is missing, it is `node` on the search path.
 */
export function findHookNode(folder: string): string {
  const node = process.platform === 'win32' ? lastingPaths().node : join(folder, 'node');
  return existsSync(node) ? node : 'node';
}
