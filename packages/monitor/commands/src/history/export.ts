import { LOG_EXTENSION } from '@aepkit/binding-jsonl/internal';
import { readJsonl } from '@aepkit/binding-jsonl/reader';
import { JsonlWriteError } from '@aepkit/binding-jsonl/writer';
import {
  CliError,
  type Endpoint,
  EXIT,
  filterCommand,
  findEndpoint,
  type FlagsOf,
  type NamedSession,
  selectEvents,
  SINCE_FLAG,
  UNTIL_FLAG,
  UsageError,
} from '@aepkit/commands';
import { createMatcher, inBatches } from '@aepkit/commands/events';
import { type Leftover, writeLogs } from '@aepkit/commands/logs';
import { type Capture, CAPTURES, type WireEvent } from '@aepkit/envelope';
import { hasSessionPrefix, headOf, isExplicitPrefix } from '@aepkit/envelope/internal';
import { gateTrusted } from '@aepkit/taxonomy/internal';
import { defined, formatCount, quoteWord } from '@aepkit/utils';
import { Option } from '@commander-js/extra-typings';

import { connect } from '../client/api.js';
import { describeUnknown, HistoryClient } from '../client/history-client.js';
import type { MonitorContext } from '../context.js';
import type { Formatter } from './export-formats.js';

const EXAMPLES = `
Examples: aep history export backup
          aep history export - --session s1 --since 7d > s1.jsonl
          aep history export backup --data ./history
          aep history export --format otlp-traces --since 7d > traces.jsonl`;

const SESSION_HELP =
  'Only this session, by its number or whole id, or all under a prefix such as cust-7/ (repeatable)';

export function exportCommand(context: MonitorContext) {
  const command = filterCommand('export')
    .description(
      'Write stored Events as JSON lines: a folder with one file per session, or one stream.',
    )
    .argument('[target]', 'Folder, or - for standard output', '-')
    .option(
      '--data <folder>',
      'Read this data folder directly. Safe to use while a monitor is running',
    )
    .option(...SINCE_FLAG)
    .option(...UNTIL_FLAG)
    .addOption(
      new Option(
        '--format <format>',
        'Write CloudEvents, or OTLP requests in JSON, to standard output',
      ).choices(['cloudevents', 'otlp-traces', 'otlp-logs'] as const),
    )
    .addOption(
      new Option(
        '--capture <level>',
        'The highest capture level to export (default: everything stored, or metadata for OTLP)',
      ).choices(CAPTURES),
    )
    .option('--force', 'Replace an earlier export in this folder')
    .addHelpText('after', EXAMPLES);
  for (const option of command.options) {
    if (option.long === '--session') option.description = SESSION_HELP;
  }
  command.action((target, flags) =>
    exportEvents(context, target, flags, context.interruptSignal()),
  );
  return command;
}

type ExportFlags = FlagsOf<typeof exportCommand>;

/** Batches are large because writing one may open every session's file. */
const BATCH_CHARS = 4_194_304;
/** A batch becomes one OTLP request, and receivers often limit those to 4 MiB. */
const FORMAT_BATCH_CHARS = 524_288;

async function exportEvents(
  context: MonitorContext,
  target: string,
  flags: ExportFlags,
  signal: AbortSignal,
): Promise<void> {
  checkFlags(target, flags);
  const { data, since, until, format, force = false } = flags;
  // AEP-0005 §3.3 sets the default for OTLP.
  const ceiling = flags.capture ?? (format?.startsWith('otlp-') === true ? 'metadata' : 'full');
  const { filter, isInSessions, unknown } = await selectSessions(context, flags);
  const selection = { filter, since, until };
  const events =
    data === undefined
      ? monitorEvents(context, await findEndpoint(context, flags), selection, signal)
      : folderEvents(data, selection);

  let count = 0;
  async function* batches(): AsyncGenerator<WireEvent[]> {
    const maxChars = format === undefined ? BATCH_CHARS : FORMAT_BATCH_CHARS;
    for await (const read of inBatches(events, maxChars, ({ json }) => json.length)) {
      signal.throwIfAborted();
      const batch = read.filter(isInSessions);
      if (batch.length === 0) continue;
      for (const name of unknown) {
        if (batch.some((wire) => isNamed(wire, name))) unknown.delete(name);
      }
      count += batch.length;
      if (target !== '-') context.showProgress(formatCount(count, 'Event'));
      yield batch.map((wire) => gateTrusted(wire, ceiling));
    }
    const [name] = unknown;
    if (name !== undefined) throw unknownError(name);
  }

  try {
    if (target === '-') {
      const toLines = await loadFormatter(context, format, ceiling);
      for await (const batch of batches()) await context.print(toLines(batch), signal);
    } else {
      const files = await writeLogs(target, batches(), {
        replace: force,
        onLeftover: (leftover) => reportLeftover(context, leftover),
      });
      context.say(`${formatCount(count, 'Event')} in ${formatCount(files, 'file')}`);
    }
  } catch (error) {
    if (signal.aborted) {
      throw new CliError(
        'interrupted. To get a complete export, run the command again',
        EXIT.interrupted,
      );
    }
    if (!(error instanceof JsonlWriteError)) throw error;
    const isFull = error.code === 'no-space' || error.code === 'short-write';
    const advice = isFull ? '. Free up some space, or choose another folder' : '';
    throw new CliError(`couldn't write the export: ${error.message}${advice}`);
  }
}

/**
 * Looks up each `--session`. A name that's `unknown` to the session list may still
 * have Events, as it does while an upgrade rebuilds that list.
 */
async function selectSessions(context: MonitorContext, flags: ExportFlags) {
  const history = new HistoryClient(context, flags);
  const known = new Map<string, NamedSession>();
  const unknown = new Set<string>();
  // Sequential, since the user may have to pick among matches.
  for (const name of flags.session ?? []) {
    if (isExplicitPrefix(name)) {
      if ((await history.findUnder(name).catch(() => [])).length === 0) unknown.add(name);
    } else {
      const found = await history.resolve(name, 'exact');
      if (found === undefined) unknown.add(name);
      else known.set(name, found);
    }
  }
  return { ...(await selectEvents(flags, (name) => Promise.resolve(known.get(name)))), unknown };
}

function isNamed(wire: WireEvent, name: string): boolean {
  const { session } = headOf(wire);
  return isExplicitPrefix(name) ? hasSessionPrefix(session, [name]) : session === name;
}

function unknownError(name: string): CliError {
  return new CliError(
    isExplicitPrefix(name)
      ? `no session is under the prefix ${quoteWord(name)}. List them with: aep sessions`
      : describeUnknown(name, 'exact'),
  );
}

function checkFlags(target: string, { data, url, force, format }: ExportFlags): void {
  if (data !== undefined && url !== undefined) {
    throw new UsageError('use --url or --data, not both');
  }
  if (force === true && target === '-') {
    throw new UsageError('--force needs a folder to replace');
  }
  if (format !== undefined && target !== '-') {
    throw new UsageError(
      `--format writes to standard output. Run: aep history export --format ${format} > ${target}`,
    );
  }
  if (target.endsWith(LOG_EXTENSION)) {
    throw new UsageError(
      `an export is a folder. To write one file, run: aep history export - > ${target}`,
    );
  }
}

async function loadFormatter(
  context: MonitorContext,
  format: ExportFlags['format'],
  ceiling: Capture,
): Promise<Formatter> {
  if (format === undefined) return (events) => events.map(({ json }) => json);
  const { createFormatter } = await import('./export-formats.js');
  return createFormatter(context, format, ceiling);
}

function reportLeftover(context: MonitorContext, { type, path }: Leftover): void {
  const subject = type === 'partial' ? 'an unfinished export' : 'a backup of the previous export';
  context.say(`aep: ${subject} is in ${path}. Move or delete it, unless an export is running`);
}

interface Selection {
  /** An attr-match filter as JSON. */
  readonly filter: string | undefined;
  /** Inclusive, in Unix milliseconds. */
  readonly since: number | undefined;
  /** Exclusive, in Unix milliseconds. */
  readonly until: number | undefined;
}

const PAGE_TIMEOUT_MS = 120_000;

/**
 * Yields the Events that the monitor had when the first page was requested.
 *
 * @throws {@link CliError} if a page is invalid or incomplete
 */
async function* monitorEvents(
  context: MonitorContext,
  endpoint: Endpoint,
  selection: Selection,
  signal: AbortSignal,
): AsyncGenerator<WireEvent> {
  const exportError = (reason: string): CliError =>
    new CliError(
      `couldn't export ${endpoint.url}: ${reason}. Check --url and any proxy in between`,
    );
  const api = connect(context, endpoint, { missing: 'has no export', timeoutMs: PAGE_TIMEOUT_MS });
  // Both are offsets. The first page fixes the end, so new Events can't prolong the export.
  let after = 0;
  let through: number | undefined;
  for (;;) {
    const page = { ...selection, after, through };
    const { status, headers, body } = await api.send('GET /api/export', page, { signal });
    if (status !== 200 || headers['content-type'] !== 'application/x-ndjson') {
      throw exportError('the response is not a list of Events');
    }
    through ??= parseInteger(headers['aep-through']);
    if (parseInteger(headers['aep-through']) !== through) {
      throw exportError('the aep-through header is missing, or changed between pages');
    }

    let count = 0;
    // Lines need no limit here, since the client limits the whole page.
    for await (const item of readJsonl([body], { maxLineBytes: Infinity })) {
      if (item.type !== 'event') {
        const problem = item.type === 'invalid' ? item.detail : item.type;
        throw exportError(`the response has an invalid Event (${problem})`);
      }
      count += 1;
      yield item;
    }
    if (parseInteger(headers['aep-count']) !== count) {
      throw exportError('the response is incomplete');
    }

    if (headers['aep-next'] === undefined) return;
    const next = parseInteger(headers['aep-next']);
    // Otherwise, a faulty server could send pages forever.
    if (!(next > after && next <= through)) throw exportError('aep-next does not advance');
    after = next;
  }
}

/** Returns NaN for a missing or invalid header, so that every comparison fails. */
function parseInteger(header: unknown): number {
  return /^\d{1,15}$/.test(String(header)) ? Number(header) : NaN;
}

/** Yields a data folder's Events. This is safe while a monitor is running. */
async function* folderEvents(
  folder: string,
  { filter, ...range }: Selection,
): AsyncGenerator<WireEvent> {
  const matches = createMatcher(filter);
  const { openData } = await import('@aepkit/history/storage/maintenance');
  const history = openData(folder);
  try {
    const through = history.offset();
    for await (const event of history.events(defined(range))) {
      if (event.offset > through) break;
      if (matches(event)) yield event;
    }
  } finally {
    history.close();
  }
}
