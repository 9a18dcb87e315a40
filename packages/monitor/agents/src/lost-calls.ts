import { closeSync, constants, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { ignoreErrors } from '@aepkit/utils';

/** The count of lost calls starts again after this long without a loss, in milliseconds. */
const WEEK_MS = 7 * 86_400_000;
/** The file keeps this size, so that a change needs no new room on a full disk. */
const FILE_BYTES = 1024;

/** Hook calls that a collector or a hook command could not store. */
export interface LostCalls {
  readonly count: number;
  /** Time of the last loss, in milliseconds since 1970. */
  readonly time: number;
  /** Cause of the last loss, for people. It does not quote the call. */
  readonly reason: string;
}

/**
 * Returns the calls that the collector of a hook folder has lost. Undefined if it has lost none for
 * a week.
 */
export function lostCalls(folder: string): LostCalls | undefined {
  const lost = ignoreErrors(
    () => JSON.parse(readFileSync(join(folder, 'lost.json'), 'utf8')) as LostCalls,
  );
  return Date.now() - (lost?.time ?? 0) < WEEK_MS ? lost : undefined;
}

/** Creates the file of {@link lostCalls} while the disk has room. Never throws. */
export function prepareLostCalls(folder: string): void {
  ignoreErrors(() =>
    writeFileSync(join(folder, 'lost.json'), '{}'.padEnd(FILE_BYTES), { mode: 0o600, flag: 'wx' }),
  );
}

/** Adds to {@link lostCalls}. Never throws. */
export function countLostCalls(folder: string, count: number, reason: string): void {
  const lost: LostCalls = {
    count: count + (lostCalls(folder)?.count ?? 0),
    time: Date.now(),
    reason,
  };
  ignoreErrors(() => {
    // Without O_TRUNC, which would give the room away.
    const file = openSync(join(folder, 'lost.json'), constants.O_WRONLY | constants.O_CREAT, 0o600);
    try {
      writeFileSync(file, JSON.stringify(lost).padEnd(FILE_BYTES));
    } finally {
      closeSync(file);
    }
  });
}
