import { addSubcommands } from '@aepkit/commands';
import { Command } from '@commander-js/extra-typings';

import type { MonitorContext } from '../context.js';
import { listBrowsersCommand, printBrowsers, revokeBrowserCommand } from './browsers.js';
import { pairCommand } from './pair.js';
import { listSendersCommand, moveCommand } from './senders.js';
import {
  createTokenCommand,
  listTokensCommand,
  printTokens,
  revokeTokenCommand,
} from './tokens.js';

export function accessCommand(context: MonitorContext) {
  return new Command('access')
    .description('Control which browsers, programs and machines can use your server.')
    .addCommand(listAccessCommand(context))
    .addCommand(pairCommand(context))
    .addCommand(createTokenCommand(context))
    .addCommand(moveCommand(context))
    .addCommand(revokeCommand(context));
}

function listAccessCommand(context: MonitorContext) {
  const command = new Command('list')
    .description('List the tokens and browsers that have access, or who has sent sessions.')
    .option('--json', 'Print each token and browser key as a JSON object')
    .addHelpText('after', '\nExample: aep access list tokens')
    .action(async (flags) => {
      if (flags.json !== true) context.say('Tokens:');
      await printTokens(context, flags);
      // A collector has no page, and so no browsers.
      if (context.usesOwnServer() && !(await context.local.hasHistory())) return;
      if (flags.json !== true) context.say('Browsers:');
      await printBrowsers(context, flags);
    });
  addSubcommands(command, [
    listTokensCommand(context),
    listBrowsersCommand(context),
    listSendersCommand(context),
  ]);
  return command;
}

function revokeCommand(context: MonitorContext) {
  return new Command('revoke')
    .description('Revoke a token, or sign out a browser.')
    .addCommand(revokeTokenCommand(context))
    .addCommand(revokeBrowserCommand(context));
}
