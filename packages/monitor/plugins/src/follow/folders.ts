import { stat } from 'node:fs/promises';
import { isAbsolute, resolve } from 'node:path';

import { type Finding, ok, warning } from '@aepkit/plugin/doctor';

/** The world-writable permission bit. */
const OTHERS_WRITE = 0o002;

/**
 * Resolves and deduplicates the folders. Relative paths are rejected, because a hook can start the
 * monitor in any project, whose files would then end up in the history.
 */
export function resolveFolders(setting: readonly string[]): string[] {
  const folders = setting.map((path) => {
    if (isAbsolute(path)) return resolve(path);
    throw new Error(`follow must be an absolute path, such as ${resolve(path)}`);
  });
  return [...new Set(folders)];
}

export async function* checkFolders(folders: readonly string[]): AsyncGenerator<Finding> {
  for (const folder of folders) {
    const stats = await stat(folder).catch(() => undefined);
    if (stats?.isDirectory() !== true) {
      yield warning(
        `the monitor cannot follow ${folder}, because that is not a folder`,
        'Create the folder, or correct the follow setting.',
      );
    } else if (process.platform !== 'win32' && (stats.mode & OTHERS_WRITE) !== 0) {
      yield warning(
        `all users can write in ${folder}, and so add Events to your history`,
        `Run: chmod o-w ${folder}`,
      );
    } else {
      yield ok(`the monitor follows ${folder}`);
    }
  }
}
