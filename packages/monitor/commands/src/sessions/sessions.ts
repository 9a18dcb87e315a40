import { clientCommand, exactJson, positive } from '@aepkit/commands';
import { folderNames } from '@aepkit/config/folders';

import { HistoryClient } from '../client/history-client.js';
import type { MonitorContext } from '../context.js';
import { sessionLines } from './session-text.js';

/** `aep sessions`. */
export function sessionsCommand(context: MonitorContext) {
  return clientCommand('sessions')
    .description('List sessions, the latest first.')
    .option('--folder <path>', 'Only sessions in this folder and below it')
    .option('--person <name>', 'Only sessions of this person or token')
    .option('--limit <n>', 'Maximum number of sessions', positive, 20)
    .addHelpText('after', '\nExample: aep sessions --folder . --limit 5')
    .action(async (flags) => {
      const history = new HistoryClient(context, flags);
      const found = await history.sessions({
        folder: flags.folder === undefined ? undefined : folderNames(flags.folder),
        person: flags.person,
        limit: flags.limit,
      });
      if (found.length === 0 && flags.json !== true) {
        context.say('found no sessions. To add past ones, run: aep history import --from all');
      }
      await context.print(
        flags.json === true ? found.map(exactJson) : sessionLines(context, found, history.now),
      );
    });
}
