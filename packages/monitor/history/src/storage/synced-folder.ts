import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

/** Sync services, recognized by their folder's name or a marker file. */
const SYNC_PROGRAMS: readonly { name: string; folder?: RegExp; marker?: string }[] = [
  { name: 'Dropbox', folder: /^Dropbox(?:$|[ -])/, marker: '.dropbox.cache' },
  { name: 'OneDrive', folder: /^OneDrive(?:$|[ -])/ },
  { name: 'iCloud', folder: /^(?:Mobile Documents|iCloud ?Drive)$/ },
  { name: 'Google Drive', folder: /^(?:Google ?Drive(?:$|-)|My Drive$)/ },
  { name: 'Nextcloud', folder: /^Nextcloud$/, marker: '.nextcloudsync.log' },
  { name: 'ownCloud', folder: /^ownCloud$/, marker: '.owncloudsync.log' },
  { name: 'Syncthing', marker: '.stfolder' },
  // macOS mounts all other providers here.
  { name: 'a cloud service', folder: /^CloudStorage$/ },
];

/**
 * Returns the name of the service that syncs a folder, if one is detected.
 *
 * @param path an absolute path, with symbolic links resolved
 */
export function findSyncProgram(path: string): string | undefined {
  const program = SYNC_PROGRAMS.find(
    ({ folder, marker }) =>
      folder?.test(basename(path)) === true ||
      (marker !== undefined && existsSync(join(path, marker))),
  );
  if (program !== undefined) return program.name;
  return dirname(path) === path ? undefined : findSyncProgram(dirname(path));
}
