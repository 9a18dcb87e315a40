// No later file shows that the newest ones are missing, but what they've left behind does.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';

import type { LogOffset } from '@aepkit/hub';
import { LogError } from '@aepkit/hub/durable';
import { groupBy, ignoreErrors } from '@aepkit/utils';

import { splitBatches } from './batches.js';
import { IndexFile } from './index-file.js';
import type { Segment } from './segment.js';

/** An index, or an archive such as `….jsonl.gz`. A split's temporary files are gone by now. */
const LEFTOVER = /^(\d{10})-([\da-f]{8})[-.].*\b(?:index|jsonl(?:\.\w+)+)$/;

/** Where the log had got to. */
export interface Reach {
  readonly id: string;
  readonly number: number;
  readonly end: LogOffset;
}

interface Leftover extends Omit<Reach, 'end'> {
  readonly path: string;
}

/**
 * Returns undefined unless the log had files after `newest`, whose numbers must not be used again.
 *
 * @throws LogError if it can't tell where they ended, since it would then use their offsets again
 */
export function findLostReach(
  folders: readonly string[],
  newest: Segment | undefined,
): Reach | undefined {
  const leftovers = folders
    .flatMap(listLeftovers)
    .filter(
      ({ id, number }) =>
        newest === undefined || (number > newest.number && newest.tag.startsWith(id)),
    )
    .sort((a, b) => b.number - a.number);
  const [last] = leftovers;
  if (last === undefined) return undefined;
  const known = newest?.end ?? 0;
  let end = known;
  let isUnsure = false;
  for (const own of groupBy(leftovers, ({ number }) => number).values()) {
    const ownEnd = findEnd(own);
    isUnsure ||= ownEnd === undefined;
    end = Math.max(end, ownEnd ?? 0);
    // An archive that ends no later could be a stale one, with a higher number.
    if (end > known) break;
  }
  // If only an unreadable index is left of a file, one offset at least makes it a gap.
  if (isUnsure && end > 0) end += 1;
  return end > 0 ? { id: last.id, number: last.number, end } : undefined;
}

/** Returns where a file ended, going by all that it has left. */
function findEnd(own: readonly Leftover[]): LogOffset | undefined {
  const ends = own.flatMap(({ path }) => readEnd(path) ?? []);
  if (ends.length > 0) return Math.max(...ends);
  const archive = own.find(({ path }) => !path.endsWith('.index'));
  if (archive === undefined) return undefined;
  const message = `${archive.path} is the store's newest file, and can't be read. Unpack it, or move it away for good`;
  throw new LogError('corrupt', message);
}

function listLeftovers(folder: string): Leftover[] {
  return (ignoreErrors(() => readdirSync(folder)) ?? []).flatMap((name) => {
    const [, digits, id] = LEFTOVER.exec(name) ?? [];
    return id === undefined ? [] : { id, number: Number(digits), path: join(folder, name) };
  });
}

function readEnd(path: string): LogOffset | undefined {
  if (path.endsWith('.index')) return IndexFile.readEnd(path);
  return ignoreErrors(() => [...splitBatches(gunzipSync(readFileSync(path)), 0)].at(-1)?.end ?? 0);
}
