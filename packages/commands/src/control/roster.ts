import type { RosterEntry } from '@aepkit/client';
import { elementsOf, own, stringifyExactJson } from '@aepkit/utils';

import { clientCommand, TOKEN_FLAG } from '../command.js';
import type { Context } from '../context.js';
import { findEndpoint } from '../endpoint.js';
import { escapeText, paint } from '../terminal.js';
import { openLink } from './control-link.js';

export function rosterCommand(context: Context) {
  return clientCommand('roster')
    .description('List the connected sessions, and the commands that each accepts.')
    .option(...TOKEN_FLAG)
    .addHelpText('after', '\nExample: aep roster')
    .action(async (flags) => {
      // `openLink` always subscribes. The roster needs no Events, so the filter names a rare type.
      await using link = await openLink(context, await findEndpoint(context, flags), {
        filter: { type: 'control.accepted' },
      });
      const entries = await link.client.roster();

      if (entries.length === 0) {
        context.say('no agent with a session is connected');
      } else if (flags.json === true) {
        await context.print(entries.map(stringifyExactJson));
      } else {
        if (context.stdout.isTTY) {
          await context.print(paint.dim('session  agent  instance  accepts'));
        }
        await context.print(entries.map(formatEntry));
      }
    });
}

function formatEntry({ session, agent, instance, control }: RosterEntry): string {
  const accepts = elementsOf(own(control, 'accepts'))
    .filter((type) => typeof type === 'string')
    .map((type) => type.replace(/^control\./, ''));
  const cells = [session, agent ?? '-', instance ?? '-', accepts.join(', ') || 'nothing'];
  return escapeText(cells.join('  '));
}
