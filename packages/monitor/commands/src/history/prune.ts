import { clientCommand, findEndpoint } from '@aepkit/commands';

import { connect } from '../client/api.js';
import type { MonitorContext } from '../context.js';
import { DELETING, printDeleted } from './deletion.js';

/** `aep history prune`. */
export function pruneCommand(context: MonitorContext) {
  return clientCommand('prune')
    .description(
      'Delete old sessions now, by the settings keep-days and keep-mb. The collector also does this every hour.',
    )
    .action(async (flags) => {
      const api = connect(context, await findEndpoint(context, flags), DELETING);
      await printDeleted(context, await api.call('POST /api/prune'), flags);
    });
}
