import { elementsOf } from '@aepkit/utils';
import { Command } from '@commander-js/extra-typings';

import { addSubcommands, clientCommand, URL_FLAG } from '../command.js';
import type { Context } from '../context.js';
import { findEndpoint } from '../endpoint.js';
import { callRoute } from '../request.js';
import { escapeText, paint } from '../terminal.js';
import { formatTime } from '../time.js';

/** An entry of `GET /consumers`. */
interface Listed {
  readonly name: string;
  readonly token: string;
  readonly filter: string;
  readonly prefixes?: readonly string[];
  readonly lagSeconds: number;
  readonly hasGap: boolean;
  readonly lastSeen: string;
}

const HEADINGS = ['NAME', 'LAG', 'LAST SEEN', 'TOKEN', 'READS'];
const UNITS = Object.entries({ d: 86_400, h: 3600, min: 60 });

export function consumersCommand(context: Context) {
  const command = clientCommand('consumers')
    .description("List a collector's named consumers, and how far behind each one is.")
    .addHelpText(
      'after',
      '\nThe lag is how long ago the first Event that a consumer has yet to handle arrived.\nTo create a consumer, run: aep tail --name NAME',
    )
    .action(async (flags) => {
      const endpoint = await findEndpoint(context, flags);
      const body = await callRoute(context, endpoint, { method: 'GET', path: 'consumers' });
      const consumers = elementsOf(body.consumers) as unknown as readonly Listed[];
      if (flags.json === true) await context.print(consumers.map((each) => JSON.stringify(each)));
      else if (consumers.length > 0) await context.print(formatTable(consumers));
      else context.say('there are no named consumers. To create one, run: aep tail --name NAME');
    });
  addSubcommands(command, [deleteCommand(context)]);
  return command;
}

function deleteCommand(context: Context) {
  return new Command('delete')
    .description("Forget a consumer's place and filter. Its next use starts over.")
    .argument('<name>', "The consumer's name")
    .option(...URL_FLAG)
    .action(async (name, flags) => {
      const path = `consumers?${new URLSearchParams({ name }).toString()}`;
      await callRoute(context, await findEndpoint(context, flags), { method: 'DELETE', path });
      context.say(`deleted the consumer ${name}`);
    });
}

function formatTable(consumers: readonly Listed[]): string[] {
  const rows = [HEADINGS, ...consumers.map(toCells)];
  const widths = HEADINGS.map((_, column) =>
    Math.max(...rows.map((cells) => cells[column]?.length ?? 0)),
  );
  const [headings = '', ...lines] = rows.map((cells) =>
    cells
      .map((cell, column) => cell.padEnd(widths[column] ?? 0))
      .join('  ')
      .trimEnd(),
  );
  return [paint.dim(headings), ...lines];
}

function toCells({
  name,
  token,
  filter,
  prefixes,
  lagSeconds,
  hasGap,
  lastSeen,
}: Listed): string[] {
  const lag = formatLag(lagSeconds) + (hasGap ? ', missed Events' : '');
  const under = prefixes === undefined ? '' : ` under ${prefixes.join(', ')}`;
  const reads = (filter === '{}' ? 'all Events' : filter) + under;
  return [name, lag, formatTime(Date.parse(lastSeen), Date.now()), token, reads].map(escapeText);
}

function formatLag(seconds: number): string {
  const [unit, size] = UNITS.find(([, size]) => seconds >= 2 * size) ?? ['s', 1];
  return `${Math.floor(seconds / size)} ${unit}`;
}
