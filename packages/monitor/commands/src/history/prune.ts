import { clientCommand, findEndpoint } from '@aepkit/commands';

import { connect } from '../client/api.js';
import type { MonitorContext } from '../context.js';
import { DELETE_OPTIONS, printDeleted } from './deletion.js';

export function pruneCommand(context: MonitorContext) {
  return clientCommand('prune')
    .description(
      'Delete old sessions now, according to the keep-days and keep-mb settings. The collector also does this every hour.',
    )
    .option('--trust-clock', 'Confirm that the system date is right after a jump')
    .action(async (flags) => {
      const api = connect(context, await findEndpoint(context, flags), DELETE_OPTIONS);
      const deleted = await api.call('POST /api/prune', { trustClock: flags.trustClock });
      await printDeleted(context, deleted, flags);
    });
}
