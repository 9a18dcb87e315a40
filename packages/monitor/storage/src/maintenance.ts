// Works on a data folder without a collector, for commands such as `aep status`, `aep history
// export` and `aep history backup`.
import { existsSync, rmSync } from 'node:fs';

import { wrapErrors } from '@aepkit/endpoint';
import {
  backupHistory,
  readHistory,
  type ReadOnlyHistory,
  type Rescued,
  rescueHistory,
  restoreHistory,
} from '@aepkit/history';
import { stateFile } from '@aepkit/plugin/state-files';
import { errorCode } from '@aepkit/utils/files';

import { historyFile, IMPORTS_STATE } from './data-folder.js';

export type { Rescued, ReadOnlyHistory } from '@aepkit/history';

/**
 * Opens the Events in a data folder for reading. A collector can use it at the same time.
 *
 * @throws EndpointError `data-unusable`
 */
export function openData(folder: string): ReadOnlyHistory {
  return withData(`cannot read the data folder ${folder}`, () => readHistory(historyFile(folder)));
}

/**
 * Copies the history of a data folder to a new file, whether or not a collector uses it. Rejects
 * with EndpointError `data-unusable`.
 */
export async function backupData(folder: string, file: string): Promise<void> {
  await withData('cannot make a backup', async () => {
    if (!existsSync(historyFile(folder))) {
      throw new Error(
        `${folder} has no history. Name another folder with --data. For PostgreSQL, use pg_dump`,
      );
    }
    await backupHistory(historyFile(folder), file);
  });
}

/**
 * Puts a backup in the place of the history, and returns where the old one is now. Throws
 * EndpointError `data-unusable`.
 */
export function restoreData(folder: string, file: string): string | undefined {
  return withData('cannot restore', () => {
    forgetImports(folder);
    return restoreHistory(historyFile(folder), file);
  });
}

/** Saves what is readable of a damaged history. Throws EndpointError `data-unusable`. */
export function rescueData(folder: string): Rescued {
  return withData('cannot rescue the history', () => {
    if (!existsSync(historyFile(folder))) {
      throw new Error(`${folder} has no history. Name another folder with --data`);
    }
    forgetImports(folder);
    return rescueHistory(historyFile(folder));
  });
}

/**
 * Makes the next import read all transcripts, because a restored or rescued history may lack
 * sessions that were imported. If the restore or rescue then fails, the needless reading only costs
 * time.
 */
function forgetImports(folder: string): void {
  rmSync(stateFile(folder, IMPORTS_STATE), { force: true });
}

/** Runs work on a data folder. Its errors become EndpointError `data-unusable`. */
function withData<T>(problem: string, work: () => T): T {
  return wrapErrors('data-unusable', problem, work, (error) =>
    errorCode(error) === 'locked'
      ? 'a collector uses it. Run aep collector stop first'
      : error.message,
  );
}
