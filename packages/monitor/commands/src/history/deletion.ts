// Shared by `aep history delete` and `aep history prune`.
import type { Deleted } from '@aepkit/model/api';
import { formatCount } from '@aepkit/utils';

import type { ConnectOptions } from '../client/api.js';
import type { MonitorContext } from '../context.js';

/** The timeout is generous: deleting takes about a second per gigabyte. */
export const DELETE_OPTIONS: ConnectOptions = {
  timeoutMs: 30 * 60_000,
  missing: 'cannot delete sessions',
};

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
