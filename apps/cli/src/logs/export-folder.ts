import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { lstat, open, opendir, readdir, realpath, rename, rm } from 'node:fs/promises';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { Readable } from 'node:stream';

import { JsonlLog, LOG_EXTENSION } from '@aepkit/binding-jsonl/writer';
import type { WireEvent } from '@aepkit/envelope';
import { makeFolder, syncFolder } from '@aepkit/utils/files';

import { CliError, EXIT } from '../command.js';
import { say } from '../terminal.js';

/** Maximum number of files that are flushed to the disk in parallel. */
const MAX_PARALLEL_SYNCS = 16;

/**
 * Writes an export into the folder `name`, in the layout of AEP-0003 §3.1, and returns the number
 * of files. It is written next to `name` and renamed when it is complete, so that `name` never has
 * a part of an export.
 *
 * @param force replaces an earlier export in the folder. Folders with other files are always
 *   rejected
 */
export async function writeExport(
  name: string,
  force: boolean,
  batches: AsyncIterable<readonly WireEvent[]>,
): Promise<number> {
  if (name.endsWith(LOG_EXTENSION)) {
    throw new CliError(
      `an export is a folder. To write one file, run: aep export - > ${name}`,
      EXIT.usage,
    );
  }
  const target = await realpath(name).catch(() => resolve(name));
  const id = randomBytes(4).toString('hex');
  const draft = `${target}.partial-${id}`;
  await checkTarget(target, force);
  await reportLeftovers(target);
  makeFolder(draft);
  const log = new JsonlLog({ root: draft, maxLineBytes: Infinity });
  try {
    for await (const batch of batches) await log.append(batch);
    await log.close();
    const files = await syncTree(draft);
    // Files may have appeared there meanwhile.
    await checkTarget(target, force);
    await replace(target, draft, `${target}.old-${id}`);
    await syncFolder(dirname(target));
    return files;
  } finally {
    await log.close().catch(() => undefined);
    await rm(draft, { recursive: true, force: true });
  }
}

/** Names the folders that a killed export has left. */
async function reportLeftovers(target: string): Promise<void> {
  for (const name of await readdir(dirname(target)).catch(() => [])) {
    const advice = `${join(dirname(target), name)}. Move or delete it, unless an export is running`;
    if (name.startsWith(`${basename(target)}.partial-`)) {
      say(`aep: an unfinished export is in ${advice}`);
    }
    if (name.startsWith(`${basename(target)}.old-`)) {
      say(`aep: the export that an unfinished one was replacing is in ${advice}`);
    }
  }
}

/**
 * Throws unless the target is missing, empty, or with `force` looks like an export:
 * AGENT/SESSION.jsonl. A mistyped name must not cost you a folder.
 */
async function checkTarget(target: string, force: boolean): Promise<void> {
  const unusable = (reason: string): CliError =>
    new CliError(`cannot replace ${target}: ${reason}. Name a new folder`, EXIT.usage);
  const stats = await lstat(target).catch(() => undefined);
  if (stats === undefined) return;
  if (!stats.isDirectory()) throw unusable('it is not a folder');
  if (join(await realpath('.'), sep).startsWith(join(target, sep))) throw unusable('you are in it');
  for await (const agent of await opendir(target)) {
    if (!force) {
      throw new CliError(`${target} is not empty. --force replaces an earlier export`, EXIT.usage);
    }
    if (!agent.isDirectory()) throw unusable(`${agent.name} does not belong to an export`);
    for await (const log of await opendir(join(target, agent.name))) {
      if (!log.isFile() || !log.name.endsWith(LOG_EXTENSION)) {
        throw unusable(`${join(agent.name, log.name)} does not belong to an export`);
      }
    }
  }
}

/**
 * Flushes all files, and counts them. Otherwise the folder could get its final name on the disk
 * before its content is there.
 */
async function syncTree(root: string): Promise<number> {
  let files = 0;
  for (const agent of await readdir(root)) {
    const syncFile = async ({ name }: { readonly name: string }): Promise<void> => {
      // Windows flushes only files that are open for writing.
      const file = await open(join(root, agent, name), 'r+');
      await file.sync().finally(() => file.close());
      files += 1;
    };
    await Readable.from(await opendir(join(root, agent))).forEach(syncFile, {
      concurrency: MAX_PARALLEL_SYNCS,
    });
    await syncFolder(join(root, agent));
  }
  await syncFolder(root);
  return files;
}

/** A rename cannot replace a folder with files, so the target is moved to `old` first. */
async function replace(target: string, draft: string, old: string): Promise<void> {
  if (!existsSync(target)) return rename(draft, target);
  await rename(target, old);
  await rename(draft, target).catch(async (error: unknown) => {
    await rename(old, target);
    throw error;
  });
  await rm(old, { recursive: true, force: true });
}
