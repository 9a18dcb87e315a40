import { connect } from '../api.js';
import { clientCommand } from '../command.js';
import { DELETING, printDeleted } from '../deletion.js';
import { findEndpoint } from '../endpoint.js';

/** `aep prune`. */
export const pruneCommand = clientCommand('prune')
  .description(
    'Delete old sessions now, by the settings keep-days and keep-mb. The collector also does this every hour.',
  )
  .action(async (flags) => {
    const api = connect(await findEndpoint(flags), DELETING);
    await printDeleted(await api.call('POST /api/prune'), flags);
  });
