import { Readable } from 'node:stream';

import { formatCount } from '@aepkit/activity';
import { TRANSCRIPT_FORMATS } from '@aepkit/agents/transcripts';
import { HttpEmitError, HttpEmitter } from '@aepkit/binding-http/client';
import type { FetchLike } from '@aepkit/envelope/internal';
import { Command, Option } from '@commander-js/extra-typings';

import { CliError, EXIT, type FlagsOf, interruptSignal, withExitCode } from '../command.js';
import { findEndpoint, routeOf, sendErrorText } from '../endpoint.js';
import { issueText } from '../event-issues.js';
import { pastTime, positive, URL_FLAG } from '../flags.js';
import { findLogs } from '../logs/find-logs.js';
import { inBatches, type Line, MAX_LINE_BYTES, mergeByTime, readLines } from '../logs/read-lines.js';
import { print, say, showProgress } from '../terminal.js';
import { importPast } from './import-past.js';

/** `aep import`. */
export const importCommand = new Command('import')
  .description('Import past sessions of an agent, or log files. If you repeat an import, it adds only what is new.')
  .argument('[path...]', 'Log files (JSONL), folders of them, or - for standard input')
  .addOption(new Option('--from <agent>', 'Import the past sessions that this agent has stored on this machine').choices([...TRANSCRIPT_FORMATS.keys(), 'all']))
  .option('--since <time>', 'With --from: only sessions used since then, such as 30d or 2026-01-31', pastTime)
  .option('--project <folder>', 'With --from: only sessions in this folder')
  .option('--dry-run', 'With --from: show how much there is, and import nothing')
  .option('--keep-going', 'Skip and report invalid lines (default: stop at the first)')
  .option('--max-line-bytes <n>', 'Maximum length of a line in bytes', positive, MAX_LINE_BYTES)
  .option(...URL_FLAG)
  .option('--json', 'Print the result as a JSON object')
  .addHelpText('after', '\nExamples: aep import --from claude-code --since 30d\n          aep import backup\n          zcat old.jsonl.gz | aep import -');
importCommand.action(withExitCode(importEvents));

type ImportOptions = FlagsOf<typeof importCommand>;
type EventLine = Extract<Line, { type: 'event' }>;

/** Size of a request in characters. */
const BATCH_CHARS = 4_194_304;
/** A shorter line counts as this many characters, so that a request has at most 1,000 Events. */
const MIN_LINE_CHARS = 4195;
/** Maximum number of skipped files that are named. */
const MAX_NAMED = 20;

const FROM_OWN_FOLDERS = 'aepkit reads past sessions in the folder of their agent, such as ~/.claude/projects/shop. Copy files of other machines there.';

async function importEvents(paths: readonly string[], options: ImportOptions): Promise<number> {
  const { from } = options;
  if (from !== undefined && paths.length > 0) throw new CliError(`--from does not take a path. ${FROM_OWN_FOLDERS} Run: aep import --from ${from}`, EXIT.usage);
  if (from !== undefined) return await importPast({ ...options, from });
  if (paths.length === 0) throw new CliError('name an agent with --from, or files to import', EXIT.usage);
  if ((options.dryRun ?? options.since ?? options.project) !== undefined) throw new CliError('--dry-run, --since and --project need --from. To check a log, run: aep validate', EXIT.usage);
  if (paths.filter((path) => path === '-').length > 1) throw new CliError('use - only once: it is standard input', EXIT.usage);
  const signal = interruptSignal();
  // After an error, an open pipe would keep this process running.
  const { accepted, duplicates, bad } = await sendLines(linesOf(paths, options, signal), options, signal).finally(() => process.stdin.destroy());
  if (options.json === true) await print(JSON.stringify({ accepted, new: accepted - duplicates, duplicates, bad }));
  else {
    const skipped = bad === 0 ? '' : `, ${formatCount(bad, 'invalid line')} skipped`;
    say(`${formatCount(accepted, 'Event')} accepted: ${(accepted - duplicates).toLocaleString('en')} new, ${duplicates.toLocaleString('en')} already stored${skipped}`);
  }
  return bad === 0 ? EXIT.ok : EXIT.failure;
}

async function* linesOf(paths: readonly string[], { maxLineBytes }: ImportOptions, signal: AbortSignal): AsyncGenerator<Line> {
  const leftOut: string[] = [];
  const groups = await findLogs(paths, (path) => leftOut.push(path));
  for (const path of leftOut.slice(0, MAX_NAMED)) say(`skipped, because it is not a log: ${path}`);
  if (leftOut.length > MAX_NAMED) say(`skipped ${formatCount(leftOut.length - MAX_NAMED, 'more file')}`);
  for (const group of groups) if (!signal.aborted) yield* mergeByTime(group.map((files) => readLines(files, maxLineBytes, signal)));
}

/** Sends the Events of logs to a collector unchanged, and counts them. The collector ignores duplicates, so an import can be repeated. */
async function sendLines(lines: AsyncIterable<Line>, { url, keepGoing }: ImportOptions, signal: AbortSignal) {
  const endpoint = await findEndpoint({ url });
  const counts = { accepted: 0, duplicates: 0, bad: 0 };
  const soFar = (): string => `${formatCount(counts.accepted, 'Event')} accepted`;
  const countingFetch: FetchLike = async (input, init) => {
    const response = await fetch(input, init);
    const duplicates = response.headers.get('aep-duplicates') ?? '';
    if (response.status === 202 && /^\d{1,9}$/.test(duplicates)) counts.duplicates += Number(duplicates);
    return response;
  };
  const emitter = new HttpEmitter({ ...routeOf(endpoint, 'api/import/events'), maxAttempts: 4, maxQueuedBytes: Infinity, fetch: countingFetch });

  function reportInvalid({ file, line }: Line, reason: string): void {
    counts.bad += 1;
    if (keepGoing === true) say(`${file}:${line}: ${reason}`);
    else if (counts.accepted === 0 && reason.startsWith('missing-attribute at $.aep:')) {
      throw new CliError(`${file}:${line}: this is not an Event. Did an agent write this file? ${FROM_OWN_FOLDERS} Run: aep import --from all`);
    } else throw new CliError(`${file}:${line}: ${reason}. ${soFar()} before it. --keep-going skips such lines`);
  }

  /** If the collector rejects an Event, its line is reported like an invalid one. */
  async function sendEvents(events: readonly EventLine[]): Promise<void> {
    try {
      await emitter.send(events.map(({ event }) => event), { signal });
      counts.accepted += events.length;
    } catch (error) {
      if (!(error instanceof HttpEmitError)) throw error;
      const { accepted, status, index = -1 } = error;
      counts.accepted += accepted;
      if (signal.aborted) return;
      if (status === 404 || status === 405) throw new CliError(`${endpoint.url} does not accept imports: it is not a collector, or an older version. Check --url`);
      const rejected = events[index];
      if (rejected === undefined || !blamesOne(error)) throw new CliError(`${sendErrorText(endpoint, error)}. ${soFar()} before the error. Run the command again to continue`);
      await sendEvents(events.slice(accepted, index));
      reportInvalid(rejected, error.message);
      await sendEvents(events.slice(index + 1));
    }
  }

  async function sendBatch(batch: readonly Line[]): Promise<void> {
    const events: EventLine[] = [];
    for (const line of batch) {
      if (line.type === 'event') events.push(line);
      if (line.type === 'skipped') counts.bad += line.count;
      if (line.type !== 'bad') continue;
      await sendEvents(events.splice(0));
      reportInvalid(line, issueText(line));
    }
    await sendEvents(events);
    showProgress(soFar());
  }

  // The stream reads the next batch while one is in flight.
  for await (const batch of Readable.from(inBatches(lines, BATCH_CHARS, sizeOf), { highWaterMark: 1 })) await sendBatch(batch as Line[]);
  showProgress('');
  if (signal.aborted) throw new CliError(`interrupted. ${soFar()}. Run the command again to continue`, EXIT.interrupted);
  return counts;
}

/** An invalid line ends its batch, so that it is reported without a wait for more input. */
function sizeOf(line: Line): number {
  return line.type === 'bad' ? BATCH_CHARS : Math.max(MIN_LINE_CHARS, line.type === 'event' ? line.event.json.length : 0);
}

/** Returns whether the error concerns a single Event, so that the rest of the batch can be sent. */
function blamesOne({ code, reason }: HttpEmitError): boolean {
  return code === 'invalid-event' || code === 'too-large' || (code === 'forbidden' && reason === 'command-refused');
}
