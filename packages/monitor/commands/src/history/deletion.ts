// Parts that `aep history delete` and `aep history prune` share.
import type { Deleted } from '@aepkit/api';
import { formatCount } from '@aepkit/utils';

import type { ConnectOptions } from '../client/api.js';
import type { MonitorContext } from '../context.js';

/** Options for requests that delete. The time has a wide margin: a GB takes about a second. */
export const DELETING: ConnectOptions = {
  timeoutMs: 30 * 60_000,
  missing: 'cannot delete sessions',
};

/** Prints the numbers of deleted sessions and Events. */
export async function printDeleted(
  context: MonitorContext,
  deleted: Deleted,
  { json }: { readonly json?: boolean },
): Promise<void> {
  await context.print(
    json === true
      ? JSON.stringify(deleted)
      : `Deleted ${formatCount(deleted.sessions, 'session')} with ${formatCount(deleted.events, 'Event')}.`,
  );
}
