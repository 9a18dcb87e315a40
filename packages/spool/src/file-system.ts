import { constants } from 'node:fs';
import { chmod, type FileHandle, open, readdir, rename, stat, unlink, utimes } from 'node:fs/promises';

import { makeFolder } from './files.js';

/** The part of an open file that a spool uses. */
export type SpoolFile = Pick<FileHandle, 'write' | 'sync' | 'close'>;

/** The part of `node:fs/promises` that a spool uses, so that a test can let it fail. */
export interface SpoolFileSystem {
  open(path: string, flags: string, mode: number): Promise<SpoolFile>;
  readdir(path: string): Promise<string[]>;
  /** Reads the first bytes of a regular file of this user. Rejects with the code `ODD_ENTRY` for anything else. */
  readFile(path: string, bytes: number): Promise<Buffer>;
  rename(from: string, to: string): Promise<void>;
  unlink(path: string): Promise<void>;
  stat(path: string): Promise<{ readonly mtimeMs: number; readonly mode: number; readonly uid: number }>;
  /** Creates a private folder with its parents. */
  mkdir(path: string): Promise<unknown>;
  chmod(path: string, mode: number): Promise<void>;
  utimes(path: string, atime: number, mtime: number): Promise<void>;
}

/** The file system of this machine. */
export const nodeFileSystem: SpoolFileSystem = { chmod, mkdir: (path) => Promise.resolve(path).then(makeFolder), open, readdir, readFile: readEntry, rename, stat, unlink, utimes };

/** Maximum length of a string in Node, in bytes of ASCII. */
const MAX_BYTES = 536_870_888;
// Do not follow links, and do not wait for the other end of a pipe. Windows has neither flag.
const FLAGS = constants.O_RDONLY | ((constants as Partial<typeof constants>).O_NOFOLLOW ?? 0) | ((constants as Partial<typeof constants>).O_NONBLOCK ?? 0);

/** Thrown by {@link readEntry} if the file cannot belong to a spool. */
class OddEntryError extends Error {
  readonly code = 'ODD_ENTRY';
}

/**
 * Reads the first bytes of a file, as many as its name states, so that a wrong file cannot take more memory. Rejects with the error of the
 * file system, or with {@link OddEntryError} if it is not a regular file of this user.
 */
async function readEntry(path: string, bytes: number): Promise<Buffer> {
  const file = await open(path, FLAGS).catch((error: unknown) => {
    throw ODD.has((error as NodeJS.ErrnoException).code ?? '') ? new OddEntryError() : error;
  });
  try {
    const stats = await file.stat();
    const user = process.getuid?.();
    if (!stats.isFile() || (user !== undefined && stats.uid !== user) || bytes > MAX_BYTES) throw new OddEntryError();
    const buffer = Buffer.alloc(Math.min(stats.size, bytes));
    let read = 0;
    while (read < buffer.length) {
      const { bytesRead } = await file.read(buffer, read, buffer.length - read, read);
      if (bytesRead === 0) break;
      read += bytesRead;
    }
    return buffer.subarray(0, read);
  } finally {
    await file.close();
  }
}

/** Codes for a link, a socket, a device, or a file that only another user can read. */
const ODD: ReadonlySet<string> = new Set(['ELOOP', 'EMLINK', 'EFTYPE', 'ENXIO', 'ENODEV', 'EACCES', 'EPERM', 'EISDIR']);
