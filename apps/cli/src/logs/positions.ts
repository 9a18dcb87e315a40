import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

import {
  type FollowItem,
  followJsonl,
  type JsonlFollower,
  type JsonlPosition,
} from '@aepkit/binding-jsonl/follow';
import type { PositionStore, SavedPosition } from '@aepkit/binding-sse/client';
import { stateFolder } from '@aepkit/config/folders';
import { ignoreErrors, isObject, own, serial } from '@aepkit/utils';
import { makeFolder, replaceFile } from '@aepkit/utils/files';

import { CliError, EXIT, unreadable } from '../command.js';

/** File in which `aep tail` remembers how far it has come. */
export interface PositionFile {
  readonly path: string;
  /** Whether this run starts from the positions in the file. Otherwise it only writes them. */
  readonly isResumed: boolean;
}

/** Returns the default path of the position file for a collector or a log, and a filter. */
export function defaultPositionFile(source: string, filter: string | undefined): string {
  const name = createHash('sha256')
    .update(JSON.stringify([source, filter ?? null]))
    .digest('hex')
    .slice(0, 16);
  return join(stateFolder(), `tail-${name}.json`);
}

/** Returns the store of positions in the sessions of a collector. Throws CliError. */
export async function sessionPositions({ path, isResumed }: PositionFile): Promise<PositionStore> {
  const keyOf = ({ source, session }: SavedPosition): string => JSON.stringify([source, session]);
  const saved = isResumed
    ? await readPositions<SavedPosition[]>(path, 'positions', (list) =>
        list.every(isSessionPosition),
      )
    : [];
  const positions = new Map(saved.map((position) => [keyOf(position), position]));
  return {
    load: () => Promise.resolve(saved),
    save(changed) {
      for (const position of changed) positions.set(keyOf(position), position);
      return writePositions(path, { positions: [...positions.values()] });
    },
  };
}

function isSessionPosition({ source, session, epoch, seq }: SavedPosition): boolean {
  return (
    typeof source === 'string' &&
    typeof session === 'string' &&
    Number.isSafeInteger(epoch) &&
    Number.isSafeInteger(seq)
  );
}

/** Wait between a change and writing the file, in milliseconds. */
const SAVE_AFTER_MS = 250;
/** Number of logs that add one millisecond to that wait: the file of many logs is large. */
const LOGS_PER_MS = 10;

/**
 * Returns the positions up to which logs have been shown, by the name of the log. Without a file,
 * they are only in memory. Throws CliError.
 */
export async function logPositions(file: PositionFile | undefined) {
  const positions = new Map(
    file?.isResumed === true
      ? Object.entries(await readPositions(file.path, 'logs', areLogPositions))
      : [],
  );
  const inOrder = serial();
  let timer: NodeJS.Timeout | undefined;
  let failure: Error | undefined;
  /**
   * Copies the position of the open log to `positions`. That is slower than reading a line, so
   * `save` calls it only before a write.
   */
  let update: (() => void) | undefined;

  async function save(): Promise<void> {
    clearTimeout(timer);
    timer = undefined;
    update?.();
    if (file !== undefined && positions.size > 0) {
      await inOrder(() => writePositions(file.path, { logs: Object.fromEntries(positions) }));
    }
  }

  /**
   * Yields the items of a log. The position after an item is taken only when the caller asks for
   * the next item or ends the iteration.
   */
  async function* track(log: string, follower: JsonlFollower): AsyncGenerator<FollowItem> {
    const takePosition = (): void => {
      const position = follower.position();
      if (position !== undefined) positions.set(log, position);
    };
    try {
      for await (const item of follower) {
        // The follower is already past this item, so a save must not take its position yet.
        update = undefined;
        yield item;
        update = takePosition;
        if (failure !== undefined) throw failure;
        timer ??= setTimeout(
          () => void save().catch((error: unknown) => (failure = error as Error)),
          SAVE_AFTER_MS + positions.size / LOGS_PER_MS,
        );
      }
    } finally {
      update = undefined;
      takePosition();
    }
  }

  return { positions, track, save };
}

/**
 * `followJsonl` throws if a position is invalid. It opens nothing until it is iterated, so any path
 * will do.
 */
function areLogPositions(logs: Record<string, JsonlPosition>): boolean {
  for (const from of Object.values(logs)) followJsonl('.', { from });
  return isObject(logs);
}

/** @param isValid gets unchecked JSON, and may throw */
async function readPositions<T>(
  path: string,
  member: string,
  isValid: (value: T) => boolean,
): Promise<T> {
  const text = await readFile(path, 'utf8').catch((error: unknown) =>
    Promise.reject(unreadable(path, error)),
  );
  const content = ignoreErrors((): unknown => JSON.parse(text));
  const positions = own(content, member) as T;
  if (own(content, 'version') === 1 && ignoreErrors(() => isValid(positions)) === true) {
    return positions;
  }
  throw new CliError(
    `${path} has no valid positions. Delete it to start from the beginning`,
    EXIT.usage,
  );
}

async function writePositions(path: string, content: object): Promise<void> {
  try {
    makeFolder(dirname(path));
    await replaceFile(path, JSON.stringify({ version: 1, ...content }));
  } catch (error) {
    throw new CliError(
      `cannot write the positions to ${path}: ${(error as Error).message}. Use --state or --no-resume`,
    );
  }
}
