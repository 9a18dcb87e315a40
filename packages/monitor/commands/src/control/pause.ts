import { type IsAwaited, sendToSession, sessionCommand } from '../control/send-command.js';

/** `pausing` only says that the agent has been asked. */
const isAwaited: IsAwaited = ({ data }, isResult) => isResult && data?.phase !== 'pausing';

/** `aep pause`. */
export const pauseCommand = sessionCommand('pause')
  .description('Let an agent wait before its next call.')
  .addHelpText('after', '\nExample: aep pause s1')
  .action((session, flags) =>
    sendToSession('control.pause', { session, data: {} }, { flags, isAwaited }),
  );
