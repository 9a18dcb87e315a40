import type { MonitorContext } from '../context.js';
import { findCurrentTurn } from './current-turn.js';
import { type IsAwaited, sendToSession, sessionCommand } from './send-command.js';

/** `pausing` only says that the agent has been asked. */
const isAwaited: IsAwaited = ({ data }, isResult) => isResult && data?.phase !== 'pausing';

/** `aep pause`. */
export function pauseCommand(context: MonitorContext) {
  return sessionCommand('pause')
    .description('Pause an agent before its next tool call.')
    .addHelpText('after', '\nExample: aep pause s1')
    .action(async (id, flags) => {
      const target = await findCurrentTurn(context, id, flags);
      await sendToSession(context, 'control.pause', { ...target, data: {} }, { flags, isAwaited });
    });
}
