import { globSync } from 'node:fs';
import { delimiter, join } from 'node:path';

/** Returns the first such program on the PATH, or else in Debian's folder, which can be a glob. */
export function findProgram(name: string, debianFolder = '/usr/sbin'): string | undefined {
  const folders = [...(process.env.PATH ?? '').split(delimiter), debianFolder];
  // One at a time, since `globSync` doesn't keep the order of several patterns.
  return folders.flatMap((folder) => globSync(join(folder, name)))[0];
}
