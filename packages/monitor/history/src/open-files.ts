// A file that's replaced or removed stays usable for a process that has it open, so SQLite would
// keep acknowledging commits that are lost on restart.
import { statSync } from 'node:fs';

import { ignoreErrors } from '@aepkit/utils';

import { type HistoryError, replacedError } from './errors.js';

/** Detects when the database, its WAL or its shared memory file is replaced or removed. */
export class OpenFiles {
  error: HistoryError | undefined;
  readonly #files: readonly { readonly path: string; readonly inode: bigint | undefined }[];

  /** Create it after SQLite has opened the files. */
  constructor(database: string) {
    const paths = [database, `${database}-wal`, `${database}-shm`];
    this.#files = paths.map((path) => ({ path, inode: readInode(path) }));
  }

  /** Throws a `replaced` HistoryError once any file has changed, and on every call after that. */
  check(): void {
    const changed = this.#files.find(({ path, inode }) => readInode(path) !== inode);
    if (changed !== undefined) this.error ??= replacedError(changed.path);
    if (this.error !== undefined) throw this.error;
  }
}

/** Avoids opening the file, because closing it would release SQLite's locks. */
function readInode(path: string): bigint | undefined {
  return ignoreErrors(() => statSync(path, { bigint: true }).ino);
}
