import { type BigIntStats, constants } from 'node:fs';
import { type FileHandle, open, readdir, realpath, rename, stat } from 'node:fs/promises';
import { setImmediate as nextTick } from 'node:timers/promises';

import { errorCode, makeFolder, syncFolder } from '@aepkit/spool/files';

/** Information about a file. */
export interface FileInfo {
  /** Device and inode. Unique while the file is open. */
  readonly id: string;
  /** `id` and the creation time, because inodes of deleted files are reused. */
  readonly key: string;
  /** Size in bytes. */
  readonly size: number;
  /** Creation time in nanoseconds since 1970, or 0 if the file system does not store it. */
  readonly bornNs: bigint;
  /** Time of the last change in nanoseconds since 1970. */
  readonly modifiedNs: bigint;
  readonly isFile: boolean;
}

export interface JsonlFile {
  /** Appends with one system call. Returns the number of bytes written. */
  write(bytes: Uint8Array): Promise<number>;
  /** Fills `into` with the bytes starting at `offset`. Returns the number of bytes read, 0 at the end of the file. */
  read(into: Uint8Array, offset: number): Promise<number>;
  info(): Promise<FileInfo>;
  /** Flushes content and size to the disk. */
  sync(): Promise<void>;
  close(): Promise<void>;
}

/** The file system functions that this package uses. Errors have the codes of Node. */
export interface JsonlFileSystem {
  /** Opens a file for reading and appending. Creates it if it is missing. */
  openAppend(path: string, mode: number): Promise<JsonlFile>;
  openRead(path: string): Promise<JsonlFile>;
  /** Returns `undefined` if the path does not exist. Follows symbolic links. */
  info(path: string): Promise<FileInfo | undefined>;
  rename(from: string, to: string): Promise<void>;
  /** Creates a folder and its missing parents. Returns the topmost folder that was created. */
  makeDirectory(path: string, mode: number): Promise<string | undefined>;
  /** Returns the names in a folder, or an empty list if there is no folder. */
  list(directory: string): Promise<readonly string[]>;
  /** Returns the path without symbolic links. */
  resolve(path: string): Promise<string>;
  /** Flushes the names in a folder to the disk, if the system supports it. */
  syncDirectory(path: string): Promise<void>;
}

/** The file system of Node. */
export const nodeFileSystem: JsonlFileSystem = {
  openAppend: async (path, mode) => openFile(await open(path, constants.O_RDWR | constants.O_APPEND | constants.O_CREAT, mode)),
  // Without O_NONBLOCK, opening a pipe waits for a writer. Windows does not have the flag.
  openRead: async (path) => openFile(await open(path, constants.O_RDONLY | ((constants.O_NONBLOCK as number | undefined) ?? 0))),
  info: (path) => orNothing(stat(path, { bigint: true }).then(infoOf), undefined),
  rename,
  makeDirectory: (path, mode) => Promise.resolve().then(() => makeFolder(path, mode)),
  list: (directory) => orNothing(readdir(directory), []),
  resolve: (path) => realpath(path),
  syncDirectory: syncFolder,
};

export function isMissing(error: unknown): boolean {
  const errno = errorCode(error);
  return errno === 'ENOENT' || errno === 'ENOTDIR';
}

async function orNothing<T, N>(result: Promise<T>, nothing: N): Promise<T | N> {
  try {
    return await result;
  } catch (error) {
    if (isMissing(error)) return nothing;
    throw error;
  }
}

function openFile(handle: FileHandle): JsonlFile {
  return {
    write: async (bytes) => (await handle.write(bytes, 0, bytes.length, null)).bytesWritten,
    read: async (into, offset) => (await handle.read(into, 0, into.length, offset)).bytesRead,
    info: async () => infoOf(await handle.stat({ bigint: true })),
    sync: () => handle.datasync(),
    close: () => handle.close(),
  };
}

function infoOf(stats: BigIntStats): FileInfo {
  const id = `${String(stats.dev)}:${String(stats.ino)}`;
  const { birthtimeNs: bornNs, mtimeNs: modifiedNs } = stats;
  return { id, key: `${id}:${String(bornNs)}`, size: Number(stats.size), bornNs, modifiedNs, isFile: stats.isFile() };
}

const LF = 0x0a;
const STEP_BYTES = 65_536;
/** How often a growing file is checked before an incomplete last line counts as final. */
const LOOKS = 8;

/** The end of a file. */
export interface FileEnd {
  readonly size: number;
  /** Whether bytes follow the last line feed. */
  readonly torn: boolean;
}

/**
 * Checks the end of a file. Another process may be writing at this moment, so a missing line feed only counts if the file has stopped
 * growing. A wrong result only costs a blank line, because the system never mixes two writes.
 */
export async function fileEnd(file: JsonlFile): Promise<FileEnd> {
  const byte = new Uint8Array(1);
  let { size } = await file.info();
  for (let look = 1; ; look += 1) {
    if (size === 0) return { size, torn: false };
    const read = await file.read(byte, size - 1);
    if (read === 1 && byte[0] === LF) return { size, torn: false };
    await nextTick();
    const after = await file.info();
    if (after.size === size && read === 1) return { size, torn: true };
    size = after.size;
    if (look >= LOOKS) return { size, torn: true };
  }
}

/** Returns the offset after the last line feed before `size`. */
export async function lastLineStart(file: JsonlFile, size: number): Promise<number> {
  for (let end = size; end > 0; ) {
    const start = Math.max(0, end - STEP_BYTES);
    const bytes = await readRange(file, start, end);
    const at = bytes.lastIndexOf(LF);
    if (at >= 0) return start + at + 1;
    end = start;
  }
  return 0;
}

/** Reads the bytes in `[start, end)`, or fewer if the file is shorter. */
export async function readRange(file: JsonlFile, start: number, end: number): Promise<Uint8Array> {
  const bytes = new Uint8Array(end - start);
  let length = 0;
  while (length < bytes.length) {
    const read = await file.read(bytes.subarray(length), start + length);
    if (read === 0) break;
    length += read;
  }
  return bytes.subarray(0, length);
}

/** Returns a path option. Throws TypeError if it is not a path. */
export function pathOption(name: string, value: unknown): string {
  if (typeof value !== 'string' || value === '' || value.includes('\0')) throw new TypeError(`${name} must be a path`);
  return value;
}
