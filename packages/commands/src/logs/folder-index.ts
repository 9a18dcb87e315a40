import { readdir } from 'node:fs/promises';
import { basename, dirname } from 'node:path';

import { orMissing } from '@aepkit/utils/files';

/**
 * Caches folder listings by name prefix. Having each log list its folder to find its rotated files
 * would take quadratic time.
 */
export class FolderIndex {
  readonly #folders = new Map<string, ReadonlyMap<string, readonly string[]>>();

  /** Returns the names of a file's siblings that start with its name and a dot or hyphen. */
  async findSiblings(path: string): Promise<readonly string[]> {
    const folder = dirname(path);
    const index = this.#folders.get(folder) ?? (await indexFolder(folder));
    this.#folders.set(folder, index);
    return index.get(basename(path)) ?? [];
  }
}

async function indexFolder(folder: string): Promise<ReadonlyMap<string, readonly string[]>> {
  const byPrefix = new Map<string, string[]>();
  for (const name of (await orMissing(readdir(folder))) ?? []) {
    for (const { index } of name.matchAll(/[.-]/g)) {
      const prefix = name.slice(0, index);
      const names = byPrefix.get(prefix) ?? [];
      names.push(name);
      byPrefix.set(prefix, names);
    }
  }
  return byPrefix;
}
