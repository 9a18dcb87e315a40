import { join } from 'node:path';

export { ownerTokenFile } from '@aepkit/access/owner-token';

/** Returns the file with the public keys of browsers in a data folder. */
export function browserKeyFile(folder: string): string {
  return join(folder, 'browser-keys.json');
}

/** Returns the file of the history in a data folder. */
export function historyFile(folder: string): string {
  return join(folder, 'history.sqlite');
}

/** Returns the file that says which transcripts were imported. */
export function importedFile(folder: string): string {
  return join(folder, 'transcripts.json');
}

/** Returns the file with the access tokens, if the setting `token-file` names no other. */
export function tokenFile(folder: string): string {
  return join(folder, 'tokens');
}

/** What aepkit writes into a data folder. `aep uninstall` deletes nothing else there. */
export const DATA_LAYOUT = {
  // aepkit writes `tokens` as a file, so a folder of that name belongs to the user.
  owns: (name: string, isFolder: boolean): boolean =>
    isDataFile(name) && !(name === 'tokens' && isFolder),
  sharedFolders: new Map([
    ['hook', /^(?:agent-key|closed-gates|key|socket|spool|started|(?:settings|lost)\.json)$/],
    ['follow', /^[\da-f]{16}\.json$/],
  ]),
};

function isDataFile(name: string): boolean {
  // Only earlier versions wrote `marks.json`. It had the names and pins of sessions, which are in
  // the history now.
  return /^(?:history\.sqlite(?:-wal|-shm|\.lock.*|\.new.*|\.\w+\.bak.*)?|(?:browser-keys|limits|live-sessions|marks|mcp|notifications|replies|tailscale|transcripts|web-push)\.json|audit(?:-rejected)?\.jsonl(?:\.old)?|endpoint-id|owner-token(?:\.[\da-f]{64})?|weida-key\.pem|tokens|follow|hook|hook-keys)$/.test(
    name,
  );
}
