import { prefixRoot } from '@aepkit/envelope/internal';
import { formatCount, own, quoteWord } from '@aepkit/utils';

import { clientCommand, CliError, UsageError } from '../command.js';
import { confirm } from '../confirm.js';
import type { Context } from '../context.js';
import { type Endpoint, findEndpoint } from '../endpoint.js';
import { callRoute } from '../request.js';
import { escapeText } from '../terminal.js';

/** A large customer's erasure can rewrite the whole store. */
const TIMEOUT_MS = 3_600_000;

interface Erased {
  readonly events: number;
  readonly sessions: number;
}

export function eraseCommand(context: Context) {
  return clientCommand('erase')
    .description(
      "Erase the data of a collector's stored Events under a session prefix. Their envelopes stay.",
    )
    .argument('<prefix>', 'cust-7 covers the sessions cust-7 and cust-7/…, but not cust-70')
    .option('--yes', "Don't ask for confirmation")
    .addHelpText(
      'after',
      "\nRun it as the collector's user, with its data folder. No token may erase.\nIt fails if no session is under the prefix, but is safe to repeat.\n\nExample: aep erase cust-7/",
    )
    .action(async (prefix, flags) => {
      // An unset variable in a script gives one of these, and a pattern would erase nothing.
      if (prefixRoot(prefix) === '' || prefix.endsWith('*')) {
        throw new UsageError('give a prefix such as cust-7/, without a *');
      }
      const endpoint = await findEndpoint(context, flags);
      const found = await count(context, endpoint, prefix);
      if (found.events > 0) {
        context.say(`found data in ${describe(found)} under ${quoteWord(prefix)}`);
        const isConfirmed =
          flags.yes ?? (await confirm(context, "Erase it? This can't be undone."));
        if (!isConfirmed) throw new CliError('nothing was erased');
      }
      // Even if it found none: a crash can leave copies that no reader sees.
      const erased = await erase(context, endpoint, { prefix });
      await context.print(flags.json === true ? JSON.stringify(erased) : summarize(erased, prefix));
    });
}

/** A dry run. The server's own refusals can't say where to go instead. */
async function count(context: Context, endpoint: Endpoint, prefix: string): Promise<Erased> {
  if (endpoint.hasLocalKey === true) {
    throw new CliError(
      "if that server is a collector, set AEP_DATA to its data folder. A relay can't erase, but forgets its Events when it restarts",
    );
  }
  try {
    return await erase(context, endpoint, { prefix, dryRun: true });
  } catch (error) {
    const isOffered = own(own(error, 'cause'), 'error') !== 'not-offered';
    if (isOffered || (await context.local?.hasHistory()) !== true) throw error;
    const command = `aep history delete ${quoteWord(`${prefixRoot(prefix)}/`)}`;
    throw new CliError(`the monitor deletes whole sessions instead. Run: ${command}`);
  }
}

async function erase(context: Context, endpoint: Endpoint, body: object): Promise<Erased> {
  const request = { method: 'POST', path: 'erase', body, timeoutMs: TIMEOUT_MS };
  const { events, sessions } = await callRoute(context, endpoint, request);
  return { events: Number(events), sessions: Number(sessions) };
}

function describe({ events, sessions }: Erased): string {
  return `${formatCount(events, 'Event')} in ${formatCount(sessions, 'session')}`;
}

function summarize(erased: Erased, prefix: string): string {
  return erased.events === 0
    ? `No Event under ${escapeText(quoteWord(prefix))} has data to erase.`
    : `Erased the data of ${describe(erased)}.`;
}
