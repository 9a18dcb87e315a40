import { existsSync } from 'node:fs';
import { resolve } from 'node:path';

import { shortenPaths } from '@aepkit/activity';
import type { Hit, Session } from '@aepkit/api';
import {
  CliError,
  clip,
  column,
  escapeText,
  EXIT,
  filterCommand,
  type FlagsOf,
  formatTime,
  paint,
  positive,
  shortId,
  SINCE_FLAG,
  toFilter,
  UNTIL_FLAG,
} from '@aepkit/commands';
import { folderNames } from '@aepkit/config/folders';
import { InvalidArgumentError, Option } from '@commander-js/extra-typings';

import { HistoryClient } from '../client/history-client.js';
import type { MonitorContext } from '../context.js';

/** `aep search`. */
export function searchCommand(context: MonitorContext) {
  const command = filterCommand('search')
    .description(
      'Find words in prompts, commands, output, answers, thinking, errors and questions. The latest results come first.',
    )
    .argument(
      '[words...]',
      'Words, or parts of words. Put quotes around words that follow each other, and -- before a word that begins with -',
    )
    .option('--changed <path>', 'Only calls that changed this file, or a file in this folder')
    .option('--folder <path>', 'Only sessions in this folder and below it')
    .option('--tool <name>', 'Only calls of this tool, such as Bash')
    .option(
      '--outcome <outcomes>',
      'Only calls and turns with these outcomes, such as failed,denied',
      checkOutcomes,
    )
    .addOption(
      new Option('--place <place>', 'Only words in this part').choices([
        'prompt',
        'command',
        'path',
        'output',
        'answer',
        'thinking',
        'error',
        'question',
      ]),
    )
    .option(...SINCE_FLAG)
    .option(...UNTIL_FLAG)
    .option('--limit <n>', 'Maximum number of results', positive, 20)
    .option('--json', 'Print each result as a JSON object')
    .addHelpText(
      'after',
      '\nExamples: aep search migration --since 7d\n          aep search "no such file" --tool Bash --outcome failed\n          aep search --changed src/cart.ts',
    );
  command.action((words, flags) => search(context, words, flags));
  return command;
}

/** Maximum number of results that one request returns. */
const MAX_PAGE = 200;
/** Outcomes of calls and of turns. */
const OUTCOMES = [
  'running',
  'completed',
  'failed',
  'denied',
  'working',
  'finished',
  'limited',
  'crashed',
  'cancelled',
  'unfinished',
];

function checkOutcomes(text: string): string {
  if (!text.split(',').every((word) => OUTCOMES.includes(word))) {
    throw new InvalidArgumentError(`Use one or more of ${OUTCOMES.join(',')}.`);
  }
  return text;
}

/**
 * Prints where words occur in prompts, commands, output, answers, errors and questions, the newest
 * first.
 */
async function search(
  context: MonitorContext,
  words: readonly string[],
  flags: FlagsOf<typeof searchCommand>,
): Promise<void> {
  const { tool, outcome, place, since, until } = flags;
  const changed = flags.changed === undefined ? undefined : toChangedPath(flags.changed);
  if (words.length === 0 && changed === undefined) {
    throw new CliError('name the words to find, or a file with --changed', EXIT.usage);
  }
  const history = new HistoryClient(context, flags);
  const session = flags.session && (await findWholeIds(history, flags.session));
  const query = {
    text: words.length === 0 ? undefined : words.map(quotePhrase).join(' '),
    changed,
    filter: toFilter(session === undefined ? flags : { ...flags, session }),
    folder: flags.folder === undefined ? undefined : folderNames(flags.folder),
    tool,
    outcome: outcome?.split(','),
    place,
    since,
    until,
  };

  let left = flags.limit;
  let before: number | undefined;
  do {
    const page = { ...query, before, limit: Math.min(MAX_PAGE, left) };
    const { hits, sessions, next } = await history.call('GET /api/find', page);
    for (const hit of hits) {
      const session = sessions.find(({ sessionId }) => sessionId === hit.sessionId);
      await context.print(
        flags.json === true ? JSON.stringify({ ...hit, session }) : hitLine(hit, session),
      );
    }
    left -= hits.length;
    before = next;
  } while (before !== undefined && left > 0);

  if (left === flags.limit && flags.json !== true) {
    context.say(`aep: found nothing. ${await adviseOnNoResults(history)}`);
  }
}

/** A path that leads to a file from here means that file. Any other can be in any project. */
function toChangedPath(path: string): string {
  if (path === '') throw new CliError('--changed must not be empty', EXIT.usage);
  return existsSync(path) || /^\.\.?[\\/]/.test(path) ? resolve(path) : path;
}

/** Throws for an unknown id, which would otherwise look like a search without results. */
async function findWholeIds(history: HistoryClient, ids: readonly string[]): Promise<string[]> {
  const found = await Promise.all(ids.map((id) => history.find(id)));
  return found.map(([first]) => first.session);
}

/** The shell has removed the quotes around words that belong together. */
function quotePhrase(word: string): string {
  return /\s/.test(word) && !word.includes('"') ? `"${word}"` : word;
}

/**
 * Returns what to do after a search without results. It looks at the latest sessions to learn
 * whether prompts are stored. That also works for a collector on another machine, and without a
 * running collector.
 */
async function adviseOnNoResults(history: HistoryClient): Promise<string> {
  const sessions = await history.sessions({ limit: MAX_PAGE });
  const turns = sessions.flatMap(({ turn }) => turn ?? []);
  if (turns.length === 0) return 'To add your past sessions, run: aep history import --from all';
  if (turns.some(({ prompt }) => prompt !== null)) return 'Try fewer words, or fewer filters.';
  return 'Your latest sessions have no prompts and no output. To store those of new sessions, run: aep setup';
}

/** Returns a result as a line: time, session, place, and the text around the words. */
function hitLine(hit: Hit, session: Session | undefined): string {
  const { time, call, place } = hit;
  const where = [call?.tool, place].filter(Boolean).join(' ');
  const cells = [
    formatTime(time),
    column(escapeText(session?.name ?? ''), 18),
    paint.dim(column(shortId(session?.session ?? ''), 13)),
    clip(escapeText(where), 24),
  ];
  const text = hit.text ?? shortenPaths(call?.text ?? '', session?.folder ?? null);
  return `${cells.join('  ')}: ${highlightMatches({ ...hit, text })}`;
}

function highlightMatches({ text = '', matches = [] }: Hit): string {
  let result = '';
  let done = 0;
  for (const [start, end] of matches) {
    result += escapeText(text.slice(done, start));
    result += paint.bold(escapeText(text.slice(start, end)));
    done = end;
  }
  return result + escapeText(text.slice(done));
}
