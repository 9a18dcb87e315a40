import { AGENTS } from '@aepkit/agents';
import { CliError, EXIT } from '@aepkit/commands';
import { defined } from '@aepkit/utils';

import type { MonitorContext } from '../context.js';
import { controlCommand, type IsAwaited, sendToSession } from './send-command.js';

/** `aep stop`. */
export function stopCommand(context: MonitorContext) {
  return controlCommand('stop')
    .description("Stop the current turn. A program that isn't a coding agent may end its session.")
    .argument('[session]', 'Id of the session, or its first characters')
    .option('--run <run>', 'Stop only the turn with this id')
    .option('--reason <text>', 'Reason that the agent gets')
    .addHelpText('after', '\nExample: aep stop 3f2a --wait 30')
    .action((session, { run, reason, ...flags }) => {
      if (session === undefined) {
        throw new CliError(
          'name the session whose turn you want to stop. To stop the collector, run `aep collector stop`',
          EXIT.usage,
        );
      }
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
