import { CliError, URL_FLAG } from '@aepkit/commands';
import { Command } from '@commander-js/extra-typings';

import { HistoryClient } from '../client/history-client.js';
import type { MonitorContext } from '../context.js';
import { askForSession } from '../sessions/named-session.js';
import { SESSION_HELP } from '../sessions/pick-session.js';

export function endCommand(context: MonitorContext) {
  return new Command('end')
    .description('End a session: stop its turn and quit its agent. You can resume it later.')
    .argument('[session]', SESSION_HELP)
    .option(...URL_FLAG)
    .addHelpText('after', '\nExample: aep end 1281')
    .action(async (name, flags) => {
      const problem = 'name the session that you want to end';
      const id = name ?? (await askForSession(context, flags, problem, { current: true }));
      const history = new HistoryClient(context, flags);
      const [{ sessionId, state }] = await history.find(id);
      if (history.isOffline) {
        throw new CliError('ending a session needs the monitor. Start it with: aep monitor start');
      }
      // Even an ended session may still have a terminal to close.
      await history.call('POST /api/sessions/{sessionId}/end', { sessionId });
      const result = state === 'ended' ? 'This session had already ended.' : 'Ended.';
      context.say(`${result} To reopen it, run: aep resume ${sessionId}`);
    });
}
