import { sendToSession, sessionCommand } from '../control/send-command.js';

/** `aep pause`. */
export const pauseCommand = sessionCommand('pause')
  .description('Ask an agent to pause.')
  .addHelpText('after', '\nExample: aep pause s1')
  .action((session, flags) => sendToSession('control.pause', { session, data: {} }, { flags }));
