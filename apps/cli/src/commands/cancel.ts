import { defined } from '@aepkit/utils';

import { type IsAwaited, sendToSession, sessionCommand } from '../control/send-command.js';

/** `aep cancel`. */
export const cancelCommand = sessionCommand('cancel')
  .description('Ask an agent to stop its session, or one turn.')
  .option('--run <run>', 'Stop only the turn with this id')
  .option('--reason <text>', 'Reason that the agent gets')
  .addHelpText('after', '\nExample: aep cancel s1 --run r1')
  .action((session, { run, reason, ...flags }) => {
    const data = defined({ scope: run === undefined ? 'session' : 'run', reason });
    const isAwaited: IsAwaited = ({ type }, isResult) =>
      type === 'session.ended' || (isResult && type === 'run.cancelled' && run !== undefined);
    return sendToSession('control.cancel', defined({ session, run, data }), { flags, isAwaited });
  });
