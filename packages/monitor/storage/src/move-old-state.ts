import { readdir, readFile, rename, rm, rmdir } from 'node:fs/promises';
import { basename, join } from 'node:path';

import { pluginStateFolder, stateFile, writeState } from '@aepkit/plugin/state-files';
import { makeFolder } from '@aepkit/utils/files';

import { OLD_POSITIONS_FILE, OLD_STATE_FILE } from './data-folder.js';
import { ENDPOINT_ID } from './identity.js';

/** No longer used, or in a format that has changed. */
const OBSOLETE = ['marks.json', 'replies.json'];

/** Moves the files of earlier versions to the state store, so that phones stay paired. */
export async function moveOldState(data: string): Promise<void> {
  const names = await readdir(data);
  // Without one of these, a file such as `mcp.json` is the user's own.
  if (!names.includes('endpoint-id') && !names.includes('browser-keys.json')) return;
  makeFolder(pluginStateFolder(data));

  for (const name of names.filter((each) => OLD_STATE_FILE.test(each))) {
    if (OBSOLETE.includes(name)) await rm(join(data, name), { force: true });
    else await rename(join(data, name), stateFile(data, basename(name, '.json')));
  }
  const follow = join(data, 'follow');
  const positions = await readdir(follow).catch(() => []);
  for (const name of positions.filter((each) => OLD_POSITIONS_FILE.test(each))) {
    await rename(join(follow, name), stateFile(data, `follow-${basename(name, '.json')}`));
  }
  await rmdir(follow).catch(() => undefined);

  if (!names.includes('endpoint-id')) return;
  const idFile = join(data, 'endpoint-id');
  await writeState(data, ENDPOINT_ID, (await readFile(idFile, 'utf8')).trim());
  await rm(idFile);
}
