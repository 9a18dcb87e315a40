import { closeSync, existsSync, fsyncSync, openSync, renameSync, rmSync, statSync } from 'node:fs';

/** Writes an owner-only file. If the process dies midway, `path` is unchanged. */
export function writeAtomically(path: string, write: (temp: string) => void): void {
  const temp = createTempFile(path);
  try {
    write(temp);
    syncFile(temp);
    renameSync(temp, path);
  } finally {
    rmSync(temp, { force: true });
  }
}

/** Returns 0 for a missing file. */
export function fileSize(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0;
}

/** Creates an empty, owner-only file next to `path`, to be renamed once it's complete. */
export function createTempFile(path: string): string {
  const temp = `${path}.new`;
  rmSync(temp, { force: true });
  closeSync(openSync(temp, 'wx', 0o600));
  return temp;
}

/** Flushes a file to disk, which neither `VACUUM INTO` nor `copyFileSync` guarantees. */
export function syncFile(path: string): void {
  const file = openSync(path, 'r+');
  try {
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}

/** Appends a number if the path is taken. */
export function unusedPath(base: string): string {
  let path = base;
  for (let count = 2; existsSync(path); count += 1) path = `${base}-${count}`;
  return path;
}
