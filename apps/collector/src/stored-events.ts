import { rmSync } from 'node:fs';

import { EndpointError } from '@aepkit/endpoint';
import { backupHistory, HistoryError, readHistory, type Rescued, rescueHistory, restoreHistory, type ReadOnlyHistory } from '@aepkit/history';

import { historyFile, importedFile } from './data-folder.js';

export type { Rescued, ReadOnlyHistory } from '@aepkit/history';

/**
 * Opens the Events in a data folder for reading. A collector can use it at the same time.
 *
 * @throws EndpointError `data-unusable`
 */
export function openData(folder: string): ReadOnlyHistory {
  try {
    return readHistory(historyFile(folder));
  } catch (error) {
    throw new EndpointError('data-unusable', `cannot read the data folder ${folder}: ${error instanceof Error ? error.message : String(error)}`, { cause: error });
  }
}

/** Copies the history of a data folder to a new file, whether or not a collector uses it. Rejects with EndpointError `data-unusable`. */
export async function backupData(folder: string, file: string): Promise<void> {
  try {
    await backupHistory(historyFile(folder), file);
  } catch (error) {
    throw unusable('cannot make a backup', error);
  }
}

/** Puts a backup in the place of the history, and returns where the old one is now. Throws EndpointError `data-unusable`. */
export function restoreData(folder: string, file: string): string | undefined {
  try {
    forgetImports(folder);
    return restoreHistory(historyFile(folder), file);
  } catch (error) {
    throw unusable('cannot restore', error);
  }
}

/** Saves what is readable of a damaged history. Throws EndpointError `data-unusable`. */
export function rescueData(folder: string): Rescued {
  try {
    forgetImports(folder);
    return rescueHistory(historyFile(folder));
  } catch (error) {
    throw unusable('cannot rescue the history', error);
  }
}

/** The history may lack sessions that were imported, so the next import has to read all transcripts. */
function forgetImports(folder: string): void {
  rmSync(importedFile(folder), { force: true });
}

function unusable(action: string, error: unknown): EndpointError {
  const isLocked = error instanceof HistoryError && error.code === 'locked';
  const detail = isLocked ? 'a collector uses it. Stop that one first' : error instanceof Error ? error.message : String(error);
  return new EndpointError('data-unusable', `${action}: ${detail}`, { cause: error });
}
