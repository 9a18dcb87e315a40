// Parts that `aep history backup`, `aep history restore` and `aep history repair` share.
import { CliError, DATA_FLAG, EXIT } from '@aepkit/commands';
import { Command } from '@commander-js/extra-typings';

import type { MonitorContext } from '../context.js';

/** Creates a command with the flags `--data` and `--json`. */
export const dataCommand = (name: string) =>
  new Command(name).option(...DATA_FLAG).option('--json', 'Print the result as a JSON object');

/** Loads the history, which is slow. `aep help all` and completion do not need it. */
export const loadHistory = () => import('@aepkit/storage/maintenance');

/**
 * Warns that the old file may not last: `aep history delete` removes it, because it would still
 * contain the deleted text.
 */
export function reportOldFile(
  context: MonitorContext,
  kind: 'replaced' | 'damaged',
  path: string,
): void {
  context.say(`The ${kind} history is in ${path}.`);
  context.say('To keep it, move it to another folder now, with its -wal file if it has one.');
  context.say(
    'Deleting a session removes it. So does the next start of the collector, if a deletion was unfinished.',
  );
}

/**
 * Returns the data folder of your collector. Throws if the collector uses PostgreSQL, because a
 * history in that folder would be outdated.
 */
export function ownData(context: MonitorContext): string {
  const { data, store } = context.settings();
  if (store !== undefined) {
    throw new CliError(
      'the history is in PostgreSQL. Use pg_dump and pg_restore, or name a folder with --data',
      EXIT.usage,
    );
  }
  return data;
}
