import { EXAMPLE_AGENT } from '@aepkit/agents/example';
import { TRANSCRIPT_FORMATS } from '@aepkit/agents/transcripts';
import { clientCommand, EXIT, type FlagsOf, pastTime, UsageError } from '@aepkit/commands';
import { MAX_LINE_BYTES } from '@aepkit/commands/events';
import { findLogs, mergeByTime, readLines } from '@aepkit/commands/logs';
import { formatCount } from '@aepkit/utils';
import { Option } from '@commander-js/extra-typings';

import type { MonitorContext } from '../context.js';
import { importHistory } from './import-history.js';
import { readCloudEvents } from './read-cloud-events.js';
import { sendLogs, TRANSCRIPT_ADVICE } from './send-logs.js';

export function importCommand(context: MonitorContext) {
  const command = clientCommand('import')
    .description(
      "Import an agent's past sessions, or log files. Running it again only adds what's new.",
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
    .option(
      '--project <folder>',
      'With --from: only the repository that contains this folder, and its worktrees',
    )
    .addOption(
      new Option(
        '--capture [level]',
        'With --from: save conversations, even for sessions that were imported without them',
      )
        .choices(['redacted', 'full'] as const)
        .preset('redacted' as const),
    )
    .option('--dry-run', 'With --from: show how much there is, without importing anything')
    .addOption(
      new Option('--format <format>', 'The files contain JSON CloudEvents, single or batched')
        .choices(['cloudevents'])
        .conflicts('from'),
    )
    .option('--keep-going', 'Skip and report invalid lines (default: stop at the first)')
    .addHelpText(
      'after',
      `\nExamples: aep history import --from ${EXAMPLE_AGENT.name} --since 30d\n          aep history import backup\n          zcat old.jsonl.gz | aep history import -`,
    );
  command.action((paths, flags) => importEvents(context, paths, flags));
  return command;
}

type ImportFlags = FlagsOf<typeof importCommand>;

/** How many skipped files or dropped attributes to list by name. */
const MAX_LISTED = 20;

async function importEvents(
  context: MonitorContext,
  paths: readonly string[],
  flags: ImportFlags,
): Promise<void> {
  const { from } = flags;
  if (from === undefined) return importLogs(context, paths, flags);
  if (paths.length > 0) {
    throw new UsageError(
      `--from doesn't take a path. ${TRANSCRIPT_ADVICE} Run: aep history import --from ${from}`,
    );
  }
  if ((await importHistory(context, flags)) === 'stopped') context.exitCode = EXIT.interrupted;
}

async function importLogs(
  context: MonitorContext,
  paths: readonly string[],
  flags: ImportFlags,
): Promise<void> {
  if (paths.length === 0) {
    throw new UsageError('name an agent with --from, or files to import');
  }
  if ((flags.dryRun ?? flags.since ?? flags.project ?? flags.capture) !== undefined) {
    throw new UsageError(
      '--dry-run, --since, --project and --capture need --from. To check a log, run: aep validate',
    );
  }
  if (paths.filter((path) => path === '-').length > 1) {
    throw new UsageError('standard input (-) can only be used once');
  }

  const signal = context.interruptSignal();
  const send = flags.format === undefined ? sendJsonl : sendCloudEvents;
  // After an error, an open pipe would keep this process running.
  const { accepted, duplicates, bad } = await send(context, paths, flags, signal).finally(() =>
    context.stdin.destroy(),
  );
  if (flags.json === true) {
    await context.print(JSON.stringify({ accepted, new: accepted - duplicates, duplicates, bad }));
  } else {
    const added = (accepted - duplicates).toLocaleString('en');
    const skipped = bad === 0 ? '' : `, ${formatCount(bad, 'invalid line')} skipped`;
    context.say(
      `${formatCount(accepted, 'Event')} accepted: ${added} new, ${duplicates.toLocaleString('en')} already stored${skipped}`,
    );
  }
  if (bad > 0) context.exitCode = EXIT.failure;
}

async function sendJsonl(
  context: MonitorContext,
  paths: readonly string[],
  flags: ImportFlags,
  signal: AbortSignal,
) {
  const skippedPaths: string[] = [];
  const groups = await findLogs(
    paths,
    (path) => skippedPaths.push(path),
    ({ message }) => context.say(message),
  );
  for (const path of skippedPaths.slice(0, MAX_LISTED)) {
    context.say(`skipped, because it is not a log: ${path}`);
  }
  if (skippedPaths.length > MAX_LISTED) {
    context.say(`skipped ${formatCount(skippedPaths.length - MAX_LISTED, 'more file')}`);
  }

  const options = { maxLineBytes: MAX_LINE_BYTES, signal, stdin: context.stdin };
  const logs = groups.map(
    (group) => () => mergeByTime(group.map((files) => readLines(files, options))),
  );
  return await sendLogs(context, logs, flags, signal);
}

async function sendCloudEvents(
  context: MonitorContext,
  paths: readonly string[],
  flags: ImportFlags,
  signal: AbortSignal,
) {
  const droppedAttributes = new Set<string>();
  let foreignCount = 0;
  const options = {
    signal,
    onForeign() {
      foreignCount += 1;
    },
    onDropped(name: string) {
      if (droppedAttributes.size < MAX_LISTED) droppedAttributes.add(name);
    },
  };
  const logs = paths.map((path) => () => readCloudEvents(context, path, options));
  const counts = await sendLogs(context, logs, flags, signal);

  if (foreignCount > 0) {
    context.say(
      `skipped ${formatCount(foreignCount, 'CloudEvent')} whose type does not start with dev.aep.`,
    );
  }
  if (droppedAttributes.size > 0) {
    context.say(`left out attributes that no Event can have: ${[...droppedAttributes].join(', ')}`);
  }
  return counts;
}
