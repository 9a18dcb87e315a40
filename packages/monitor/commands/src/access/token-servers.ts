// A change to a token file that no server reads would look as if it had closed a server.
import { existsSync } from 'node:fs';
import { realpath } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';

import { findRunningUrl, listRunningServers } from '@aepkit/access/internal/local-key';
import { escapeText, UsageError } from '@aepkit/commands';
import { stateFolder } from '@aepkit/config/internal/folders';
import { ownerTokenFile, tokenFile } from '@aepkit/history/storage/data-folder';
import { quoteWord } from '@aepkit/utils';
import { resolveLinks } from '@aepkit/utils/files';

import type { MonitorContext } from '../context.js';

export interface TokenPaths {
  readonly file: string;
  readonly data: string;
  /** The setting that decides the file. */
  readonly setting: 'data' | 'token-file';
  /** Whether the user gave that setting to this command. */
  readonly isNamed: boolean;
}

interface Readers {
  /** Whether a server uses the file that the data folder doesn't lead to. */
  readonly hasOther: boolean;
  /** Set if servers are running, and none of them uses the file. Says what they use instead. */
  readonly unaffected?: string;
}

/**
 * Compares a token file with those of the user's running servers.
 *
 * @throws UsageError if they all use another, unless the user has named this one, which may be for
 * a server that has yet to start
 */
export async function checkReaders(context: MonitorContext, paths: TokenPaths): Promise<Readers> {
  const servers = await listRunningServers(stateFolder(context.user));
  const ownUrl = await findRunningUrl(ownerTokenFile(paths.data));
  // With another state folder, the data folder's server has left its key elsewhere.
  if (ownUrl !== undefined && servers.every(({ url }) => url !== ownUrl)) {
    servers.push({ url: ownUrl, tokenFile: undefined });
  }

  const file = await toRealPath(paths.file);
  const readers: string[] = [];
  const others: string[] = [];
  for (const { url, tokenFile: used } of servers) {
    if (used === null) others.push(`${url} has none: restart it with --token-file`);
    else if (used === undefined || (await toRealPath(used)) === file) readers.push(url);
    else others.push(`${url} uses ${used}: pass ${toFlag(used, paths)}`);
  }
  if (readers.length > 0 || others.length === 0) {
    return { hasOther: readers.some((url) => url !== ownUrl) };
  }

  const unaffected = escapeText(
    `no running server uses the token file ${paths.file}. ${others.join('. ')}`,
  );
  // A data folder whose own server uses another file can only be a mistake.
  const isMeant = paths.isNamed && (paths.setting === 'token-file' || ownUrl === undefined);
  if (isMeant) return { hasOther: false, unaffected };
  throw new UsageError(
    `nothing was changed, because ${unaffected}. For a server that you start later, pass --token-file ${quoteWord(paths.file)}`,
  );
}

function toFlag(file: string, { setting }: TokenPaths): string {
  const folder = dirname(file);
  const isInData = file === tokenFile(folder) && existsSync(ownerTokenFile(folder));
  return isInData && setting === 'data'
    ? `--data ${quoteWord(folder)}`
    : `--token-file ${quoteWord(file)}`;
}

/** Unlike `realpath`, this works before the first token has created the file. */
async function toRealPath(path: string): Promise<string> {
  const file = await resolveLinks(path).catch(() => path);
  return join(await realpath(dirname(file)).catch(() => dirname(file)), basename(file));
}
