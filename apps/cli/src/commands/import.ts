import { formatCount } from '@aepkit/activity';
import { TRANSCRIPT_FORMATS } from '@aepkit/agents/transcripts';
import { HttpEmitError, HttpEmitter } from '@aepkit/binding-http/client';
import type { WireEvent } from '@aepkit/envelope';
import { Command, Option } from '@commander-js/extra-typings';

import { CliError, EXIT, type FlagsOf, interruptible, withExitCode } from '../command.js';
import { causeOf, type Endpoint, findEndpoint, notReached } from '../endpoint.js';
import { positive, URL_FLAG } from '../flags.js';
import { findLogs } from '../logs/import-files.js';
import { type LinePlace, readLogs } from '../logs/import-lines.js';
import { escapeText, print, Progress, say } from '../terminal.js';
import { importPast } from './import-past.js';

/** `aep import`. */
export const importCommand = new Command('import')
  .description('Import past sessions of an agent, or log files. If you repeat an import, it adds only what is new.')
  .argument('[path...]', 'Log files (JSONL), folders of them, or - for standard input')
  .addOption(new Option('--from <agent>', 'Import the past sessions that this agent has stored on this machine').choices([...TRANSCRIPT_FORMATS.keys(), 'all']))
  .option('--since <time>', 'With --from: only sessions used since then, such as 30d or 2026-01-31')
  .option('--project <folder>', 'With --from: only sessions in this folder')
  .option('--dry-run', 'With --from: show how much there is, and import nothing')
  .option('--keep-going', 'Skip and report invalid lines (default: stop at the first)')
  .option('--max-line-bytes <n>', 'Maximum length of a line in bytes (default: 67108864)', positive)
  .option(...URL_FLAG)
  .option('--json', 'Print the result as a JSON object')
  .addHelpText('after', '\nExamples: aep import --from claude-code --since 30d\n          aep import backup\n          zcat old.jsonl.gz | aep import -');
importCommand.action(withExitCode(importEvents));

type ImportOptions = FlagsOf<typeof importCommand>;

/** Maximum number of Events in one request. */
const BATCH_EVENTS = 1000;
/** Maximum size of a request in characters. A single Event may be larger. */
const BATCH_CHARS = 4_194_304;
/** Maximum number of skipped files that are named. */
const MAX_NAMED = 20;
/** Default for `--max-line-bytes`. The collector has its own limit. */
const MAX_LINE_BYTES = 67_108_864;

const FROM_OWN_FOLDERS = 'aepkit reads past sessions in the folder of their agent, such as ~/.claude/projects/shop. Copy files of other machines there.';

type Placed = LinePlace & { readonly event: WireEvent };

/** Sends the Events of logs to a collector, unchanged. The collector ignores duplicates, so an import can be repeated. */
async function importEvents(paths: readonly string[], options: ImportOptions): Promise<number> {
  const { from } = options;
  if (from !== undefined && paths.length > 0) throw new CliError(`--from does not take a path. ${FROM_OWN_FOLDERS} Run: aep import --from ${from}`, EXIT.usage);
  if (from === undefined && paths.length === 0) throw new CliError('name an agent with --from, or files to import', EXIT.usage);
  if (from !== undefined) return await importPast({ ...options, from });
  if (paths.filter((path) => path === '-').length > 1) throw new CliError('use - only once: it is standard input', EXIT.usage);
  const endpoint = await findEndpoint(options);
  const progress = new Progress();
  return await interruptible((signal) => new Import(endpoint, options, progress, signal).run(paths)).finally(() => {
    progress.clear();
  });
}

class Import {
  readonly #endpoint: Endpoint;
  readonly #emitter: HttpEmitter;
  readonly #options: ImportOptions;
  readonly #progress: Progress;
  readonly #signal: AbortSignal;
  #accepted = 0;
  #duplicates = 0;
  #bad = 0;

  constructor(endpoint: Endpoint, options: ImportOptions, progress: Progress, signal: AbortSignal) {
    this.#options = options;
    this.#progress = progress;
    this.#signal = signal;
    this.#endpoint = endpoint;
    this.#emitter = new HttpEmitter({
      url: new URL('api/import/events', this.#endpoint.url),
      ...(this.#endpoint.token === undefined ? {} : { token: this.#endpoint.token }),
      maxAttempts: 4,
      maxQueuedBytes: Infinity,
      fetch: async (input, init) => {
        const response = await fetch(input, init);
        const duplicates = response.status === 202 ? response.headers.get('aep-duplicates') : null;
        if (duplicates !== null && /^\d{1,9}$/.test(duplicates)) this.#duplicates += Number(duplicates);
        return response;
      },
    });
  }

  async run(paths: readonly string[]): Promise<number> {
    let leftOut = 0;
    const groups = await findLogs(paths, (path) => {
      leftOut += 1;
      if (leftOut <= MAX_NAMED) say(escapeText(`skipped, because it is not a log: ${path}`));
    });
    if (leftOut > MAX_NAMED) say(`skipped ${formatCount(leftOut - MAX_NAMED, 'more file')}`);
    let sending: Promise<void> = Promise.resolve();
    const send = async (batch: readonly Placed[]): Promise<void> => {
      await sending;
      sending = this.#deliver(batch);
      // The next call awaits it. Until then, Node must not report an unhandled rejection.
      sending.catch(() => undefined);
    };
    let batch: Placed[] = [];
    let chars = 0;
    for (const [index, group] of groups.entries()) {
      for await (const line of readLogs(group, this.#options.maxLineBytes ?? MAX_LINE_BYTES, this.#signal)) {
        if (line.type === 'skipped') {
          // The first line of each version was reported separately.
          this.#bad += line.count;
          continue;
        }
        if (line.type === 'bad') {
          await send(batch);
          batch = [];
          chars = 0;
          await sending;
          this.#report(line, line.reason);
          continue;
        }
        const size = line.event.json.length;
        if (batch.length > 0 && (batch.length >= BATCH_EVENTS || chars + size > BATCH_CHARS)) {
          await send(batch);
          batch = [];
          chars = 0;
          this.#progress.show(() => `${formatCount(this.#accepted, 'Event')}, log ${index + 1} of ${groups.length}`);
        }
        batch.push(line);
        chars += size;
      }
      if (this.#signal.aborted) break;
    }
    if (!this.#signal.aborted) await send(batch);
    await sending;
    if (this.#signal.aborted) throw this.#interrupted();
    return await this.#end();
  }

  async #end(): Promise<number> {
    this.#progress.clear();
    // If an answer was lost, its batch was sent twice, and counts as duplicates.
    const fresh = Math.max(0, this.#accepted - this.#duplicates);
    if (this.#options.json === true) {
      await print(JSON.stringify({ accepted: this.#accepted, new: fresh, duplicates: this.#accepted - fresh, bad: this.#bad }));
    } else {
      const bad = this.#bad === 0 ? '' : `, ${formatCount(this.#bad, 'invalid line')} skipped`;
      say(`${formatCount(this.#accepted, 'Event')} accepted: ${fresh.toLocaleString('en-US')} new, ${(this.#accepted - fresh).toLocaleString('en-US')} already stored${bad}`);
    }
    return this.#bad === 0 ? EXIT.ok : EXIT.failure;
  }

  /** Sends a batch. If the collector rejects an Event, its line is reported like an invalid one. */
  async #deliver(batch: readonly Placed[]): Promise<void> {
    let rest = batch;
    while (rest.length > 0) {
      try {
        const { accepted } = await this.#emitter.send(rest.map(({ event }) => event), { signal: this.#signal });
        this.#accepted += accepted;
        return;
      } catch (error) {
        if (!(error instanceof HttpEmitError)) throw error;
        this.#accepted += error.accepted;
        const refused = error.index === undefined ? undefined : rest[error.index];
        if (refused === undefined || error.index === undefined || !blamesOne(error)) throw this.#failure(error);
        const before = rest.slice(error.accepted, error.index);
        const after = rest.slice(error.index + 1);
        if (this.#options.keepGoing !== true && before.length > 0) {
          // The import stops at this line, so send the lines before it.
          await this.#deliver(before);
        }
        this.#report(refused, error.message);
        rest = [...before, ...after];
      }
    }
  }

  /** Reports an invalid line. Throws CliError unless `--keep-going` is set. */
  #report({ file, line }: LinePlace, reason: string): void {
    this.#progress.clear();
    const text = `${file}:${line}: ${reason}`;
    if (this.#options.keepGoing !== true && this.#accepted === 0 && reason.startsWith('missing-attribute at $.aep:')) {
      throw new CliError(`${file}:${line}: this is not an Event. Did an agent write this file? ${FROM_OWN_FOLDERS} Run: aep import --from all`);
    }
    if (this.#options.keepGoing !== true) throw new CliError(`${text}. ${formatCount(this.#accepted, 'Event')} accepted before it. --keep-going skips such lines`);
    this.#bad += 1;
    say(escapeText(text));
  }

  #interrupted(): CliError {
    return new CliError(`interrupted. ${formatCount(this.#accepted, 'Event')} accepted. Run the command again to continue`, EXIT.interrupted);
  }

  #failure(error: HttpEmitError): CliError {
    if (error.code === 'aborted') return this.#interrupted();
    const before = `${formatCount(this.#accepted, 'Event')} accepted before the error. Run the command again to continue`;
    if (error.code === 'network' && error.status === undefined) return new CliError(`${notReached(this.#endpoint.url, causeOf(error.cause))}. ${before}`);
    if (error.status === 404 || error.status === 405) return new CliError(`${this.#endpoint.url} does not accept imports: it is not a collector, or an older version`);
    return new CliError(`${error.message} (${error.code}). ${before}`);
  }
}

/** Returns whether the error concerns a single Event, so that the rest of the batch can be sent. */
function blamesOne({ code, reason }: HttpEmitError): boolean {
  return code === 'invalid-event' || code === 'too-large' || (code === 'forbidden' && reason === 'command-refused');
}
