import { ignoreErrors } from '@aepkit/utils';

import { exitReports } from './warnings.js';

let isWatching = false;

/**
 * Reports the Events that are still in memory when the process exits. Transports call it, because
 * the root entry stays clear of Node's globals.
 */
export function watchExit(): void {
  if (isWatching) return;
  isWatching = true;
  // Browsers have no `process`, and an edge runtime's stub may throw.
  ignoreErrors(() =>
    globalThis.process.once('exit', () => exitReports.forEach((report) => report())),
  );
}
