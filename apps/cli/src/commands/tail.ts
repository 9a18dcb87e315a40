import { existsSync } from 'node:fs';
import { realpath } from 'node:fs/promises';
import { resolve } from 'node:path';

import { SseConsumer } from '@aepkit/binding-sse/client';
import { type Capture, CAPTURES, type WireEvent } from '@aepkit/envelope';
import { gate } from '@aepkit/taxonomy';
import { defined } from '@aepkit/utils';
import { Option } from '@commander-js/extra-typings';

import {
  CliError,
  EXIT,
  filterCommand,
  filterOf,
  type FlagsOf,
  interruptSignal,
  positive,
  whole,
} from '../command.js';
import {
  closedError,
  type Endpoint,
  findEndpoint,
  request,
  responseError,
  routeOf,
  tlsHint,
} from '../endpoint.js';
import { eventLine } from '../event-text.js';
import { withWholeIds } from '../history.js';
import { followLogs, type TailOptions } from '../logs/follow-logs.js';
import { defaultPositionFile, sessionPositions } from '../logs/positions.js';
import { print, say } from '../terminal.js';

/** `aep tail`. */
export const tailCommand = filterCommand('tail')
  .description('Show every Event as it happens. The next run continues where this one stopped.')
  .argument(
    '[log]',
    'Log file, folder of log files, or - for standard input (default: the collector)',
  )
  .addOption(
    new Option('--capture <level>', 'Show at most this much of each Event').choices(CAPTURES),
  )
  .option('--live', 'Show new Events only')
  .option('--from-start', 'Start with the first stored Event, even if an earlier run has shown it')
  .option('-n, --lines <n>', 'Start with the last N Events of a log', whole)
  .option('--no-follow', 'Stop after the stored Events')
  .option('--no-resume', 'Show all stored Events, and do not remember where this run stopped')
  .option(
    '--state <file>',
    'File that remembers where a run stopped (default: one for each collector or log, and filter)',
  )
  .option('--count <n>', 'Stop after N Events', positive)
  .option('--json', 'Print each Event as it was received, one per line')
  .addHelpText(
    'after',
    "\nExamples: aep tail --type 'tool.*' --severity warning\n          aep tail -n 20 logs/claude/s1.jsonl",
  );
tailCommand.action(tail);

/** Wait before a message says that the collector has not answered yet, in milliseconds. */
const SILENCE_MS = 1000;

/**
 * Shows the stored Events that no earlier run has shown, then new ones. Positions are stored per
 * source and filter, so that the next run continues exactly after the last Event.
 */
export async function tail(
  logOrUrl: string | undefined,
  flags: FlagsOf<typeof tailCommand>,
): Promise<void> {
  const { live, fromStart, lines, capture } = flags;
  const starts = [live, fromStart, lines].filter((flag) => flag !== undefined);
  if (starts.length > 1) {
    throw new CliError('use only one of --live, --from-start and --lines', EXIT.usage);
  }
  if (logOrUrl !== undefined && flags.url !== undefined) {
    throw new CliError('use --url or a log, not both', EXIT.usage);
  }
  const log = /^https?:\/\//i.test(logOrUrl ?? '') ? undefined : logOrUrl;
  if (lines !== undefined && log === undefined) {
    throw new CliError(
      '--lines needs a log. For a collector, use --from-start or --live',
      EXIT.usage,
    );
  }
  const source = log ?? (await findEndpoint({ url: logOrUrl ?? flags.url }));
  const isLog = typeof source === 'string';
  const filter = filterOf(isLog ? flags : await withWholeIds({ ...flags, url: source.url }));

  const path =
    flags.state ??
    defaultPositionFile(
      isLog ? await realpath(source).catch(() => resolve(source)) : source.url,
      filter,
    );
  const remembers = flags.resume && live !== true && source !== '-';
  const isResumed = remembers && starts.length === 0 && existsSync(path);
  if (isResumed) say('continuing after the last run (--from-start shows everything)');

  const options = {
    ...flags,
    filter,
    positionFile: remembers ? { path, isResumed } : undefined,
    signal: interruptSignal(),
  };
  let shown = 0;
  for await (const wire of isLog
    ? followLogs(source, options)
    : followCollector(source, capture, options)) {
    // `gate` reduces an Event to a capture level.
    const { event, json } = capture === undefined ? wire : gate(wire, capture);
    await print(flags.json === true ? json : eventLine(event));
    shown += 1;
    if (shown === flags.count) break;
  }
  // Tell a person why the command has ended without any output.
  if (shown > 0 || flags.follow || lines === 0 || options.signal.aborted || !process.stderr.isTTY) {
    return;
  }
  if (isResumed || live === true) {
    say(filter === undefined ? 'no new Events' : 'no new Event matches');
  } else say(filter === undefined ? 'there are no Events' : 'no Event matches');
}

async function* followCollector(
  endpoint: Endpoint,
  capture: Capture | undefined,
  { filter, live, follow, positionFile, signal }: TailOptions,
): AsyncGenerator<WireEvent> {
  const positions = positionFile && (await sessionPositions(positionFile));
  // With `resume: 'all'`, a reconnect requests all stored Events, also those that --live skips.
  // `positions` only continues the known sessions.
  const start =
    live === true ? ({ resume: 'positions' } as const) : ({ from: 'all', resume: 'all' } as const);
  const consumer = new SseConsumer({
    ...routeOf(endpoint, 'stream'),
    ...defined({ filter, capture, positions }),
    ...start,
    live: follow,
    signal,
  });
  const silence = setTimeout(() => say(`waiting for ${endpoint.url}`), SILENCE_MS).unref();
  for await (const item of consumer) {
    clearTimeout(silence);
    if (item.type === 'event') yield item.event;
    if (item.type === 'exhausted') {
      say(`session ${item.session}: Events before ${item.epoch}:${item.seq} are no longer stored`);
    }
    if (item.type === 'gap') {
      say(
        `Events may be missing${item.session === undefined ? '' : ` in session ${item.session}`} (${item.reason})`,
      );
    }
    if (item.type === 'invalid') say(`skipped an invalid Event: ${item.code}: ${item.detail}`);
    if (item.type === 'rejected') {
      throw responseError(endpoint.url, item.status ?? 400, {
        error: item.code,
        detail: item.detail,
      });
    }
    if (item.type !== 'closed' || item.retryInMs === undefined) continue;
    if (item.detail === 'unavailable') await throwIfDamaged(endpoint);
    // With --no-follow, a reconnect would hide that Events are missing.
    if (!follow) throw closedError(endpoint, item);
    const problem =
      item.reason === 'no-answer'
        ? `no answer from ${endpoint.url}`
        : `stream closed (${item.reason})`;
    say(
      `${problem}${item.detail === undefined ? '' : `: ${tlsHint(item.detail) ?? item.detail}`}, next attempt in ${Math.ceil(item.retryInMs / 1000)} s`,
    );
  }
}

/**
 * Throws if the history is damaged, because reconnecting does not help then. The error of the
 * health check names `aep rescue` only in that case.
 */
async function throwIfDamaged(endpoint: Endpoint): Promise<void> {
  await request(endpoint, 'healthz').catch((error: unknown) => {
    if (error instanceof CliError && error.message.includes('aep rescue')) throw error;
  });
}
