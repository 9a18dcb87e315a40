import { once } from 'node:events';

import { formatCount } from '@aepkit/activity';

import { CliError, EXIT, type FlagsOf, interruptible } from '../command.js';
import { findEndpoint } from '../endpoint.js';
import { filterCommand, filterOf, timeOfFlag, TIMES } from '../flags.js';
import { withWholeIds } from '../history.js';
import { openExportFolder } from '../logs/export-folder.js';
import { collectorPages, type Pages, storedPages, type Wanted } from '../logs/export-source.js';
import { escapeText, Progress, say } from '../terminal.js';

/** `aep export`. */
export const exportCommand = filterCommand('export')
  .description('Write stored Events as JSON lines: a folder with one file per session, or one stream.')
  .argument('[target]', 'Folder, or - for standard output', '-')
  .option('--data <folder>', 'Read this data folder instead of asking a collector. A collector can use it at the same time')
  .option('--since <time>', `Only this time and later: ${TIMES}`)
  .option('--until <time>', 'Only before this time')
  .option('--force', 'Replace an earlier export in this folder')
  .addHelpText('after', '\nExamples: aep export backup\n          aep export - --session s1 --since 7d > s1.jsonl\n          aep export backup --data ./history');
exportCommand.action(exportEvents);

type ExportOptions = FlagsOf<typeof exportCommand>;

/** Writes the Events of a collector or a data folder as JSONL, to a folder of logs or to standard output. */
async function exportEvents(target: string, options: ExportOptions): Promise<void> {
  if (options.data !== undefined && options.url !== undefined) throw new CliError('use --url or --data, not both', EXIT.usage);
  if (options.force === true && target === '-') throw new CliError('--force needs a folder to replace', EXIT.usage);
  const wanted: Wanted = {
    filter: filterOf(await withWholeIds(options)),
    since: options.since === undefined ? undefined : timeOfFlag('since', options.since),
    until: options.until === undefined ? undefined : timeOfFlag('until', options.until),
  };
  await interruptible(async (signal) => {
    const pages = options.data === undefined ? collectorPages(await findEndpoint(options), wanted, signal) : storedPages(options.data, wanted);
    await (target === '-' ? toStandardOutput(pages, signal) : toFolder(pages, target, options.force === true, signal));
  });
}

async function toStandardOutput(pages: Pages, signal: AbortSignal): Promise<void> {
  for await (const page of guarded(pages, signal)) {
    if (page.length > 0 && !process.stdout.write(page.map(({ json }) => `${json}\n`).join(''))) await once(process.stdout, 'drain', { signal }).catch(() => undefined);
  }
}

async function toFolder(pages: Pages, target: string, force: boolean, signal: AbortSignal): Promise<void> {
  const folder = await openExportFolder(target, force, (path, what) => {
    const left = what === 'partial' ? `an unfinished export is in ${path}. Delete it` : `the export that an unfinished one was replacing is in ${path}. Move or delete it`;
    say(escapeText(`aep: ${left}, unless an export is running`));
  });
  const progress = new Progress();
  let events = 0;
  try {
    for await (const page of guarded(pages, signal)) {
      await folder.append(page);
      events += page.length;
      progress.show(() => formatCount(events, 'Event'));
    }
    progress.clear();
    const files = await folder.finish();
    say(`${formatCount(events, 'Event')} in ${formatCount(files, 'file')}`);
  } catch (error) {
    progress.clear();
    await folder.discard();
    throw error;
  }
}

/** Throws after an interrupt, even if the source of the pages only ended. */
async function* guarded(pages: Pages, signal: AbortSignal): Pages {
  const check = (): void => {
    if (signal.aborted) throw new CliError('interrupted', EXIT.interrupted);
  };
  try {
    for await (const page of pages) {
      check();
      yield page;
    }
  } catch (error) {
    check();
    throw error;
  }
  check();
}
