import type { BigIntStats } from 'node:fs';
import { type FileHandle, stat } from 'node:fs/promises';

import { orMissing } from '@aepkit/utils/files';

import { JsonlFollowError } from './errors.js';

export const LF = 0x0a;
export const CHUNK_BYTES = 65_536;

export interface FileEntry {
  readonly path: string;
  readonly stats: BigIntStats;
}

/** Like `stat`, but returns `undefined` if the path doesn't exist. */
export function statPath(path: string): Promise<BigIntStats | undefined> {
  return orMissing(stat(path, { bigint: true }));
}

/**
 * Like `statPath`, but throws for anything other than a regular file. Call it before opening a path
 * to follow, because reading a pipe would consume its data.
 */
export async function statRegularFile(path: string): Promise<BigIntStats | undefined> {
  const stats = await statPath(path);
  if (stats === undefined || stats.isFile()) return stats;
  const message = `${path} is not a regular file. Read pipes with readJsonl`;
  throw new JsonlFollowError('not-a-file', message, { path });
}

/**
 * Returns a file's device and inode. Inodes are reused, so the id is only valid while the file
 * exists or is open.
 */
export function fileId({ dev, ino }: BigIntStats): string {
  return `${dev}:${ino}`;
}

/** Like `fileId`, but stays unique when an inode is reused. */
export function stableId({ stats }: Pick<FileEntry, 'stats'>): string {
  return `${fileId(stats)}:${stats.birthtimeNs}`;
}

export function modifiedMs({ stats }: FileEntry): number {
  return Number(stats.mtimeNs / 1000n) / 1000;
}

/**
 * Returns a negative number if `a` is older, and 0 if that is unknown. Compares creation times
 * first, because a late line changes the modification time.
 */
export function compareAge(a: FileEntry, b: FileEntry): number {
  return Number(a.stats.birthtimeNs - b.stats.birthtimeNs || a.stats.mtimeNs - b.stats.mtimeNs);
}

/**
 * Reads the bytes in `[start, end)` with one system call. Returns fewer bytes if the file is
 * shorter.
 */
export async function readRange(file: FileHandle, start: number, end: number): Promise<Buffer> {
  const buffer = Buffer.allocUnsafe(end - start);
  const { bytesRead } = await file.read(buffer, 0, buffer.length, start);
  return buffer.subarray(0, bytesRead);
}

/** @throws TypeError if the value isn't a valid path */
export function pathOption(name: string, value: unknown): string {
  if (typeof value !== 'string' || value === '' || value.includes('\0')) {
    throw new TypeError(`${name} must be a path, as a non-empty string`);
  }
  return value;
}
