import { elementsOf, own, ownString } from '@aepkit/utils';
import { Command } from '@commander-js/extra-typings';

import { addSubcommands, clientCommand, CliError, pastTime, URL_FLAG } from '../command.js';
import { confirm } from '../confirm.js';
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
  readonly isHeld: boolean;
  readonly waiting: number;
  readonly lastSeen: string;
}

const HEADINGS = ['NAME', 'LAG', 'STATE', 'LAST SEEN', 'TOKEN', 'READS'];
const UNITS = Object.entries({ d: 86_400, h: 3600, min: 60 });
/** Finding a skipped Event can take as long as a replay. */
const RESET_TIMEOUT_MS = 600_000;

export function consumersCommand(context: Context) {
  const command = clientCommand('consumers')
    .description("List a collector's named consumers, and how far behind each one is.")
    .addHelpText(
      'after',
      '\nThe lag is how long ago the first Event that a consumer has yet to handle arrived.\nOne process holds a name, and any others wait to take over.\nTo create a consumer, run: aep tail --name NAME',
    )
    .action(async (flags) => {
      const endpoint = await findEndpoint(context, flags);
      const body = await callRoute(context, endpoint, { method: 'GET', path: 'consumers' });
      const consumers = elementsOf(body.consumers) as unknown as readonly Listed[];
      if (flags.json === true) await context.print(consumers.map((each) => JSON.stringify(each)));
      else if (consumers.length > 0) await context.print(formatTable(consumers));
      else context.say('there are no named consumers. To create one, run: aep tail --name NAME');
    });
  addSubcommands(command, [resetCommand(context), deleteCommand(context)]);
  return command;
}

function resetCommand(context: Context) {
  return new Command('reset')
    .description('Move a consumer to a time. A running one continues from there.')
    .argument('<name>', "The consumer's name")
    .requiredOption(
      '--since <time>',
      'Start with the Events that arrived then: a time as for aep tail, start, or now',
      parseStart,
    )
    .option('--yes', "Don't ask before skipping Events")
    .option(...URL_FLAG)
    .addHelpText('after', '\nExample: aep consumers reset failures --since yesterday')
    .action(async (name, flags) => {
      const { since } = flags;
      const endpoint = await findEndpoint(context, flags);
      const request = { method: 'PATCH', path: toPath(name), timeoutMs: RESET_TIMEOUT_MS };
      const reset = (skip: boolean) =>
        callRoute(context, endpoint, { ...request, body: { since, skip } });
      await reset(flags.yes === true).catch(async (error: unknown) => {
        const refusal = own(error, 'cause');
        if (own(refusal, 'error') !== 'skips-events') throw error;
        context.say(ownString(refusal, 'detail') ?? 'that skips Events');
        if (!(await confirm(context, 'Skip them?'))) throw new CliError(`${name} wasn't moved`);
        await reset(true);
      });
      context.say(`moved the consumer ${name} to ${describeStart(since)}`);
    });
}

function parseStart(text: string): number | 'now' {
  if (text === 'now') return text;
  return text === 'start' ? 0 : pastTime(text);
}

function describeStart(since: number | 'now'): string {
  if (since === 0) return 'the first stored Event';
  return since === 'now' || since > Date.now() ? 'the next Event' : formatTime(since, Date.now());
}

function toPath(name: string): string {
  return `consumers?${new URLSearchParams({ name }).toString()}`;
}

function deleteCommand(context: Context) {
  return new Command('delete')
    .description("Forget a consumer's place and filter. Its next use starts over.")
    .argument('<name>', "The consumer's name")
    .option(...URL_FLAG)
    .action(async (name, flags) => {
      const path = toPath(name);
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

function toCells(consumer: Listed): string[] {
  const { name, token, filter, prefixes, lagSeconds, hasGap, isHeld, waiting } = consumer;
  const lag = formatLag(lagSeconds) + (hasGap ? ', missed Events' : '');
  const under = prefixes === undefined ? '' : ` under ${prefixes.join(', ')}`;
  const reads = (filter === '{}' ? 'all Events' : filter) + under;
  const state = (isHeld ? 'held' : 'free') + (waiting > 0 ? `, ${waiting} waiting` : '');
  const lastSeen = formatTime(Date.parse(consumer.lastSeen), Date.now());
  return [name, lag, state, lastSeen, token, reads].map(escapeText);
}

function formatLag(seconds: number): string {
  const [unit, size] = UNITS.find(([, size]) => seconds >= 2 * size) ?? ['s', 1];
  return `${Math.floor(seconds / size)} ${unit}`;
}
