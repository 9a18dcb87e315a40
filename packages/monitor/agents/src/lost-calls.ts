import { constants, writeFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import { ignoreErrors, isCount, serial } from '@aepkit/utils';
import { readRegularTextFile } from '@aepkit/utils/files';

const FILE_NAME = 'lost.json';
/** The count resets after this long without a loss. */
const WEEK_MS = 7 * 86_400_000;
/** The file has a fixed size, so that it can be updated on a full disk. */
const FILE_BYTES = 1024;

/** Hook calls that a monitor or a hook command could not store. */
export interface LostCalls {
  readonly count: number;
  /** Time of the last loss, in milliseconds since 1970. */
  readonly time: number;
  /** A human-readable cause of the last loss. It never quotes the call. */
  readonly reason: string;
}

/** Returns a hook folder's lost calls, or undefined if there have been none for a week. */
export function lostCalls(folder: string): LostCalls | undefined {
  return parseLostCalls(ignoreErrors(() => readRegularTextFile(join(folder, FILE_NAME))));
}

function parseLostCalls(text = ''): LostCalls | undefined {
  const record = ignoreErrors(() => JSON.parse(text) as LostCalls | null);
  return isCount(record?.count) && Date.now() - record.time < WEEK_MS ? record : undefined;
}

/** Preallocates the file for {@link lostCalls} while the disk has space. Never throws. */
export function prepareLostCalls(folder: string): void {
  ignoreErrors(() =>
    writeFileSync(join(folder, FILE_NAME), '{}'.padEnd(FILE_BYTES), { mode: 0o600, flag: 'wx' }),
  );
}

const enqueue = serial();

/** Adds to {@link lostCalls}. It never rejects, and doesn't block the process if the disk hangs. */
export function countLostCalls(folder: string, count: number, reason: string): Promise<void> {
  const file = join(folder, FILE_NAME);
  return enqueue(async () => {
    const previous = parseLostCalls(ignoreErrors(() => readRegularTextFile(file)));
    const record: LostCalls = { count: count + (previous?.count ?? 0), time: Date.now(), reason };
    // O_TRUNC would release the preallocated space.
    const options = { flag: constants.O_WRONLY | constants.O_CREAT, mode: 0o600 };
    await writeFile(file, JSON.stringify(record).padEnd(FILE_BYTES), options).catch(
      () => undefined,
    );
  });
}
