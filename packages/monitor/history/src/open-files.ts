// A file that is replaced or removed stays usable for the program that has it open. SQLite then
// confirms commits that no later start can read.
import { statSync } from 'node:fs';

import { ignoreErrors } from '@aepkit/utils';

import { type HistoryError, replacedError } from './errors.js';

/** The files of an open history: the database, its write-ahead log, and their shared memory. */
export class OpenFiles {
  /** Set once a file was replaced or removed. */
  error: HistoryError | undefined;
  readonly #files: readonly { readonly path: string; readonly inode: bigint | undefined }[];

  /** Create it after SQLite has opened the files. */
  constructor(database: string) {
    const paths = [database, `${database}-wal`, `${database}-shm`];
    this.#files = paths.map((path) => ({ path, inode: readInode(path) }));
  }

  /** Throws HistoryError `replaced` if a path no longer leads to its file, and from then on. */
  check(): void {
    const changed = this.#files.find(({ path, inode }) => readInode(path) !== inode);
    if (changed !== undefined) this.error ??= replacedError(changed.path);
    if (this.error !== undefined) throw this.error;
  }
}

/** It does not open the file, because closing it would release the locks of SQLite. */
function readInode(path: string): bigint | undefined {
  return ignoreErrors(() => statSync(path, { bigint: true }).ino);
}
