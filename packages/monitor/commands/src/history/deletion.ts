// Parts that `aep delete` and `aep prune` share.
import { formatCount } from '@aepkit/activity';
import type { Deleted } from '@aepkit/api';

import type { ConnectOptions } from './api.js';
import { print } from './terminal.js';

/** Options for requests that delete. The time has a wide margin: a GB takes about a second. */
export const DELETING: ConnectOptions = {
  timeoutMs: 30 * 60_000,
  missing: 'cannot delete sessions',
};

/** Prints the numbers of deleted sessions and Events. */
export async function printDeleted(
  deleted: Deleted,
  { json }: { readonly json?: boolean },
): Promise<void> {
  await print(
    json === true
      ? JSON.stringify(deleted)
      : `Deleted ${formatCount(deleted.sessions, 'session')} with ${formatCount(deleted.events, 'Event')}.`,
  );
}
