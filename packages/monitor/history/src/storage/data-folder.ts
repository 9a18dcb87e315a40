import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';

import { pluginStateFolder } from '@aepkit/plugin/internal/state-files';
import { ignoreErrors } from '@aepkit/utils';

export { ownerTokenFile } from '@aepkit/access/internal/owner-token';

/** The plugin state that tracks which transcripts have been imported. */
export const IMPORTS_STATE = 'transcripts';
/** A collector writes a line of its own even if it never gets an Event. */
const MAX_BOOKKEEPING_BYTES = 65_536;

export function historyFile(folder: string): string {
  return join(folder, 'history.sqlite');
}

/** Returns whether a collector has stored a session here, as it does without a `store`. */
export function hasCollectorEvents(folder: string): boolean {
  const store = join(folder, 'events');
  function hasEvents(name: string): boolean {
    if (!name.endsWith('.jsonl')) return false;
    const file = join(store, name);
    return statSync(file).size > MAX_BOOKKEEPING_BYTES || readFileSync(file).includes('"session"');
  }
  return ignoreErrors(() => readdirSync(store).some(hasEvents)) ?? false;
}

/** The default for the `token-file` setting. */
export function tokenFile(folder: string): string {
  return join(folder, 'tokens');
}

/** Returns the path itself if it exists, or else its closest ancestor that does. */
export function nearestExisting(path: string): string {
  let current = resolve(path);
  while (!existsSync(current) && current !== dirname(current)) current = dirname(current);
  return current;
}

const DATA_FILE =
  /^(?:history\.sqlite(?:-wal|-shm|\.lock.*|\.new.*|\.reserve.*|\.\w+\.bak.*)?|audit(?:-\w+)?\.jsonl(?:\.old)?|spans\.jsonl(?:\..+\.tmp)?|owner-token(?:\.[\da-f]{64})?|weida-key\.pem|hook|hook-keys|terminals)$/;

/** What aepkit writes into a data folder. `aep uninstall` deletes nothing else there. */
export const DATA_LAYOUT = {
  owns: (name: string, isFolder: boolean): boolean =>
    DATA_FILE.test(name) ||
    name === basename(pluginStateFolder('')) ||
    // aepkit writes `tokens` as a file, so a folder of that name belongs to the user.
    (name === 'tokens' && !isFolder),
  sharedFolders: new Map([
    ['hook', /^(?:agent-key|closed-gates|key|socket|spool|started|(?:settings|lost)\.json)$/],
    ['terminals', /^[\da-f]{8}$/],
  ]),
};
