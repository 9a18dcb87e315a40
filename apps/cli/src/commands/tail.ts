import { type PositionStore, SseConsumer, type SseItem } from '@aepkit/binding-sse/client';
import { type Capture, CAPTURES } from '@aepkit/envelope';

import { CliError, EXIT, type FlagsOf, interruptible, withExitCode } from '../command.js';
import { type Endpoint, fetchJson, findEndpoint, notReached, ofTls, sayWaiting } from '../endpoint.js';
import { eventLine, sayNothingShown } from '../event-line.js';
import { filterCommand, filterOf, positive, whole } from '../flags.js';
import { withWholeIds } from '../history.js';
import { defaultPositionFile, PositionFile } from '../logs/positions.js';
import { escapeText, painter, print, say } from '../terminal.js';

/** `aep tail`. */
export const tailCommand = filterCommand('tail')
  .description('Show every Event as it happens. The next run continues where this one stopped.')
  .argument('[log]', 'Log file, folder of log files, or - for standard input (default: the collector)')
  .option('--capture <level>', 'Show at most this much of each Event: none, metadata, redacted or full')
  .option('--live', 'Show new Events only')
  .option('--from-start', 'Start with the first stored Event, even if an earlier run has shown it')
  .option('-n, --lines <n>', 'Start with the last N Events of a log', whole)
  .option('--no-follow', 'Stop after the stored Events')
  .option('--no-resume', 'Show all stored Events, and do not remember where this run stopped')
  .option('--state <file>', 'File that remembers where a run stopped (default: one for each collector or log, and filter)')
  .option('--count <n>', 'Stop after N Events', positive)
  .option('--json', 'Print each Event as it was received, one per line')
  .addHelpText('after', "\nExamples: aep tail --type 'tool.*' --severity warning\n          aep tail -n 20 logs/claude/s1.jsonl");
tailCommand.action(withExitCode(tail));

/** Flags of `aep tail`. */
export type TailOptions = Partial<FlagsOf<typeof tailCommand>>;

/**
 * Shows the stored Events that no earlier run has shown, then new ones. Positions are stored per collector and filter, so that the next run
 * continues exactly after the last Event.
 */
export async function tail(path: string | undefined, given: TailOptions): Promise<number> {
  const modes = [given.live, given.fromStart, given.lines !== undefined].filter((mode) => mode === true);
  if (modes.length > 1) throw new CliError('use only one of --live, --from-start and --lines', EXIT.usage);
  const isUrl = path !== undefined && /^https?:\/\//i.test(path);
  if (path !== undefined && given.url !== undefined) throw new CliError('use --url or a log, not both', EXIT.usage);
  if (path !== undefined && !isUrl) {
    const { tailLogs } = await import('./tail-logs.js');
    return await tailLogs(path, given, { filter: filterOf(given), capture: captureOf(given.capture), json: given.json === true, count: given.count ?? Infinity });
  }
  if (given.lines !== undefined) throw new CliError('--lines needs a log. For a collector, use --from-start or --live', EXIT.usage);
  return await tailCollector(isUrl ? { ...given, url: path } : given);
}

async function tailCollector(options: TailOptions): Promise<number> {
  const endpoint = await findEndpoint(options);
  const filter = filterOf(await withWholeIds(options));
  const capture = captureOf(options.capture);
  const keep = options.resume !== false && options.live !== true;
  const store = keep ? new PositionFile(options.state ?? defaultPositionFile(endpoint.url, filter)) : undefined;
  const known = options.fromStart === true ? 0 : ((await store?.load())?.length ?? 0);
  if (known > 0) say('continuing after the last run (--from-start shows everything)');
  const consumerOf = (signal: AbortSignal): SseConsumer =>
    new SseConsumer({
      url: new URL('stream', endpoint.url),
      ...(endpoint.token === undefined ? {} : { token: endpoint.token }),
      ...(filter === undefined ? {} : { filter }),
      ...(capture === undefined ? {} : { capture }),
      ...(options.live === true ? {} : { from: 'all' as const }),
      live: options.follow !== false,
      // A reconnect must not bring the Events that --live skips.
      resume: options.live === true ? 'positions' : 'all',
      ...(store === undefined ? {} : { positions: options.fromStart === true ? withoutPast(store) : store }),
      signal,
    });
  const answered = sayWaiting(endpoint.url);
  try {
    return await interruptible((signal) => {
      const nothing = (): void => {
        if (!signal.aborted) sayNothingShown({ filtered: filter !== undefined, resumed: known > 0 || options.live === true });
      };
      return show(consumerOf(signal), options, endpoint, { answered, nothing });
    });
  } finally {
    answered();
  }
}

/** Returns a store that saves positions, but starts without any. */
function withoutPast(store: PositionFile): PositionStore {
  return { load: () => Promise.resolve([]), save: (changed) => store.save(changed) };
}

interface Reports {
  /** Called when the collector has answered. */
  readonly answered: () => void;
  /** Called if there is nothing to show. */
  readonly nothing: () => void;
}

async function show(consumer: SseConsumer, { json, count = Infinity, follow = true }: TailOptions, endpoint: Endpoint, reports: Reports): Promise<number> {
  const paint = painter(process.stdout);
  let shown = 0;
  for await (const item of consumer) {
    reports.answered();
    if (item.type !== 'event') {
      if (item.type === 'closed' && item.detail === 'unavailable') await throwIfDamaged(endpoint);
      if (notice(item, endpoint)) return EXIT.failure;
      // With --no-follow, a reconnect would hide that Events are missing.
      if (!follow && item.type === 'closed' && item.retryInMs !== undefined) {
        throw new CliError(item.reason === 'no-answer' ? notReached(endpoint.url, item.detail) : 'the connection broke before all stored Events arrived');
      }
      continue;
    }
    await print(json === true ? item.event.json : eventLine(item.event.event, paint));
    shown += 1;
    if (shown >= count) break;
  }
  if (shown === 0 && !follow) reports.nothing();
  return EXIT.ok;
}

/** Another attempt does not help if the history is damaged. The health check says what does. */
async function throwIfDamaged(endpoint: Endpoint): Promise<void> {
  await fetchJson(endpoint, 'healthz').catch((error: unknown) => {
    if (error instanceof CliError && error.message.includes('aep rescue')) throw error;
  });
}

/** Reports an item that is not an Event on standard error. Returns whether the command has to end with an error. */
function notice(item: Exclude<SseItem, { type: 'event' }>, { url }: Endpoint): boolean {
  switch (item.type) {
    case 'open':
      return false;
    case 'exhausted':
      say(escapeText(`session ${item.session}: Events before ${item.epoch}:${item.seq} are no longer stored`));
      return false;
    case 'gap':
      say(escapeText(`Events may be missing${item.session === undefined ? '' : ` in session ${item.session}`} (${item.reason})`));
      return false;
    case 'invalid':
      say(escapeText(`skipped an invalid Event: ${item.code}: ${item.detail}`));
      return false;
    case 'closed':
      if (item.retryInMs !== undefined) {
        const what = item.reason === 'no-answer' ? `no answer from ${url}` : `stream closed (${item.reason})`;
        say(escapeText(`${what}${item.detail === undefined ? '' : `: ${ofTls(item.detail) ?? item.detail}`}, next attempt in ${Math.ceil(item.retryInMs / 1000)} s`));
      }
      return false;
    case 'refused':
      say(escapeText(`aep: rejected with status ${item.status}: ${item.code}: ${item.detail}`));
      return true;
  }
}

function captureOf(text: string | undefined): Capture | undefined {
  if (text === undefined) return undefined;
  const level = CAPTURES.find((candidate) => candidate === text);
  if (level === undefined) throw new CliError(`--capture must be one of ${CAPTURES.join(', ')}`, EXIT.usage);
  return level;
}
