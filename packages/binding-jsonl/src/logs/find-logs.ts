import { type Dirent, statSync } from 'node:fs';
import { readdir, realpath, stat } from 'node:fs/promises';
import { basename, join, sep } from 'node:path';

import { groupBy, ignoreErrors } from '@aepkit/utils';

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
  /** `path` without links to folders. It stays the same if such a link is changed. */
  readonly realPath: string;
}

/**
 * Maximum number of logs in a group, whose Events are merged. A session with more logs gets several
 * groups.
 */
const MAX_MERGED = 64;

/**
 * Returns the logs at these paths, in reading order. A folder stands for every log under it. Logs
 * that different agents wrote for the same session are grouped together.
 * @param onLeftOut receives each file that is not a log
 * @throws {@link JsonlLogsError} `unreadable`
 */
export async function findLogs(
  paths: readonly string[],
  onLeftOut?: (path: string) => void,
): Promise<LogFiles[][]> {
  const groups: LogFiles[][] = [];
  for (const path of paths) {
    const logs: Omit<Log, 'realPath'>[] = [];
    if (await isFolder(path)) for await (const log of walkLogs(path, { onLeftOut })) logs.push(log);
    else logs.push({ path, files: [path] });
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

function* groupBySession(logs: readonly Omit<Log, 'realPath'>[]): Generator<LogFiles[]> {
  // Events about an agent belong to no session, so there is nothing to merge.
  const bySession = groupBy(logs, ({ path }) =>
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

/** A file or folder, as it was reached and as it really is. */
interface Place {
  readonly path: string;
  readonly realPath: string;
}

/**
 * Yields every log below a folder once, sorted by name. What symbolic links lead to comes last,
 * under its real path. A link to a folder that contains the start is left out.
 */
export async function* walkLogs(root: string, options: WalkOptions = {}): AsyncGenerator<Log> {
  const { onLeftOut, onUnreadable } = options;
  const realRoot = await realpath(root).catch((error: unknown) => {
    throw readError(error, root);
  });
  const seen = new Set<string>();
  const links: string[] = [];

  function isNew({ realPath }: Place): boolean {
    if (seen.has(realPath)) return false;
    seen.add(realPath);
    return true;
  }

  async function* walk(folder: Place): AsyncGenerator<Log> {
    if (!isNew(folder)) return;
    const listing = await listFolder(folder, onLeftOut);
    yield* listing.logs.filter(isNew);
    for (const link of listing.links) links.push(link);
    for (const subfolder of listing.folders) yield* walkSubfolder(subfolder);
  }

  async function* walkSubfolder(folder: Place): AsyncGenerator<Log> {
    try {
      yield* walk(folder);
    } catch (error) {
      if (onUnreadable === undefined || !(error instanceof JsonlLogsError)) throw error;
      onUnreadable(error);
    }
  }

  yield* walk({ path: root, realPath: realRoot });
  // The loop also visits the links that it finds on its way.
  for (const link of links) {
    const realPath = await realpath(link).catch(() => link);
    const stats = await stat(realPath).catch(() => undefined);
    const target = { path: realPath, realPath };
    // Anything else may be a pipe or a device, which never ends.
    if (stats?.isFile() === true && findLogName(basename(link)) !== undefined) {
      if (isNew(target)) yield { ...target, files: [realPath] };
    } else if (stats?.isDirectory() === true && !realRoot.startsWith(join(realPath, sep))) {
      yield* walkSubfolder(target);
    } else {
      onLeftOut?.(link);
    }
  }
}

/** Sorts the entries of one folder by what they are. */
async function listFolder(folder: Place, onLeftOut: WalkOptions['onLeftOut']) {
  const entries = await readdir(folder.path, { withFileTypes: true }).catch((error: unknown) => {
    throw readError(error, folder.path);
  });
  entries.sort((a, b) => (a.name < b.name ? -1 : 1));
  const toPath = ({ name }: Dirent): string => join(folder.path, name);
  const toPlace = (name: string): Place => ({
    path: join(folder.path, name),
    realPath: join(folder.realPath, name),
  });

  const others = entries.filter((entry) => !entry.isDirectory());
  const byLog = groupBy(others, (entry) =>
    isRegularFile(folder.path, entry) ? findLogName(entry.name) : undefined,
  );
  const logs: Log[] = [];
  const links: string[] = [];
  for (const [name, parts] of byLog) {
    // A link with rotated files beside it is part of their log: some tools point it at the newest.
    if (name !== undefined && (parts.length > 1 || parts[0]?.isFile() === true)) {
      const log = toPlace(name);
      logs.push({ ...log, files: sortByAge(log.path, parts.map(toPath)) });
      continue;
    }
    for (const entry of parts) {
      if (entry.isSymbolicLink()) links.push(toPath(entry));
      else onLeftOut?.(toPath(entry));
    }
  }
  const folders = entries.filter((entry) => entry.isDirectory()).map(({ name }) => toPlace(name));
  return { logs, links, folders };
}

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
