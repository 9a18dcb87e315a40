import type { Dirent } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';

import { isRotatedName } from '@aepkit/binding-jsonl/follow';
import { AGENT_LOG_NAME, LOG_EXTENSION } from '@aepkit/binding-jsonl/writer';

import { CliError, EXIT } from '../command.js';

/** Files of one log: the rotated ones, oldest first, then the current one. `-` is standard input. */
export type LogFiles = readonly string[];

/** Logs that are merged by time: those of one session, by different agents. */
export type LogGroup = readonly LogFiles[];

/** Maximum number of logs that are merged. More logs of a session are read after them. */
const MAX_MERGED = 64;

/**
 * Returns the logs that the arguments name, in the order to read them. A folder stands for all logs below it.
 *
 * @param onLeftOut receives each file that is not a log
 */
export async function findLogs(paths: readonly string[], onLeftOut: (path: string) => void): Promise<LogGroup[]> {
  const groups: LogGroup[] = [];
  for (const path of paths) {
    if (path === '-') {
      groups.push([['-']]);
      continue;
    }
    const stats = await stat(path).catch((error: unknown) => {
      throw new CliError(`cannot read ${path}: ${(error as Error).message}`, EXIT.usage);
    });
    if (stats.isDirectory()) groups.push(...(await groupsIn(path, onLeftOut)));
    else groups.push([[path]]);
  }
  return groups;
}

async function groupsIn(root: string, onLeftOut: (path: string) => void): Promise<LogGroup[]> {
  const byName = new Map<string, LogFiles[]>();
  for await (const { folder, name, files } of logsBelow(root, onLeftOut)) {
    // These Events are about an agent, not a session, so there is nothing to merge.
    const key = name === AGENT_LOG_NAME ? join(folder, name) : name;
    const logs = byName.get(key) ?? [];
    logs.push(files);
    byName.set(key, logs);
  }
  const groups: LogGroup[] = [];
  for (const key of [...byName.keys()].sort(compareText)) {
    const logs = byName.get(key) ?? [];
    for (let at = 0; at < logs.length; at += MAX_MERGED) groups.push(logs.slice(at, at + MAX_MERGED));
  }
  return groups;
}

/** A log in a folder. */
export interface FoundLog {
  readonly folder: string;
  /** Name of the current file. It may not exist. */
  readonly name: string;
  readonly files: LogFiles;
}

/** Yields every log below a folder, sorted by name. Does not follow symbolic links to folders, which could lead back to the start. */
export async function* logsBelow(root: string, onLeftOut: (path: string) => void = () => undefined): AsyncGenerator<FoundLog> {
  const folders = [root];
  for (let folder = folders.pop(); folder !== undefined; folder = folders.pop()) {
    const inside = folder;
    const entries: Dirent[] = await readdir(inside, { withFileTypes: true }).catch((error: unknown) => {
      throw new CliError(`cannot read ${inside}: ${(error as Error).message}`, EXIT.usage);
    });
    entries.sort((a, b) => compareText(a.name, b.name));
    const logs = new Map<string, string[]>();
    for (const entry of entries) {
      if (entry.isDirectory()) continue;
      const name = logName(entry.name);
      // A link may lead to a pipe or a device, which never ends.
      const isLog = name !== undefined && (entry.isFile() || (entry.isSymbolicLink() && (await isFile(join(folder, entry.name)))));
      if (!isLog) onLeftOut(join(folder, entry.name));
      else logs.set(name, [...(logs.get(name) ?? []), entry.name]);
    }
    for (const [name, names] of logs) yield { folder, name, files: (await inOrder(folder, name, names)).map((file) => join(inside, file)) };
    folders.push(...entries.filter((entry) => entry.isDirectory()).map((entry) => join(inside, entry.name)).reverse());
  }
}

async function isFile(path: string): Promise<boolean> {
  return (await stat(path).catch(() => undefined))?.isFile() === true;
}

/** Returns the name of the log that a file belongs to. */
function logName(file: string): string | undefined {
  if (file.endsWith(LOG_EXTENSION)) return file;
  const at = file.search(/\.jsonl[.-]/);
  const name = at < 0 ? undefined : file.slice(0, at + LOG_EXTENSION.length);
  return name !== undefined && isRotatedName(file, name) ? name : undefined;
}

/**
 * Sorts rotated files by age, and puts the current file last. Names show the age if all have a time, or all have a number. Otherwise the time of
 * the last change decides, which a copy does not preserve.
 */
async function inOrder(folder: string, name: string, files: readonly string[]): Promise<string[]> {
  const rotated = files.filter((file) => file !== name);
  const last = files.includes(name) ? [name] : [];
  if (rotated.length < 2) return [...rotated, ...last];
  const suffix = (file: string): string => file.slice(name.length + 1);
  if (rotated.every((file) => /^\d{8}/.test(suffix(file)))) return [...rotated.sort(compareText), ...last];
  if (rotated.every((file) => /^\d{1,7}$/.test(suffix(file)))) return [...rotated.sort((a, b) => Number(suffix(b)) - Number(suffix(a))), ...last];
  const changed = new Map<string, number>();
  for (const file of rotated) changed.set(file, (await stat(join(folder, file)).catch(() => undefined))?.mtimeMs ?? 0);
  return [...rotated.sort((a, b) => (changed.get(a) ?? 0) - (changed.get(b) ?? 0) || compareText(a, b)), ...last];
}

function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
