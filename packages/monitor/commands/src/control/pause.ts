import type { MonitorContext } from '../context.js';
import { askForSession, IN_A_TURN } from '../sessions/named-session.js';
import { findCurrentTurn } from './current-turn.js';
import { type IsAwaited, sendToSession, sessionCommand } from './send-command.js';

/** Keeps waiting after `pausing`, which only means that the pause was requested. */
const isAwaited: IsAwaited = ({ data }, isResult) => isResult && data?.phase !== 'pausing';

export function pauseCommand(context: MonitorContext) {
  return sessionCommand('pause')
    .description('Pause an agent before its next tool call.')
    .addHelpText('after', '\nExample: aep pause 1281')
    .action(async (name, flags) => {
      const problem = 'name the session that you want to pause';
      const id = name ?? (await askForSession(context, flags, problem, IN_A_TURN));
      const target = await findCurrentTurn(context, id, flags);
      await sendToSession(context, 'control.pause', { ...target, data: {} }, { flags, isAwaited });
    });
}
