import { defined } from '@aepkit/utils';

import { HistoryClient } from '../client/history-client.js';
import type { MonitorContext } from '../context.js';
import { askForSession, IN_A_TURN } from '../sessions/named-session.js';
import { findCurrentTurn } from './current-turn.js';
import { type IsAwaited, sendToSession, sessionCommand } from './send-command.js';

export function stopCommand(context: MonitorContext) {
  return sessionCommand('stop')
    .description("Stop the current turn. A program that isn't a coding agent may end its session.")
    .option('--run <run>', 'Id of the turn to stop (default: the current one)')
    .option('--reason <text>', 'A reason to give the agent')
    .addHelpText('after', '\nExample: aep stop 1281 --wait 30')
    .action(async (name, { run: requestedRun, reason, ...flags }) => {
      const problem =
        'name the session whose turn you want to stop. To stop the monitor, run `aep monitor stop`';
      const id = name ?? (await askForSession(context, flags, problem, IN_A_TURN));
      const { session, run } =
        requestedRun === undefined
          ? await findCurrentTurn(context, id, flags)
          : { session: await new HistoryClient(context, flags).expandId(id), run: requestedRun };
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
