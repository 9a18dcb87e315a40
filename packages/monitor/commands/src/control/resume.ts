import { sendToSession, sessionCommand } from '../control/send-command.js';

/** `aep resume`. */
export const resumeCommand = sessionCommand('resume')
  .description('Ask a paused agent to continue.')
  .addHelpText('after', '\nExample: aep resume s1')
  .action((session, flags) => sendToSession('control.resume', { session, data: {} }, { flags }));
