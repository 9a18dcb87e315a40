import { open } from 'node:fs/promises';

import { coalesced } from '@aepkit/utils';
import { orMissing, syncFolder } from '@aepkit/utils/files';

import { type Folder, mapConcurrently } from './folder.js';

/** Group commit: all files that are written during one flush to the disk share the next. */
export class Flusher {
  readonly #folder: Folder;
  readonly #unflushed = new Set<string>();

  constructor(folder: Folder) {
    this.#folder = folder;
  }

  add(name: string): void {
    if (this.#folder.options.fsync) this.#unflushed.add(name);
  }

  /** Resolves once all files added so far are on the disk. */
  readonly flush: () => Promise<void> = coalesced(async () => {
    const names = [...this.#unflushed];
    if (names.length === 0) return;
    await mapConcurrently(names, async (name) => {
      // A missing file was delivered or dropped. Windows only flushes what's open for writing.
      const file = await orMissing(open(this.#folder.pathOf(name), 'r+'));
      if (file !== undefined) await file.sync().finally(() => file.close());
    });
    await syncFolder(this.#folder.options.path);
    // After a failure they stay, since their appends may be waiting for the next flush.
    for (const name of names) this.#unflushed.delete(name);
  });
}
