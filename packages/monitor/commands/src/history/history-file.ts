// Shared by `aep history backup`, `restore` and `repair`.
import { CliError, DATA_FLAG, EXIT } from '@aepkit/commands';
import { Command } from '@commander-js/extra-typings';

import type { MonitorContext } from '../context.js';

export const dataCommand = (name: string) =>
  new Command(name).option(...DATA_FLAG).option('--json', 'Print the result as a JSON object');

/** Imported lazily, because it's slow and neither `aep help all` nor completion needs it. */
export const loadHistory = () => import('@aepkit/history/storage/maintenance');

/** Warns that `aep history delete` removes the old file, which would retain deleted text. */
export function reportOldFile(
  context: MonitorContext,
  kind: 'replaced' | 'damaged',
  path: string,
): void {
  context.say(`The ${kind} history is in ${path}.`);
  context.say('To keep it, move it to another folder now, with its -wal file if it has one.');
  context.say(
    'Otherwise it is removed when you delete a session, or on the next start if a deletion was interrupted.',
  );
}

/** Returns the user's data folder. Throws with PostgreSQL, since its history would be stale. */
export function getDataFolder(context: MonitorContext): string {
  const { data, store } = context.settings();
  if (store !== undefined) {
    throw new CliError(
      'the history is in PostgreSQL. Use pg_dump and pg_restore, or name a folder with --data',
      EXIT.usage,
    );
  }
  return data;
}
