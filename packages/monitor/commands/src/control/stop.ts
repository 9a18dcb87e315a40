import { CliError, EXIT } from '@aepkit/commands';
import { defined } from '@aepkit/utils';

import { HistoryClient } from '../client/history-client.js';
import type { MonitorContext } from '../context.js';
import { findCurrentTurn } from './current-turn.js';
import { controlCommand, type IsAwaited, sendToSession } from './send-command.js';

/** `aep stop`. */
export function stopCommand(context: MonitorContext) {
  return controlCommand('stop')
    .description("Stop the current turn. A program that isn't a coding agent may end its session.")
    .argument('[session]', 'Id of the session, or its first characters')
    .option('--run <run>', 'Id of the turn to stop (default: the current one)')
    .option('--reason <text>', 'Reason that the agent gets')
    .addHelpText('after', '\nExample: aep stop 3f2a --wait 30')
    .action(async (id, { run: named, reason, ...flags }) => {
      if (id === undefined) {
        throw new CliError(
          'name the session whose turn you want to stop. To stop the collector, run `aep collector stop`',
          EXIT.usage,
        );
      }
      const { session, run } =
        named === undefined
          ? await findCurrentTurn(context, id, flags)
          : { session: await new HistoryClient(context, flags).wholeId(id), run: named };
      const data = defined({ scope: run === undefined ? 'session' : 'run', reason });
      const isAwaited: IsAwaited = ({ type }, isResult) =>
        type === 'session.ended' || (isResult && type === 'run.cancelled' && run !== undefined);
      await sendToSession(context, 'control.cancel', defined({ session, run, data }), {
        flags,
        isAwaited,
        repeatFlags: run && `--run ${run}`,
      });
    });
}
