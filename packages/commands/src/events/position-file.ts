import { readFile } from 'node:fs/promises';
import { dirname } from 'node:path';

import type { PositionStore, SavedPosition } from '@aepkit/client/http';
import type { CursorStore } from '@aepkit/subscription-model/client';
import { errorMessage, ignoreErrors, isNonEmptyString, isObject, own } from '@aepkit/utils';
import { makeFolder, replaceFile, resolveLinks } from '@aepkit/utils/files';

import { CliError, EXIT, UsageError } from '../command.js';
import { isLogPositions, type LogPositionStore } from '../logs/index.js';

/** The file where `aep tail` saves its progress. */
export interface PositionFile {
  readonly path: string;
  /** Whether an earlier run has written the file. */
  readonly isResumed: boolean;
}

/** Stores per-session positions when tailing a collector. */
export async function openSessionStore({ path, isResumed }: PositionFile): Promise<PositionStore> {
  const saved = isResumed ? await readField(path, 'positions', isSessionPositions) : [];
  const positions = new Map(saved.map((position) => [sessionKey(position), position]));
  const isOptionalString = (value: unknown) => value === undefined || typeof value === 'string';
  let logCursor = isResumed ? await readField(path, 'logCursor', isOptionalString) : undefined;
  const write = () => writePositions(path, { positions: [...positions.values()], logCursor });
  return {
    load: () => Promise.resolve(saved),
    save(changed) {
      for (const position of changed) positions.set(sessionKey(position), position);
      return write();
    },
    loadCursor: () => logCursor,
    saveCursor(cursor) {
      logCursor = cursor;
      return write();
    },
  };
}

/** Stores the cursor when tailing with the subscription model. */
export async function openCursorStore({ path, isResumed }: PositionFile): Promise<CursorStore> {
  const saved = isResumed ? await readField(path, 'cursor', isNonEmptyString) : undefined;
  return { load: () => saved, save: (cursor) => writePositions(path, { cursor }) };
}

/** Stores file positions when tailing logs. */
export function createLogStore({ path, isResumed }: PositionFile): LogPositionStore {
  return {
    load: async () => (isResumed ? await readField(path, 'logs', isLogPositions) : {}),
    save: (logs) => writePositions(path, { logs }),
  };
}

function sessionKey({ source, session }: SavedPosition): string {
  return JSON.stringify([source, session]);
}

function isSessionPositions(value: unknown): value is SavedPosition[] {
  return Array.isArray(value) && value.every(isSessionPosition);
}

function isSessionPosition(value: unknown): boolean {
  return (
    isObject(value) &&
    typeof value.source === 'string' &&
    typeof value.session === 'string' &&
    Number.isSafeInteger(value.epoch) &&
    Number.isSafeInteger(value.seq)
  );
}

async function readField<T>(
  path: string,
  member: string,
  isValid: (value: unknown) => value is T,
): Promise<T> {
  const text = await readFile(path, 'utf8').catch((error: unknown) => {
    throw new UsageError(
      `cannot read ${path}: ${errorMessage(error)}. Check the path and its permissions`,
      { cause: error },
    );
  });
  const content = ignoreErrors((): unknown => JSON.parse(text));
  const positions = own(content, member);
  if (own(content, 'version') === 1 && isValid(positions)) return positions;
  throw new UsageError(`${path} has no valid positions. Delete it to start from the beginning`);
}

async function writePositions(path: string, content: object): Promise<void> {
  try {
    const file = await resolveLinks(path);
    makeFolder(dirname(file));
    await replaceFile(file, JSON.stringify({ version: 1, ...content }));
  } catch (error) {
    throw new CliError(
      `cannot write the positions to ${path}: ${errorMessage(error)}. Pass another file to --state`,
      EXIT.failure,
      { cause: error },
    );
  }
}
