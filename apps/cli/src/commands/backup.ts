import { formatCount } from '@aepkit/activity';
import { Command } from '@commander-js/extra-typings';

import { CliError, DATA_FLAG, EXIT } from '../command.js';
import { userSettings } from '../installation.js';
import { print, say } from '../terminal.js';

const dataCommand = (name: string) =>
  new Command(name).option(...DATA_FLAG).option('--json', 'Print the result as a JSON object');

/** The history is slow to load, and `aep --help` does not need it. */
const loadHistory = () => import('@aepkit/collector/stored-events');

/**
 * Warns that the old file may not last: `aep delete` removes it, because it would still contain the
 * deleted text.
 */
function reportOldFile(kind: 'replaced' | 'damaged', path: string): void {
  say(`The ${kind} history is in ${path}.`);
  say('To keep it, move it to another folder now, with its -wal file if it has one.');
  say(
    'Deleting a session removes it. So does the next start of the collector, if a deletion was unfinished.',
  );
}

/** `aep backup`. */
export const backupCommand = dataCommand('backup')
  .description('Copy the history to a file. The collector can run meanwhile.')
  .argument('<file>', 'New file')
  .addHelpText('after', '\nExample: aep backup ~/aepkit-backup.sqlite')
  .action(async (file, { data = ownData(), json }) => {
    await (await loadHistory()).backupData(data, file);
    if (json === true) await print(JSON.stringify({ file }));
    say(`Copied the history to ${file}. Only you can read that file.`);
  });

/** `aep restore`. */
export const restoreCommand = dataCommand('restore')
  .description('Replace the history with a backup. Run aep stop first.')
  .argument('<file>', 'File that aep backup wrote')
  .action(async (file, { data = ownData(), json }) => {
    const replaced = (await loadHistory()).restoreData(data, file);
    if (json === true) await print(JSON.stringify({ file, replaced: replaced ?? null }));
    say(`Restored the history from ${file}.`);
    if (replaced !== undefined) reportOldFile('replaced', replaced);
  });

/** `aep rescue`. */
export const rescueCommand = dataCommand('rescue')
  .description('Save the readable part of a damaged history. Run aep stop first.')
  .action(async ({ data = ownData(), json }) => {
    const { events, lost, damaged } = (await loadHistory()).rescueData(data);
    if (json === true) await print(JSON.stringify({ events, lost, damaged: damaged ?? null }));
    say(`${formatCount(events, 'Event')} saved, ${formatCount(lost, 'Event')} lost.`);
    if (damaged !== undefined) reportOldFile('damaged', damaged);
    say('When you are ready, start the collector again.');
  });

/**
 * Returns the data folder of your collector. Throws if the collector uses PostgreSQL, because a
 * history in that folder would be outdated.
 */
function ownData(): string {
  const { data, store } = userSettings();
  if (store !== undefined) {
    throw new CliError(
      'the history is in PostgreSQL. Use pg_dump and pg_restore, or name a folder with --data',
      EXIT.usage,
    );
  }
  return data;
}
