import type { Call, TextPlace, Turn } from '@aepkit/activity';
import { Command, Option } from '@commander-js/extra-typings';

import { CliError, type FlagsOf } from '../command.js';
import { fetchJson, findEndpoint } from '../endpoint.js';
import { positive, timeOfFlag, TIMES, URL_FLAG } from '../flags.js';
import { clip, column, escapeText, type Paint, painter, print } from '../terminal.js';
import { findSession, type Session } from './sessions.js';

/** `aep search`. */
export const searchCommand = new Command('search')
  .description('Find words in prompts, commands, output, answers, errors and questions. The latest results come first.')
  .argument('<words...>', 'Words, or parts of words. Put quotes around words that follow each other')
  .option('--agent <name>', 'Only this agent, such as claude-code')
  .option('--tool <name>', 'Only calls of this tool, such as Bash')
  .option('--outcome <outcomes>', 'Only calls and turns with these outcomes, such as failed,denied')
  .addOption(new Option('--place <place>', 'Only words in this part').choices(['prompt', 'command', 'output', 'answer', 'error', 'question']))
  .option('--session <id>', 'Only this session: its id, or its first characters')
  .option('--since <time>', `Only this time and later: ${TIMES}`)
  .option('--until <time>', 'Only before this time')
  .option('--limit <n>', 'Maximum number of results', positive, 20)
  .option(...URL_FLAG)
  .option('--json', 'Print each result as a JSON object')
  .addHelpText('after', '\nExamples: aep search migration --since 7d\n          aep search "no such file" --tool Bash --outcome failed');
searchCommand.action(search);

type SearchOptions = FlagsOf<typeof searchCommand>;

/** An Event that was found. */
export interface Hit {
  readonly time: number;
  readonly session?: number;
  readonly turn?: Turn;
  readonly call?: Call;
  readonly place: TextPlace;
  readonly text: string;
  readonly matches: readonly (readonly [start: number, end: number])[];
}

interface Page {
  readonly hits: readonly Hit[];
  readonly sessions: readonly Session[];
  readonly next?: number;
}

const MAX_PAGE = 200;

/** Prints where words occur in prompts, commands, output, answers, errors and questions, the newest first. */
async function search(words: readonly string[], options: SearchOptions): Promise<void> {
  const endpoint = await findEndpoint(options);
  // The shell has removed the quotes around words that belong together.
  const query = new URLSearchParams({ text: words.map((word) => (/\s/.test(word) && !word.includes('"') ? `"${word}"` : word)).join(' ') });
  if (options.session !== undefined) query.set('session', String((await findSession(endpoint, options.session)).session.key));
  for (const name of ['agent', 'tool', 'outcome', 'place'] as const) if (options[name] !== undefined) query.set(name, options[name]);
  for (const name of ['since', 'until'] as const) if (options[name] !== undefined) query.set(name, String(timeOfFlag(name, options[name])));
  const paint = painter(process.stdout);
  let left = options.limit;
  let before: number | undefined;
  do {
    query.set('limit', String(Math.min(MAX_PAGE, left)));
    const page = (await fetchJson(endpoint, `api/find?${query.toString()}`, { missing: 'has no search' })) as Partial<Page> | undefined;
    if (!Array.isArray(page?.hits)) throw new CliError(`${endpoint.url} is not a collector`);
    const { hits, sessions, next } = page as Page;
    for (const hit of hits) {
      const session = sessions.find(({ key }) => key === hit.session);
      await print(options.json === true ? JSON.stringify({ ...hit, session }) : hitLine(hit, session, paint));
    }
    left -= hits.length;
    before = next;
    query.set('before', String(next));
  } while (before !== undefined && left > 0);
  if (left === options.limit && options.json !== true) process.stderr.write('aep: found nothing\n');
}

/** Returns a result as a line: time, session, place, and the text around the words. */
function hitLine({ time, call, place, text, matches }: Hit, session: Session | undefined, paint: Paint): string {
  let end = 0;
  const parts = matches.map(([start, next]) => {
    const part = `${escapeText(text.slice(end, start))}${paint.bold(escapeText(text.slice(start, next)))}`;
    end = next;
    return part;
  });
  const where = call === undefined ? place : `${call.tool} ${place}`;
  const cells = [new Date(time).toLocaleString('sv-SE'), column(escapeText(session?.name ?? ''), 18), paint.dim(escapeText(session?.session ?? '').slice(0, 8).padEnd(8)), clip(escapeText(where), 24)];
  return `${cells.join('  ')}: ${parts.join('')}${escapeText(text.slice(end))}`;
}
