import { stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { isAbsolute, join, resolve } from 'node:path';

import type { Finding } from '@aepkit/plugin';

/** Permission bit that lets all users write. */
const OTHERS_WRITE = 0o002;

/**
 * Returns the folders of the setting, each once. Throws for a relative path: a hook can start the
 * collector in any project, whose files would then enter the history.
 */
export function resolveFolders(setting: readonly string[]): string[] {
  const folders = setting.map((path) => {
    if (path.startsWith('~/')) return join(homedir(), path.slice(2));
    if (isAbsolute(path)) return resolve(path);
    throw new Error(`follow needs an absolute path, such as ${resolve(path)}`);
  });
  return [...new Set(folders)];
}

/** The part of this plugin in `aep doctor`. */
export async function* checkFolders(folders: readonly string[]): AsyncGenerator<Finding> {
  for (const folder of folders) {
    const stats = await stat(folder).catch(() => undefined);
    if (stats?.isDirectory() !== true) {
      yield {
        level: 'warning',
        text: `the collector cannot follow ${folder}, because that is not a folder`,
        remedy: 'Create the folder, or correct the setting follow.',
      };
    } else if (process.platform !== 'win32' && (stats.mode & OTHERS_WRITE) !== 0) {
      yield {
        level: 'warning',
        text: `all users can write in ${folder}, and so add Events to your history`,
        remedy: `Run: chmod o-w ${folder}`,
      };
    } else {
      yield { level: 'ok', text: `the collector follows ${folder}` };
    }
  }
}
