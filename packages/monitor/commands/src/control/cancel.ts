import { AGENTS } from '@aepkit/agents';
import { defined } from '@aepkit/utils';

import type { MonitorContext } from '../context.js';
import { type IsAwaited, sendToSession, sessionCommand } from './send-command.js';

/** `aep cancel`. */
export function cancelCommand(context: MonitorContext) {
  return sessionCommand('cancel')
    .description('Stop the turn of a coding agent. Another program may end its whole session.')
    .option('--run <run>', 'Stop only the turn with this id')
    .option('--reason <text>', 'Reason that the agent gets')
    .addHelpText('after', '\nExample: aep cancel 3f2a --wait 30')
    .action((session, { run, reason, ...flags }) => {
      const data = defined({ scope: run === undefined ? 'session' : 'run', reason });
      // No hook can end the session of a coding agent.
      const isAwaited: IsAwaited = ({ type, agent }, isResult) =>
        type === 'session.ended' ||
        (isResult && type === 'run.cancelled' && (run !== undefined || AGENTS.has(agent)));
      return sendToSession(context, 'control.cancel', defined({ session, run, data }), {
        flags,
        isAwaited,
      });
    });
}
