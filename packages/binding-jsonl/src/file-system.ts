import type { BigIntStats } from 'node:fs';
import { type FileHandle, stat } from 'node:fs/promises';

import { orMissing } from '@aepkit/utils/files';

/** The byte of a line feed. */
export const LF = 0x0a;

/** Returns the status of a path, or `undefined` if it does not exist. Follows symbolic links. */
export function statPath(path: string): Promise<BigIntStats | undefined> {
  return orMissing(stat(path, { bigint: true }));
}

/**
 * Returns device and inode of a file. They identify it only while it exists or is open, because the
 * system reuses inodes.
 */
export function fileId({ dev, ino }: BigIntStats): string {
  return `${dev}:${ino}`;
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

/** Returns a path option. Throws TypeError if it is not a path. */
export function pathOption(name: string, value: unknown): string {
  if (typeof value !== 'string' || value === '' || value.includes('\0')) {
    throw new TypeError(`${name} must be a path`);
  }
  return value;
}
