import { rmdir } from 'node:fs/promises';
import { dirname } from 'node:path';

/** Removes the empty parent folders of a file, up to and including `outermost`. */
export async function removeFolders(file: string, outermost: string): Promise<void> {
  for (let folder = dirname(file); folder.length >= outermost.length; folder = dirname(folder)) {
    try {
      await rmdir(folder);
    } catch {
      return;
    }
  }
}
