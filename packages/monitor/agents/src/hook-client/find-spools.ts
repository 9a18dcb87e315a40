// A spool is the on-disk queue where the hook command leaves calls that it couldn't deliver.
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';

import { openSpool, type SpoolStats } from '@aepkit/spool';

import { hookFolder, spoolFolder } from '../folders/index.js';

export interface FoundSpool {
  /** `monitor` for the spool in the data folder. Others are named after a URL: `local-8787`. */
  readonly target: string;
  readonly path: string;
}

/** Lists the user's spools, starting with the one in the data folder. */
export async function findSpools(data: string): Promise<readonly FoundSpool[]> {
  const root = spoolFolder();
  if (root === undefined) return [];

  const targets = await readdir(join(root, 'hooks')).catch((): string[] => []);
  const others = targets.sort().map((target) => ({ target, path: join(root, 'hooks', target) }));
  const localSpool = join(hookFolder(data), 'spool');
  return existsSync(localSpool) ? [{ target: 'monitor', path: localSpool }, ...others] : others;
}

/**
 * Counts the calls in a spool.
 *
 * @throws {@link SpoolError} if the spool can't be opened
 */
export async function readSpoolStats(path: string): Promise<SpoolStats> {
  const spool = await openSpool({ path });
  return await spool.stats();
}
