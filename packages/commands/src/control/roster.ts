import type { RosterEntry } from '@aepkit/client';
import { elementsOf, own } from '@aepkit/utils';

import { clientCommand, TOKEN_FLAG } from '../command.js';
import { openLink } from '../control/control-link.js';
import { findEndpoint } from '../endpoint.js';
import { escapeText, exactJson, paint, print, say } from '../terminal.js';

/** `aep roster`. */
export const rosterCommand = clientCommand('roster')
  .description('List the connected sessions, and the commands that each accepts.')
  .option(...TOKEN_FLAG)
  .addHelpText('after', '\nExample: aep roster')
  .action(async (flags) => {
    // `openLink` always subscribes. The roster needs no Events, so the filter names a rare type.
    await using link = await openLink(await findEndpoint(flags), {
      filter: { type: 'control.accepted' },
    });
    const entries = await link.client.roster();

    if (entries.length === 0) {
      say('no agent with a session is connected');
    } else if (flags.json === true) {
      await print(entries.map(exactJson));
    } else {
      if (process.stdout.isTTY) await print(paint.dim('session  agent  instance  accepts'));
      await print(entries.map(entryLine));
    }
  });

function entryLine({ session, agent, instance, control }: RosterEntry): string {
  const accepts = elementsOf(own(control, 'accepts'))
    .filter((type) => typeof type === 'string')
    .map((type) => type.replace(/^control\./, ''));
  const cells = [session, agent ?? '-', instance ?? '-', accepts.join(', ') || 'nothing'];
  return escapeText(cells.join('  '));
}
