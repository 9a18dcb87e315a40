import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { lstat, opendir, readdir, realpath, rename, rm } from 'node:fs/promises';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { Readable } from 'node:stream';

import { LOG_EXTENSION } from '@aepkit/binding-jsonl/internal';
import { JsonlLog } from '@aepkit/binding-jsonl/writer';
import type { WireEvent } from '@aepkit/envelope';
import { seal } from '@aepkit/envelope/internal';
import { makeFolder, syncFile, syncFolder } from '@aepkit/utils/files';

import { JsonlLogsError } from './errors.js';

const MAX_PARALLEL_SYNCS = 16;

/** A temporary folder from another {@link writeLogs} call that was killed or is still running. */
export interface Leftover {
  /** `partial`: its unfinished logs. `old`: the logs that it was replacing. */
  readonly type: 'partial' | 'old';
  readonly path: string;
}

export interface WriteLogsOptions {
  /** Replaces the logs in the folder. A folder with other files is always rejected. */
  readonly replace?: boolean;
  /** Receives each leftover next to the folder. Leftovers are never deleted. */
  readonly onLeftover?: (leftover: Leftover) => void;
}

/**
 * Writes Events to a folder in the layout of AEP-0003 §3.1, and returns the number of files. They
 * go to a temporary sibling that's then renamed, so the folder is never left half written.
 *
 * @throws {@link JsonlLogsError} `not-empty` or `not-replaceable` if the folder can't be
 * overwritten
 * @throws {@link JsonlWriteError} if a write fails
 */
export async function writeLogs(
  folder: string,
  batches: AsyncIterable<readonly WireEvent[]> | Iterable<readonly WireEvent[]>,
  { replace = false, onLeftover }: WriteLogsOptions = {},
): Promise<number> {
  const target = await realpath(folder).catch(() => resolve(folder));
  const id = randomBytes(4).toString('hex');
  const tempFolder = `${target}.partial-${id}`;
  await assertReplaceable(target, replace);
  for await (const leftover of findLeftovers(target)) onLeftover?.(leftover);

  makeFolder(tempFolder);
  const log = new JsonlLog({ root: tempFolder, maxLineBytes: Infinity });
  try {
    for await (const batch of batches) await log.append(batch.map(seal));
    await log.close();
    const files = await syncTree(tempFolder);
    // Files may have appeared in the meantime.
    await assertReplaceable(target, replace);
    await swapIn(target, tempFolder, `${target}.old-${id}`);
    await syncFolder(dirname(target));
    return files;
  } finally {
    await log.close().catch(() => undefined);
    await rm(tempFolder, { recursive: true, force: true });
  }
}

async function* findLeftovers(target: string): AsyncGenerator<Leftover> {
  const parent = dirname(target);
  // Leftovers are only reported, so a parent that can't be listed shouldn't fail the write.
  for (const name of await readdir(parent).catch(() => [])) {
    for (const type of ['partial', 'old'] as const) {
      if (name.startsWith(`${basename(target)}.${type}-`)) yield { type, path: join(parent, name) };
    }
  }
}

/**
 * Throws unless the target is missing, empty or, with `replace`, contains only AGENT/SESSION.jsonl
 * files. A typo must never wipe an unrelated folder.
 */
async function assertReplaceable(path: string, replace: boolean): Promise<void> {
  const notReplaceable = (reason: string): JsonlLogsError =>
    new JsonlLogsError('not-replaceable', `cannot replace ${path}: ${reason}`, { path });
  const stats = await lstat(path).catch(() => undefined);
  if (stats === undefined) return;
  if (!stats.isDirectory()) throw notReplaceable('it is not a folder');
  const workingFolder = await realpath('.');
  if (join(workingFolder, sep).startsWith(join(path, sep))) {
    throw notReplaceable('it contains the working directory');
  }

  for await (const agent of await opendir(path)) {
    if (!replace) throw new JsonlLogsError('not-empty', `${path} is not empty`, { path });
    if (!agent.isDirectory()) throw notReplaceable(`${agent.name} does not belong to an export`);
    for await (const log of await opendir(join(path, agent.name))) {
      if (!log.isFile() || !log.name.endsWith(LOG_EXTENSION)) {
        throw notReplaceable(`${join(agent.name, log.name)} does not belong to an export`);
      }
    }
  }
}

/**
 * Syncs all files and returns their count. Without this, the rename could reach the disk before the
 * contents do.
 */
async function syncTree(root: string): Promise<number> {
  let files = 0;
  for (const agent of await readdir(root)) {
    const syncLog = async ({ name }: { readonly name: string }): Promise<void> => {
      await syncFile(join(root, agent, name));
      files += 1;
    };
    const logs = Readable.from(await opendir(join(root, agent)));
    await logs.forEach(syncLog, { concurrency: MAX_PARALLEL_SYNCS });
    await syncFolder(join(root, agent));
  }
  await syncFolder(root);
  return files;
}

/** A rename cannot replace a folder with files, so the target is moved to `old` first. */
async function swapIn(target: string, tempFolder: string, old: string): Promise<void> {
  if (!existsSync(target)) return rename(tempFolder, target);
  await rename(target, old);
  await rename(tempFolder, target).catch(async (error: unknown) => {
    await rename(old, target);
    throw error;
  });
  await rm(old, { recursive: true, force: true });
}
