import { type Dirent, statSync } from 'node:fs';
import { readdir, realpath, stat } from 'node:fs/promises';
import { basename, dirname, join, sep } from 'node:path';

import { AGENT_LOG_NAME, isRotatedName, LOG_EXTENSION } from '@aepkit/binding-jsonl/internal';
import { groupBy, ignoreErrors } from '@aepkit/utils';

import { JsonlLogsError, readError } from './errors.js';
import { findMissingFiles } from './missing-files.js';
import { STANDARD_INPUT } from './read-lines.js';

/** A log's files: the rotated ones, oldest first, then the current one. `-` is standard input. */
export type LogFiles = readonly string[];

export interface Log {
  /** Path of its current file, which may not exist. */
  readonly path: string;
  readonly files: LogFiles;
  /** `path` with folder symlinks resolved, so that it stays valid if one is retargeted. */
  readonly realPath: string;
}

/** Maximum number of logs to merge at once. A session with more is split into several groups. */
const MAX_MERGED = 64;

/**
 * Returns the logs at these paths in reading order, searching folders recursively. Logs that
 * different agents wrote for the same session are grouped together.
 *
 * @param onLeftOut called for each file that isn't a log
 * @param onMissing called where a store's folder lacks a file
 * @throws {@link JsonlLogsError} `unreadable` if a path can't be read
 */
export async function findLogs(
  paths: readonly string[],
  onLeftOut?: (path: string) => void,
  onMissing?: (error: JsonlLogsError) => void,
): Promise<LogFiles[][]> {
  const options = { onLeftOut, onMissing };
  const groups: LogFiles[][] = [];
  for (const path of paths) {
    const logs: Omit<Log, 'realPath'>[] = [];
    if (await isFolder(path)) for await (const log of walkLogs(path, options)) logs.push(log);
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

interface WalkOptions {
  /** Called for each file that isn't a log. */
  readonly onLeftOut?: ((path: string) => void) | undefined;
  /** Called where a store's folder lacks a file. */
  readonly onMissing?: ((error: JsonlLogsError) => void) | undefined;
  /** Called for each unreadable subfolder, which is then skipped. Without it, the walk throws. */
  readonly onUnreadable?: (error: JsonlLogsError) => void;
}

interface ResolvedPath {
  readonly path: string;
  readonly realPath: string;
}

/**
 * Yields every log under a folder once, sorted by name. Symlink targets come last, under their real
 * paths. Links to an ancestor of `root` are skipped.
 */
export async function* walkLogs(root: string, options: WalkOptions = {}): AsyncGenerator<Log> {
  const { onLeftOut, onUnreadable } = options;
  const realRoot = await realpath(root).catch((error: unknown) => {
    throw readError(error, root);
  });
  const seen = new Set<string>();
  const links: string[] = [];
  const findFiles = linkedFileFinder();

  function isNew({ realPath }: ResolvedPath): boolean {
    if (seen.has(realPath)) return false;
    seen.add(realPath);
    return true;
  }

  async function* walk(folder: ResolvedPath): AsyncGenerator<Log> {
    if (!isNew(folder)) return;
    const listing = await listFolder(folder, options);
    yield* listing.logs.filter(isNew);
    for (const link of listing.links) links.push(link);
    for (const subfolder of listing.folders) yield* walkSubfolder(subfolder);
  }

  async function* walkSubfolder(folder: ResolvedPath): AsyncGenerator<Log> {
    try {
      yield* walk(folder);
    } catch (error) {
      if (onUnreadable === undefined || !(error instanceof JsonlLogsError)) throw error;
      onUnreadable(error);
    }
  }

  yield* walk({ path: root, realPath: realRoot });
  // `links` grows during this loop, as linked folders are walked.
  for (const link of links) {
    const realPath = await realpath(link).catch(() => link);
    const stats = await stat(realPath).catch(() => undefined);
    const target = { path: realPath, realPath };
    // Anything else may be a pipe or a device, which never ends.
    if (stats?.isFile() === true && logNameOf(basename(link)) !== undefined) {
      if (isNew(target)) yield { ...target, files: await findFiles(realPath) };
    } else if (stats?.isDirectory() === true && !realRoot.startsWith(join(realPath, sep))) {
      yield* walkSubfolder(target);
    } else {
      onLeftOut?.(link);
    }
  }
}

/**
 * Returns a function that lists the files of a linked log, which is rotated next to its target.
 * Many links can point into one folder, so it reads each folder only once.
 */
function linkedFileFinder(): (target: string) => Promise<LogFiles> {
  const folders = new Map<string, Map<string, LogFiles>>();
  return async (target) => {
    const path = dirname(target);
    if (!folders.has(path)) {
      // A file can be readable even if its folder can't be listed.
      const listing = await listFolder({ path, realPath: path }, {}).catch(() => undefined);
      folders.set(path, new Map(listing?.logs.map((log) => [log.path, log.files])));
    }
    return folders.get(path)?.get(target) ?? [target];
  };
}

/** Partitions a folder's entries into logs, symlinks and subfolders. */
async function listFolder(folder: ResolvedPath, { onLeftOut, onMissing }: WalkOptions) {
  const entries = await readdir(folder.path, { withFileTypes: true }).catch((error: unknown) => {
    throw readError(error, folder.path);
  });
  entries.sort((a, b) => (a.name < b.name ? -1 : 1));
  const toPath = ({ name }: Dirent): string => join(folder.path, name);
  const resolveEntry = (name: string): ResolvedPath => ({
    path: join(folder.path, name),
    realPath: join(folder.realPath, name),
  });

  const fileEntries = entries.filter((entry) => !entry.isDirectory());
  const names = fileEntries.map(({ name }) => name);
  for (const error of findMissingFiles(folder.path, names)) onMissing?.(error);
  const byLog = groupBy(fileEntries, (entry) =>
    isRegularFile(folder.path, entry) ? logNameOf(entry.name) : undefined,
  );
  const logs: Log[] = [];
  const links: string[] = [];
  for (const [name, parts] of byLog) {
    // A symlink next to rotated files is part of their log: some tools point it at the newest file.
    if (name !== undefined && (parts.length > 1 || parts[0]?.isFile() === true)) {
      const log = resolveEntry(name);
      logs.push({ ...log, files: sortByAge(log.path, parts.map(toPath)) });
      continue;
    }
    for (const entry of parts) {
      if (entry.isSymbolicLink()) links.push(toPath(entry));
      else onLeftOut?.(toPath(entry));
    }
  }
  const folders = entries
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => resolveEntry(name));
  return { logs, links, folders };
}

function isRegularFile(folder: string, entry: Dirent): boolean {
  return entry.isFile() || ignoreErrors(() => statSync(join(folder, entry.name)).isFile()) === true;
}

/** Returns the name of the log that a file belongs to. */
function logNameOf(file: string): string | undefined {
  if (file.endsWith(LOG_EXTENSION)) return file;
  const name = /^.*\.jsonl(?=[.-])/s.exec(file)?.[0];
  return name !== undefined && isRotatedName(file, name) ? name : undefined;
}

/**
 * Sorts a log's files, oldest first. Uses the names if the rotated files are all numbered or all
 * dated. The modification time is only a fallback, because copying a file can change it.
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
