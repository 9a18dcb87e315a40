import { URL_FLAG } from '@aepkit/commands';
import { Command } from '@commander-js/extra-typings';

import { HistoryClient } from '../client/history-client.js';
import { type MonitorContext, printAddress } from '../context.js';
import { findSessionOrLatest } from '../sessions/named-session.js';
import { SESSION_HELP } from '../sessions/pick-session.js';
import { createPageAddress } from './pair.js';

export function openCommand(context: MonitorContext) {
  return new Command('open')
    .description('Open aepkit in your browser, and print its address.')
    .argument('[session...]', SESSION_HELP)
    .option(...URL_FLAG)
    .addHelpText('after', '\nTo sign in another browser or your phone, run: aep access pair')
    .action(async (words, flags) => {
      const history = new HistoryClient(context, flags);
      const session = words.length === 0 ? undefined : await findSessionOrLatest(history, words);
      const home = await createPageAddress(context, flags);
      // Insert the session's path before the query and fragment, which carry the sign-in code.
      const address =
        session === undefined ? home : home.replace(/\/?(?=[?#]|$)/, `/s/${session.sessionId}`);
      await printAddress(context, address);
      await context.app.openBrowser(address);
    });
}
