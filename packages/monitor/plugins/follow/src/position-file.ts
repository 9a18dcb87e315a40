import { hash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

import { isLogPositions, type LogPositions } from '@aepkit/binding-jsonl/logs';
import { ignoreErrors, own } from '@aepkit/utils';
import { makeFolder, orMissing, replaceFile } from '@aepkit/utils/files';

/** The file in the data folder that says how far the logs of one folder are stored. */
export class PositionFile {
  readonly path: string;
  readonly #folder: string;

  constructor(data: string, folder: string) {
    this.path = join(data, 'follow', `${hash('sha256', folder).slice(0, 16)}.json`);
    this.#folder = folder;
  }

  /** Returns no positions if the file is missing, and `undefined` if it is damaged. */
  async read(): Promise<LogPositions | undefined> {
    const text = await orMissing(readFile(this.path, 'utf8'));
    if (text === undefined) return {};
    const logs = ignoreErrors(() => own(JSON.parse(text), 'logs'));
    return isLogPositions(logs) ? logs : undefined;
  }

  /** Replaces the positions in one step. */
  async write(logs: LogPositions): Promise<void> {
    makeFolder(dirname(this.path));
    await replaceFile(this.path, JSON.stringify({ folder: this.#folder, logs }));
  }
}
