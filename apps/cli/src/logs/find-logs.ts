import { statSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';

import { isRotatedName } from '@aepkit/binding-jsonl/follow';
import { AGENT_LOG_NAME, LOG_EXTENSION } from '@aepkit/binding-jsonl/writer';
import { ignoreErrors } from '@aepkit/utils';

import { unreadable } from '../command.js';

/**
 * Files of one log: the rotated ones, oldest first, then the current one. `-` is standard input.
 */
export type LogFiles = readonly string[];

/**
 * Maximum number of logs in a group, whose Events are merged. A session with more logs gets several
 * groups.
 */
const MAX_MERGED = 64;

/**
 * Returns the logs that the arguments name, in the order to read them. A folder stands for all logs
 * below it. Logs of one session, by different agents, are in one group.
 *
 * @param onLeftOut receives each file that is not a log
 */
export async function findLogs(
  paths: readonly string[],
  onLeftOut: (path: string) => void,
): Promise<LogFiles[][]> {
  const groups: LogFiles[][] = [];
  for (const root of paths) {
    const isFolder =
      root !== '-' &&
      (
        await stat(root).catch((error: unknown) => Promise.reject(unreadable(root, error)))
      ).isDirectory();
    const found = isFolder
      ? await Array.fromAsync(logsBelow(root, onLeftOut))
      : [{ path: root, files: [root] }];
    // Events about an agent belong to no session, so there is nothing to merge.
    const bySession = Map.groupBy(found, ({ path }) =>
      basename(path) === AGENT_LOG_NAME ? path : basename(path),
    );
    for (const [, logs] of [...bySession].sort(([a], [b]) => (a < b ? -1 : 1))) {
      while (logs.length > 0) groups.push(logs.splice(0, MAX_MERGED).map(({ files }) => files));
    }
  }
  return groups;
}

/**
 * Yields every log below a folder, sorted by name. `path` is its current file, which may not exist.
 * Does not follow symbolic links to folders, which could lead back to the start.
 */
export async function* logsBelow(
  folder: string,
  onLeftOut?: (path: string) => void,
): AsyncGenerator<{ readonly path: string; readonly files: LogFiles }> {
  const entries = await readdir(folder, { withFileTypes: true }).catch((error: unknown) =>
    Promise.reject(unreadable(folder, error)),
  );
  entries.sort((a, b) => (a.name < b.name ? -1 : 1));
  const byLog = Map.groupBy(
    entries.filter((entry) => !entry.isDirectory()),
    (entry) => {
      // A link may lead to a pipe or a device, which never ends.
      const isFile =
        entry.isFile() || ignoreErrors(() => statSync(join(folder, entry.name)).isFile());
      return isFile === true ? logName(entry.name) : undefined;
    },
  );
  for (const [log, members] of byLog) {
    const files = members.map(({ name }) => join(folder, name));
    if (log === undefined) files.forEach((file) => onLeftOut?.(file));
    else yield { path: join(folder, log), files: oldestFirst(join(folder, log), files) };
  }
  for (const entry of entries) {
    if (entry.isDirectory()) yield* logsBelow(join(folder, entry.name), onLeftOut);
  }
}

/** Returns the name of the log that a file belongs to. */
function logName(file: string): string | undefined {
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
function oldestFirst(current: string, files: readonly string[]): LogFiles {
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
