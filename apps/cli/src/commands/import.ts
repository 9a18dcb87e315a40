import { resolve } from 'node:path';
import { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';

import { formatCount } from '@aepkit/activity';
import { TRANSCRIPT_FORMATS } from '@aepkit/agents/transcripts';
import type { ImportProgress, Transcripts } from '@aepkit/api';
import { HttpEmitError, HttpEmitter } from '@aepkit/binding-http/client';
import {
  findLogs,
  type Line,
  type LogFiles,
  mergeByTime,
  readLines,
} from '@aepkit/binding-jsonl/logs';
import type { FetchLike } from '@aepkit/utils/http';
import { Option } from '@commander-js/extra-typings';

import { connect } from '../api.js';
import { inBatches } from '../batches.js';
import {
  clientCommand,
  CliError,
  EXIT,
  type FlagsOf,
  interruptSignal,
  pastTime,
  positive,
} from '../command.js';
import { findEndpoint, routeOf, sendErrorText } from '../endpoint.js';
import { issueText } from '../event-text.js';
import { MAX_LINE_BYTES } from '../log-input.js';
import { escapeText, print, say, showProgress } from '../terminal.js';

/** `aep import`. */
export const importCommand = clientCommand('import')
  .description(
    'Import past sessions of an agent, or log files. If you repeat an import, it adds only what is new.',
  )
  .argument('[path...]', 'Log files (JSONL), folders of them, or - for standard input')
  .addOption(
    new Option(
      '--from <agent>',
      'Import the past sessions that this agent has stored on this machine',
    ).choices([...TRANSCRIPT_FORMATS.keys(), 'all']),
  )
  .option(
    '--since <time>',
    'With --from: only sessions used since then, such as 30d or 2026-01-31',
    pastTime,
  )
  .option('--project <folder>', 'With --from: only sessions in this folder')
  .option('--dry-run', 'With --from: show how much there is, and import nothing')
  .option('--keep-going', 'Skip and report invalid lines (default: stop at the first)')
  .option('--max-line-bytes <n>', 'Maximum length of a line in bytes', positive, MAX_LINE_BYTES)
  .addHelpText(
    'after',
    '\nExamples: aep import --from claude-code --since 30d\n          aep import backup\n          zcat old.jsonl.gz | aep import -',
  );
importCommand.action(importEvents);

type ImportFlags = FlagsOf<typeof importCommand>;
type EventLine = Extract<Line, { type: 'event' }>;

/** Size of a request in characters. */
const BATCH_CHARS = 4_194_304;
/** A shorter line counts as this many characters, so that a request has at most 1,000 Events. */
const MIN_LINE_CHARS = Math.ceil(BATCH_CHARS / 1000);
/** Maximum number of skipped files that are named. */
const MAX_NAMED = 20;

const FROM_OWN_FOLDERS =
  'aepkit reads past sessions in the folder of their agent, such as ~/.claude/projects/shop. Copy files of other machines there.';

async function importEvents(paths: readonly string[], flags: ImportFlags): Promise<void> {
  const { from } = flags;
  if (from !== undefined && paths.length > 0) {
    throw new CliError(
      `--from does not take a path. ${FROM_OWN_FOLDERS} Run: aep import --from ${from}`,
      EXIT.usage,
    );
  }
  if (from !== undefined) {
    if ((await importPast(flags)) === 'stopped') process.exitCode = EXIT.interrupted;
    return;
  }
  if (paths.length === 0) {
    throw new CliError('name an agent with --from, or files to import', EXIT.usage);
  }
  if ((flags.dryRun ?? flags.since ?? flags.project) !== undefined) {
    throw new CliError(
      '--dry-run, --since and --project need --from. To check a log, run: aep validate',
      EXIT.usage,
    );
  }
  if (paths.filter((path) => path === '-').length > 1) {
    throw new CliError('use - only once: it is standard input', EXIT.usage);
  }
  const leftOut: string[] = [];
  const groups = await findLogs(paths, (path) => leftOut.push(path));
  for (const path of leftOut.slice(0, MAX_NAMED)) say(`skipped, because it is not a log: ${path}`);
  if (leftOut.length > MAX_NAMED) {
    say(`skipped ${formatCount(leftOut.length - MAX_NAMED, 'more file')}`);
  }
  // After an error, an open pipe would keep this process running.
  const { accepted, duplicates, bad } = await sendLogs(groups, flags, interruptSignal()).finally(
    () => process.stdin.destroy(),
  );
  if (flags.json === true) {
    await print(JSON.stringify({ accepted, new: accepted - duplicates, duplicates, bad }));
  } else {
    const skipped = bad === 0 ? '' : `, ${formatCount(bad, 'invalid line')} skipped`;
    say(
      `${formatCount(accepted, 'Event')} accepted: ${(accepted - duplicates).toLocaleString('en')} new, ${duplicates.toLocaleString('en')} already stored${skipped}`,
    );
  }
  if (bad > 0) process.exitCode = EXIT.failure;
}

/**
 * Sends the Events of logs to a collector unchanged, and counts them. The collector ignores
 * duplicates, so an import can be repeated.
 */
async function sendLogs(
  groups: readonly LogFiles[][],
  { url, keepGoing, maxLineBytes }: ImportFlags,
  signal: AbortSignal,
) {
  const endpoint = await findEndpoint({ url });
  const counts = { logs: 0, accepted: 0, duplicates: 0, bad: 0 };
  const soFar = (): string => `${formatCount(counts.accepted, 'Event')} accepted`;
  // The number of duplicates is in a header that only our collector sends, and the emitter does not
  // return it.
  const countingFetch: FetchLike = async (input, init) => {
    const response = await fetch(input, init);
    const duplicates = response.headers.get('aep-duplicates') ?? '';
    if (response.status === 202 && /^\d{1,9}$/.test(duplicates)) {
      counts.duplicates += Number(duplicates);
    }
    return response;
  };
  // Only one batch is in flight, so the queue needs no limit.
  const emitter = new HttpEmitter({
    ...routeOf(endpoint, 'api/import/events'),
    maxAttempts: 4,
    maxQueuedBytes: Infinity,
    fetch: countingFetch,
  });

  async function* readAll(): AsyncGenerator<Line> {
    for (const group of groups) {
      if (signal.aborted) return;
      counts.logs += 1;
      yield* mergeByTime(group.map((files) => readLines(files, { maxLineBytes, signal })));
    }
  }

  function reportInvalid({ file, line }: Line, reason: string): void {
    counts.bad += 1;
    if (keepGoing === true) say(`${file}:${line}: ${reason}`);
    else if (counts.accepted === 0 && reason.startsWith('missing-attribute at $.aep:')) {
      throw new CliError(
        `${file}:${line}: this is not an Event. Did an agent write this file? ${FROM_OWN_FOLDERS} Run: aep import --from all`,
      );
    } else {
      throw new CliError(
        `${file}:${line}: ${reason}. ${soFar()} before it. --keep-going skips such lines`,
      );
    }
  }

  /** If the collector rejects an Event, its line is reported like an invalid one. */
  async function sendEvents(events: readonly EventLine[]): Promise<void> {
    try {
      await emitter.send(
        events.map(({ event }) => event),
        { signal },
      );
      counts.accepted += events.length;
    } catch (error) {
      if (!(error instanceof HttpEmitError)) throw error;
      const { accepted, status, index = -1 } = error;
      counts.accepted += accepted;
      if (signal.aborted) return;
      if (status === 404 || status === 405) {
        throw new CliError(
          `${endpoint.url} does not accept imports: it is not a collector, or an older version. Check --url`,
        );
      }
      const rejected = events[index];
      if (rejected === undefined || !isAboutOneEvent(error)) {
        throw new CliError(
          `${sendErrorText(endpoint, error)}. ${soFar()} before the error. Run the command again to continue`,
        );
      }
      // The collector rejects a request as a whole, so the valid Events before the rejected one are
      // sent again.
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
    showProgress(`${soFar()}, log ${counts.logs} of ${groups.length}`);
  }

  // The stream reads the next batch while one is in flight.
  for await (const batch of Readable.from(inBatches(readAll(), BATCH_CHARS, sizeOf), {
    highWaterMark: 1,
  })) {
    await sendBatch(batch as Line[]);
  }
  showProgress('');
  if (signal.aborted) {
    throw new CliError(
      `interrupted. ${soFar()}. Run the command again to continue`,
      EXIT.interrupted,
    );
  }
  return counts;
}

/** An invalid line ends its batch, so that it is reported without a wait for more input. */
function sizeOf(line: Line): number {
  return line.type === 'bad'
    ? BATCH_CHARS
    : Math.max(MIN_LINE_CHARS, line.type === 'event' ? line.event.json.length : 0);
}

/** Returns whether the error concerns a single Event, so that the rest of the batch can be sent. */
function isAboutOneEvent({ code, reason }: HttpEmitError): boolean {
  return (
    code === 'invalid-event' ||
    code === 'too-large' ||
    (code === 'forbidden' && reason === 'command-refused')
  );
}

/** Time between two requests for the progress, in milliseconds. */
const POLL_MS = 100;

/** Content that an import stores, by the setting `capture`. */
const STORED = {
  none: 'times only',
  metadata: 'names, numbers and tokens, but no text',
  default: 'names, numbers, tokens and folders, but no prompts and no output',
  redacted: 'prompts, commands and output, with secrets removed',
  full: 'prompts, commands and output as they are, with secrets',
} as const;

/**
 * Imports the past sessions of agents from the files in which they keep them. Returns `stopped`
 * after Ctrl-C.
 */
export async function importPast({
  url,
  since,
  dryRun,
  json,
  ...flags
}: Partial<ImportFlags>): Promise<'done' | 'stopped'> {
  const endpoint = await findEndpoint({ url });
  const from = flags.from === undefined || flags.from === 'all' ? undefined : [flags.from];
  const project = flags.project === undefined ? undefined : resolve(flags.project);
  const api = connect(endpoint, { missing: 'cannot import past sessions' });
  const found = await api.call('GET /api/transcripts', { from, since, project });
  if (!Array.isArray(found.agents satisfies object)) {
    throw new CliError(`${endpoint.url} is not a collector. Check --url`);
  }
  if (dryRun === true && json === true) await print(JSON.stringify(found));
  else foundLines(found).forEach(say);
  if (dryRun === true) return 'done';

  const signal = interruptSignal();
  const started = await api.call('POST /api/import', { body: { from, since, project } });
  let progress = started.import;
  while (progress.state === 'running') {
    showProgress(progressLine(progress));
    await sleep(POLL_MS);
    const latest = await api.call(signal.aborted ? 'DELETE /api/import' : 'GET /api/import');
    if (latest.import === null) {
      throw new CliError('the collector was restarted. To continue, run the command again');
    }
    progress = latest.import;
  }
  showProgress('');
  await print(json === true ? JSON.stringify(progress) : resultLines(progress));
  if (progress.state === 'failed') {
    throw new CliError(
      `the import failed: ${progress.error ?? 'unknown error'}. To continue, run the command again`,
    );
  }
  return progress.state;
}

function foundLines({ agents, capture }: Transcripts): string[] {
  const lines = agents.flatMap(({ agent, files, bytes, since, newFiles, recentFiles }) => {
    if (files === 0 || since === null) return [];
    const done = recentFiles > 0 ? 'no changes' : 'all imported';
    const day = new Date(since).toLocaleDateString('en-GB', { dateStyle: 'long' });
    return `${agent}: ${formatCount(files, 'file')} since ${day}, ${formatBytes(bytes)}; ${newFiles === 0 ? done : `${newFiles.toLocaleString('en')} new or changed`}`;
  });
  if (lines.length === 0) {
    return [`found no past sessions of ${agents.map(({ agent }) => agent).join(', ')}`];
  }
  const recent = agents.reduce((sum, { recentFiles }) => sum + recentFiles, 0);
  if (recent > 0) {
    lines.push(
      `Agents may still write ${formatCount(recent, 'file')}, so the end of the last turn can be missing. To add it, import again in 5 minutes.`,
    );
  }
  if (agents.every(({ newFiles }) => newFiles === 0)) return lines;
  return [
    ...lines,
    `Stores ${STORED[capture]}. A later import cannot add text to these sessions. The setting "capture" decides this: aep config check`,
  ];
}

function progressLine({ bytes, bytesDone, sessions, turns }: ImportProgress): string {
  const percent = bytes === 0 ? 0 : Math.floor((100 * bytesDone) / bytes);
  return `${'█'.repeat(percent / 5).padEnd(20, '░')} ${percent} %  ${formatCount(sessions, 'session')}, ${formatCount(turns, 'turn')}`;
}

/** Returns the result for people. */
export function resultLines({
  state,
  sessions,
  turns,
  calls,
  inputTokens,
  outputTokens,
  events,
  unreadable,
  unknownLines,
  unknownVersions,
}: ImportProgress): string[] {
  const tokens = (inputTokens + outputTokens).toLocaleString('en');
  const imported = `Imported ${formatCount(sessions, 'session')} with ${formatCount(turns, 'turn')}, ${formatCount(calls, 'call')} and ${tokens} tokens.`;
  const unknown = `${formatCount(unknownLines, 'line')} ${unknownLines === 1 ? 'was' : 'were'} not understood`;
  const lines = [events === 0 ? 'Nothing new.' : imported];
  if (state === 'stopped') lines.push('Stopped before the end. Run it again to continue.');
  if (unreadable > 0) {
    lines.push(
      `${formatCount(unreadable, 'file')} could not be read. The log of the collector says why.`,
    );
  }
  if (unknownLines > 0) {
    lines.push(
      `${unknown}, written by ${escapeText(unknownVersions.join(', '))}. A newer version of aepkit may know them.`,
    );
  }
  return lines;
}

function formatBytes(bytes: number): string {
  return bytes < 1_000_000
    ? `${Math.ceil(bytes / 1000)} KB`
    : `${Math.round(bytes / 1_000_000).toLocaleString('en')} MB`;
}
