import type { MonitorContext } from '../context.js';
import { sendToSession, sessionCommand } from './send-command.js';

/** `aep resume`. */
export function resumeCommand(context: MonitorContext) {
  return sessionCommand('resume')
    .description('Ask a paused agent to continue.')
    .addHelpText('after', '\nExample: aep resume s1')
    .action((session, flags) =>
      sendToSession(context, 'control.resume', { session, data: {} }, { flags }),
    );
}
