import { existsSync } from 'node:fs';
import { lstat, readdir, rm, rmdir, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';

import { dataFolder, settingsFile, stateFolder } from '@aepkit/config/internal/folders';
import { orMissing } from '@aepkit/utils/files';

import { hookFolder, isInFolder } from '../folders/index.js';
import { removeFolders } from './remove-folders.js';
import { Service } from './service/service.js';

/** The names that aepkit uses in a data folder. */
export interface DataLayout {
  /** Returns whether aepkit writes an entry of this name and kind. */
  owns(name: string, isFolder: boolean): boolean;
  /** For subfolders that may also hold the user's files, a pattern that matches only ours. */
  readonly sharedFolders: ReadonlyMap<string, RegExp>;
}

/** The history, settings and logs that aepkit keeps for this user. */
export class UserData {
  readonly #data: string;
  readonly #main: string;
  readonly #layout: DataLayout;

  /** @param main `aep`'s entry point. A folder that contains it is never deleted as a whole */
  constructor(data: string, main: string, layout: DataLayout) {
    this.#data = resolve(data);
    this.#main = main;
    this.#layout = layout;
  }

  /** Returns the absolute paths of the folders and files that exist. */
  listPaths(): string[] {
    return [...new Set([this.#data, ...defaultFolders(), new Service().log])].filter(
      (path) => isAbsolute(path) && existsSync(path),
    );
  }

  /** Deletes everything permanently. Stop the monitor first. */
  async delete(): Promise<void> {
    for (const root of this.listPaths()) {
      // One path can be inside another.
      if (!existsSync(root)) continue;
      await ((await this.#isShared(root))
        ? this.#deleteOwnFiles(root)
        : deleteWithEmptyParents(root));
    }
  }

  /**
   * Returns whether a folder may hold other files. A setting or a link can point anywhere, even to
   * the home folder, and removing just the link would leave the history behind.
   */
  async #isShared(root: string): Promise<boolean> {
    const isLinked = (await lstat(root)).isSymbolicLink() && (await stat(root)).isDirectory();
    const isCustom = root === this.#data && !defaultFolders().includes(root);
    return isLinked || isCustom || isInFolder(this.#main, root);
  }

  async #deleteOwnFiles(folder: string): Promise<void> {
    for (const entry of await readdir(folder, { withFileTypes: true })) {
      if (!this.#layout.owns(entry.name, entry.isDirectory())) continue;
      const path = join(folder, entry.name);
      const pattern = this.#layout.sharedFolders.get(entry.name);
      if (pattern === undefined) {
        await deleteAll(path);
        continue;
      }
      for (const name of (await orMissing(readdir(path))) ?? []) {
        if (pattern.test(name)) await deleteAll(join(path, name));
      }
      await deleteIfEmpty(path);
    }
    await deleteIfEmpty(folder);
  }
}

const deleteAll = (path: string) => rm(path, { recursive: true, force: true });
const deleteIfEmpty = (folder: string) => rmdir(folder).catch(() => undefined);

async function deleteWithEmptyParents(root: string): Promise<void> {
  await deleteAll(root);
  // aepkit may have created the parents too, such as ~/.local/state.
  const [firstSegment = ''] = relative(homedir(), root).split(sep);
  if (isInFolder(root, homedir()) && firstSegment.startsWith('.')) {
    await removeFolders(root, join(homedir(), firstSegment));
  }
}

/**
 * Returns the folders that only aepkit uses. AEP_STATE is ignored, because it can name a folder
 * with other files.
 */
function defaultFolders(): readonly string[] {
  return [
    dataFolder(),
    dirname(hookFolder()),
    dirname(settingsFile()),
    stateFolder({ home: homedir(), env: { ...process.env, AEP_STATE: '' } }),
  ];
}
