import { constants, open, realpath, stat } from 'node:fs/promises';
import { parse, resolve } from 'node:path';

/** Reads the start of a regular file. Anything else, such as a named pipe, reads as empty. */
export async function readFileStart(path: string, maxBytes = 4096): Promise<Buffer> {
  try {
    const stats = await stat(path);
    // Merely opening a device can have side effects.
    if (!stats.isFile()) return Buffer.alloc(0);
    const count = Math.min(maxBytes, stats.size);
    // The path may be a pipe by now. On Windows the flag is undefined, which counts as 0.
    const file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
    try {
      const { buffer, bytesRead } = await file.read(Buffer.alloc(count), 0, count, 0);
      return buffer.subarray(0, bytesRead);
    } finally {
      await file.close();
    }
  } catch {
    return Buffer.alloc(0);
  }
}

/** Like {@link readFileStart}, but as text without trailing whitespace. */
export async function readText(path: string, maxBytes?: number): Promise<string> {
  return (await readFileStart(path, maxBytes)).toString().trimEnd();
}

/** Resolves symlinks, or returns undefined if the path doesn't exist. */
export function followLinks(path: string | undefined): Promise<string | undefined> {
  return path === undefined ? Promise.resolve(path) : realpath(path).catch(() => undefined);
}

/** Resolves a path from a Git file, unless it's on another share, where Windows would log in. */
export function resolveTarget(base: string, target: string | undefined): string | undefined {
  if (target === undefined || target === '') return undefined;
  const path = resolve(base, target);
  return path.startsWith('\\\\') && parse(path).root !== parse(base).root ? undefined : path;
}
