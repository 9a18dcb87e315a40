// A spool is a queue on disk. The hook command puts its calls there if no collector answers.
import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';

import { hookFolder, spoolFolder } from '@aepkit/config/folders';
import { openSpool, type SpoolStats } from '@aepkit/spool';

/** A spool of this user. */
export interface FoundSpool {
  /** `collector` for the spool in the data folder. Others are named after a URL: `local-8787`. */
  readonly target: string;
  readonly path: string;
}

/** Returns the spools of this user. */
export async function findSpools(data: string): Promise<readonly FoundSpool[]> {
  const root = spoolFolder();
  if (root === undefined) return [];

  const targets = await readdir(join(root, 'hooks')).catch((): string[] => []);
  const others = targets.sort().map((target) => ({ target, path: join(root, 'hooks', target) }));
  const own = join(hookFolder(data), 'spool');
  return existsSync(own) ? [{ target: 'collector', path: own }, ...others] : others;
}

/** Returns how many calls wait in a spool. Throws SpoolError. */
export async function readSpoolStats(path: string): Promise<SpoolStats> {
  const spool = await openSpool({ path });
  return await spool.stats();
}
