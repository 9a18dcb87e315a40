import { type Dirent, statSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';

import { ignoreErrors } from '@aepkit/utils';

import { JsonlLogsError, readError } from '../errors.js';
import { AGENT_LOG_NAME, isRotatedName, LOG_EXTENSION } from '../file-names.js';
import { STANDARD_INPUT } from './read-lines.js';

/**
 * Files of one log: the rotated ones, oldest first, then the current one. `-` is standard input.
 */
export type LogFiles = readonly string[];

/** A log in a folder. */
export interface Log {
  /** Path of its current file, which may not exist. */
  readonly path: string;
  readonly files: LogFiles;
}

/**
 * Maximum number of logs in a group, whose Events are merged. A session with more logs gets several
 * groups.
 */
const MAX_MERGED = 64;

/**
 * Returns the logs that the paths name, in the order to read them. A folder stands for all logs
 * below it. Logs of one session, by different agents, are in one group.
 *
 * @param onLeftOut receives each file that is not a log
 * @throws {@link JsonlLogsError} `unreadable`
 */
export async function findLogs(
  paths: readonly string[],
  onLeftOut?: (path: string) => void,
): Promise<LogFiles[][]> {
  const groups: LogFiles[][] = [];
  for (const path of paths) {
    const logs = (await isFolder(path))
      ? await Array.fromAsync(walkLogs(path, { onLeftOut }))
      : [{ path, files: [path] }];
    for (const group of groupBySession(logs)) groups.push(group);
  }
  return groups;
}

async function isFolder(path: string): Promise<boolean> {
  if (path === STANDARD_INPUT) return false;
  const stats = await stat(path).catch((error: unknown) => {
    throw readError(error, path);
  });
  return stats.isDirectory();
}

function* groupBySession(logs: readonly Log[]): Generator<LogFiles[]> {
  // Events about an agent belong to no session, so there is nothing to merge.
  const bySession = Map.groupBy(logs, ({ path }) =>
    basename(path) === AGENT_LOG_NAME ? path : basename(path),
  );
  for (const name of [...bySession.keys()].sort()) {
    const group = bySession.get(name) ?? [];
    while (group.length > 0) yield group.splice(0, MAX_MERGED).map(({ files }) => files);
  }
}

/** Options of {@link walkLogs}. */
interface WalkOptions {
  /** Receives each file that is not a log. */
  readonly onLeftOut?: ((path: string) => void) | undefined;
  /** Receives the error of a subfolder, which is then left out. Default: the error is thrown. */
  readonly onUnreadable?: (error: JsonlLogsError) => void;
}

/**
 * Yields every log below a folder, sorted by name. Does not follow symbolic links to folders, which
 * could lead back to the start.
 */
export async function* walkLogs(folder: string, options: WalkOptions = {}): AsyncGenerator<Log> {
  const { onLeftOut, onUnreadable } = options;
  const entries = await readdir(folder, { withFileTypes: true }).catch((error: unknown) => {
    throw readError(error, folder);
  });
  entries.sort((a, b) => (a.name < b.name ? -1 : 1));

  const fileEntries = entries.filter((entry) => !entry.isDirectory());
  const byLog = Map.groupBy(fileEntries, (entry) =>
    isRegularFile(folder, entry) ? findLogName(entry.name) : undefined,
  );
  for (const [log, parts] of byLog) {
    const files = parts.map(({ name }) => join(folder, name));
    if (log === undefined) {
      for (const file of files) onLeftOut?.(file);
      continue;
    }
    const path = join(folder, log);
    yield { path, files: sortByAge(path, files) };
  }

  for (const entry of entries) {
    if (!entry.isDirectory()) continue;
    try {
      yield* walkLogs(join(folder, entry.name), options);
    } catch (error) {
      if (onUnreadable === undefined || !(error instanceof JsonlLogsError)) throw error;
      onUnreadable(error);
    }
  }
}

/** A link may lead to a pipe or a device, which never ends. */
function isRegularFile(folder: string, entry: Dirent): boolean {
  return entry.isFile() || ignoreErrors(() => statSync(join(folder, entry.name)).isFile()) === true;
}

/** Returns the name of the log that a file belongs to. */
function findLogName(file: string): string | undefined {
  if (file.endsWith(LOG_EXTENSION)) return file;
  const name = /^.*?\.jsonl(?=[.-])/s.exec(file)?.[0];
  return name !== undefined && isRotatedName(file, name) ? name : undefined;
}

/**
 * Sorts the files of a log by age. The names decide if all rotated files have a number, or all have
 * a date. The time of the last change decides only otherwise, because copying a file can change
 * that time.
 *
 * @param files sorted by name
 */
function sortByAge(current: string, files: readonly string[]): LogFiles {
  const rotated = files.filter((file) => file !== current);
  const suffix = (file: string): string => file.slice(current.length + 1);
  const changedAt = (file: string): number => ignoreErrors(() => statSync(file).mtimeMs) ?? 0;
  // `log.2` is older than `log.1`. Eight digits are a date, and those names are in order already.
  if (rotated.every((file) => /^\d{1,7}$/.test(suffix(file)))) {
    rotated.sort((a, b) => Number(suffix(b)) - Number(suffix(a)));
  } else if (!rotated.every((file) => /^\d{8}/.test(suffix(file)))) {
    rotated.sort((a, b) => changedAt(a) - changedAt(b));
  }
  return files.includes(current) ? [...rotated, current] : rotated;
}
