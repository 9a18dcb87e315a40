import { formatCount } from '@aepkit/activity';
import { JsonlWriteError } from '@aepkit/binding-jsonl/writer';
import type { WireEvent } from '@aepkit/envelope';

import { CliError, EXIT, type FlagsOf, interruptSignal } from '../command.js';
import { findEndpoint } from '../endpoint.js';
import { filterCommand, filterOf, SINCE_FLAG, UNTIL_FLAG } from '../flags.js';
import { withWholeIds } from '../history.js';
import { writeExport } from '../logs/export-folder.js';
import { collectorEvents, folderEvents } from '../logs/export-source.js';
import { inBatches } from '../logs/read-lines.js';
import { print, say, showProgress } from '../terminal.js';

/** `aep export`. */
export const exportCommand = filterCommand('export')
  .description('Write stored Events as JSON lines: a folder with one file per session, or one stream.')
  .argument('[target]', 'Folder, or - for standard output', '-')
  .option('--data <folder>', 'Read this data folder instead of asking a collector. A collector can use it at the same time')
  .option(...SINCE_FLAG)
  .option(...UNTIL_FLAG)
  .option('--force', 'Replace an earlier export in this folder')
  .addHelpText('after', '\nExamples: aep export backup\n          aep export - --session s1 --since 7d > s1.jsonl\n          aep export backup --data ./history');
exportCommand.action((target, flags) => exportEvents(target, flags, interruptSignal()));

/** Characters that are collected before they are written. Each write may open every file of a folder. */
const BATCH_CHARS = 4_194_304;

/** Writes the Events of a collector or a data folder as JSONL, to a folder of logs or to standard output. */
async function exportEvents(target: string, flags: FlagsOf<typeof exportCommand>, signal: AbortSignal): Promise<void> {
  const { data, since, until, force = false } = flags;
  if (data !== undefined && flags.url !== undefined) throw new CliError('use --url or --data, not both', EXIT.usage);
  if (force && target === '-') throw new CliError('--force needs a folder to replace', EXIT.usage);
  const wanted = { filter: filterOf(await withWholeIds(flags)), since, until };
  const events = data === undefined ? collectorEvents(await findEndpoint(flags), wanted, signal) : folderEvents(data, wanted);
  let count = 0;
  async function* batches(): AsyncGenerator<WireEvent[]> {
    for await (const batch of inBatches(events, BATCH_CHARS, ({ json }) => json.length)) {
      signal.throwIfAborted();
      count += batch.length;
      if (target !== '-') showProgress(formatCount(count, 'Event'));
      yield batch;
    }
  }
  try {
    if (target === '-') {
      for await (const batch of batches()) await print(batch.map(({ json }) => json), signal);
    } else {
      const files = await writeExport(target, force, batches());
      say(`${formatCount(count, 'Event')} in ${formatCount(files, 'file')}`);
    }
  } catch (error) {
    if (signal.aborted) throw new CliError('interrupted. To get a complete export, run the command again', EXIT.interrupted);
    throw error instanceof JsonlWriteError ? new CliError(`cannot write the export: ${error.message}. Free some space, or name another folder`) : error;
  }
}
