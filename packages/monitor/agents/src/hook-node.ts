import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { installPaths } from '@aepkit/installation';

/**
 * Returns the Node that runs the hook command of a hook folder: the link in that folder, or on
 * Windows the installed Node. If that is missing, it is `node` on the search path.
 */
export function findHookNode(folder: string): string {
  const node = process.platform === 'win32' ? installPaths().node : join(folder, 'node');
  return existsSync(node) ? node : 'node';
}
