import { randomBytes } from 'node:crypto';
import { type FileHandle, lstat, open, opendir, readdir, realpath, rename, rm, rmdir } from 'node:fs/promises';
import { basename, dirname, join, relative, resolve } from 'node:path';

import { JsonlLog, JsonlWriteError, LOG_EXTENSION } from '@aepkit/binding-jsonl/writer';
import type { WireEvent } from '@aepkit/envelope';
import { makeFolder, syncFolder } from '@aepkit/spool/files';

import { CliError, EXIT } from '../command.js';

const PARTIAL = '.partial-';
const OLD = '.old-';

/** Folder that a killed export has left: its own unfinished one, or the old export that it was replacing. */
export type LeftOver = 'partial' | 'old';
/** Characters that are collected before they are written. Each write may open every file. */
const GATHERED_CHARS = 4_194_304;
/** Maximum number of files that are flushed to the disk in parallel. */
const MAX_PARALLEL_SYNCS = 16;

/** Target folder of an export. It appears when the export is complete. */
export interface ExportFolder {
  append(events: readonly WireEvent[]): Promise<void>;
  /** Flushes everything to the disk and renames the folder to its final name. Returns the number of files. */
  finish(): Promise<number>;
  /** Removes everything that was written. */
  discard(): Promise<void>;
}

/**
 * Starts an export into the folder `name`, in the layout of AEP-0003 §3.1. It is written next to `name` and renamed when it is complete, so that
 * `name` never has a part of an export.
 *
 * @param force replaces an earlier export in the folder. Folders with other files are always rejected
 * @param onLeftOver receives each folder that a killed export has left
 */
export async function openExportFolder(name: string, force: boolean, onLeftOver: (path: string, what: LeftOver) => void): Promise<ExportFolder> {
  if (name.endsWith(LOG_EXTENSION)) throw new CliError(`an export is a folder. To write one file, run: aep export - > ${name}`, EXIT.usage);
  const target = await realPathOf(resolve(name));
  await refuseUnusable(target, force);
  const parent = dirname(target);
  await usable(() => makeFolder(parent), parent);
  for (const found of await readdir(parent)) {
    if (found.startsWith(`${basename(target)}${PARTIAL}`)) onLeftOver(join(parent, found), 'partial');
    else if (found.startsWith(`${basename(target)}${OLD}`)) onLeftOver(join(parent, found), 'old');
  }
  const draft = `${target}${PARTIAL}${randomBytes(4).toString('hex')}`;
  await usable(() => makeFolder(draft), draft);
  const log = new JsonlLog({ root: draft, maxLineBytes: Infinity });
  let gathered: WireEvent[] = [];
  let chars = 0;
  const write = async (): Promise<void> => {
    const events = gathered;
    gathered = [];
    chars = 0;
    try {
      await log.append(events);
    } catch (error) {
      if (error instanceof JsonlWriteError) throw new CliError(`cannot write the export: ${error.message}`);
      throw error;
    }
  };
  return {
    async append(events) {
      for (const event of events) {
        gathered.push(event);
        chars += event.json.length;
      }
      if (chars >= GATHERED_CHARS) await write();
    },
    async finish() {
      await write();
      await log.close();
      const files = await usable(() => syncTree(draft), draft);
      await refuseUnusable(target, force);
      await usable(() => replace(draft, target), target);
      await syncFolder(parent);
      return files;
    },
    async discard() {
      await log.close().catch(() => undefined);
      await rm(draft, { recursive: true, force: true });
    },
  };
}

async function realPathOf(path: string): Promise<string> {
  return await realpath(path).catch(() => path);
}

async function refuseUnusable(target: string, force: boolean): Promise<void> {
  const facts = await lstat(target).catch(() => undefined);
  if (facts === undefined) return;
  if (!facts.isDirectory()) throw new CliError(`${target} is not a folder`, EXIT.usage);
  const inside = relative(target, await realPathOf(process.cwd()));
  if (inside === '' || !/^\.\.(?:[\\/]|$)/.test(inside)) throw new CliError(`cannot replace ${target} while you are in it. Name a folder inside it, such as ${join(target, 'export')}`, EXIT.usage);
  const entries = await usable(() => readdir(target), target);
  if (entries.length === 0) return;
  if (!force) throw new CliError(`${target} is not empty. --force replaces an earlier export`, EXIT.usage);
  const foreign = await firstForeign(target);
  if (foreign !== undefined) throw new CliError(`cannot replace ${target}: ${foreign} does not belong to an export`, EXIT.usage);
}

/** Returns the first file that does not belong to an export. If you mistype a folder, you must not lose it. */
async function firstForeign(target: string): Promise<string | undefined> {
  for await (const agent of await opendir(target)) {
    const folder = join(target, agent.name);
    if (!agent.isDirectory()) return folder;
    for await (const log of await opendir(folder)) if (!log.isFile() || !log.name.endsWith(LOG_EXTENSION)) return join(folder, log.name);
  }
  return undefined;
}

/** Flushes all files. Otherwise the folder could get its final name on the disk before its content is there. */
async function syncTree(root: string): Promise<number> {
  let files = 0;
  let pending: Promise<void>[] = [];
  for await (const agent of await opendir(root)) {
    const folder = join(root, agent.name);
    for await (const { name } of await opendir(folder)) {
      files += 1;
      pending.push(syncFile(join(folder, name)));
      if (pending.length < MAX_PARALLEL_SYNCS) continue;
      await Promise.all(pending);
      pending = [];
    }
    await Promise.all(pending);
    pending = [];
    await syncFolder(folder);
  }
  await syncFolder(root);
  return files;
}

async function syncFile(path: string): Promise<void> {
  let file: FileHandle | undefined;
  try {
    file = await open(path, 'r+');
    await file.sync();
  } finally {
    await file?.close();
  }
}

async function replace(draft: string, target: string): Promise<void> {
  const old = `${target}${OLD}${randomBytes(4).toString('hex')}`;
  try {
    // POSIX can rename over an empty folder. Windows cannot.
    await rmdir(target);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'ENOENT') {
      await rename(target, old);
      try {
        await rename(draft, target);
      } catch (failure) {
        await rename(old, target);
        throw failure;
      }
      await rm(old, { recursive: true, force: true });
      return;
    }
  }
  await rename(draft, target);
}

async function usable<T>(run: () => T | Promise<T>, path: string): Promise<T> {
  try {
    return await run();
  } catch (error) {
    if (error instanceof CliError) throw error;
    throw new CliError(`cannot use ${path}: ${error instanceof Error ? error.message : String(error)}`);
  }
}
