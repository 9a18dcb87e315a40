// A consumer's place is a cursor.
import type { LogOffset, ResolvedCursor } from '@aepkit/hub';
import {
  findFirst,
  isNextEvicted,
  readSelected,
  resolveCursor,
  type Selection,
  toCheckpoint,
} from '@aepkit/hub/internal';
import type { ReadableLog } from '@aepkit/plugin';

export interface Place {
  readonly cursor: string;
  readonly offset: LogOffset;
}

export interface Lag {
  /** How long ago the first Event after the place arrived, or 0 if there's none. */
  readonly lagSeconds: number;
  /** Whether Events after the place are gone. */
  readonly hasGap: boolean;
}

/**
 * Returns a place before every stored Event that has arrived since a time, in Unix milliseconds.
 * Being a real place, it's told of any deletion from now on.
 */
export async function findStart(log: ReadableLog, since: number | 'now' = 0): Promise<Place> {
  await log.shared?.sync();
  const cursor = log.cursor();
  const end = log.offset();
  if (since === 'now') return { cursor, offset: end };
  const oldest = ((await findFirst(log, end))?.offset ?? end + 1) - 1;
  const offset = Math.max(oldest, since > 0 ? ((await log.findOffset?.(since)) ?? 0) : 0);
  return offset < end ? { cursor: toCheckpoint(cursor, offset), offset } : { cursor, offset: end };
}

/** Returns when the first selected Event between a cursor and a later place arrived, if any. */
export async function findSkipped(
  log: ReadableLog,
  selection: Selection,
  cursor: string,
  { offset: upTo }: Place,
): Promise<number | undefined> {
  const after = (await resolveCursor(log, cursor))?.offset ?? 0;
  for await (const { offset = upTo } of readSelected(log, selection, after, upTo)) {
    return await log.findTime?.(offset - 1);
  }
  return undefined;
}

/** Returns whether a saved cursor is further on than a place. One that a restore undid isn't. */
export async function isAhead(log: ReadableLog, cursor: string, place: Place): Promise<boolean> {
  const saved = await resolveCursor(log, cursor);
  return saved !== undefined && !saved.hasGap && saved.offset > place.offset;
}

export async function measureLag(log: ReadableLog, cursor: string): Promise<Lag> {
  const saved = await resolveCursor(log, cursor);
  const arrival = await log.findTime?.(saved?.offset ?? 0);
  const lagMs = arrival === undefined ? 0 : Math.max(0, Date.now() - arrival);
  const hasGap = cursor !== '' && (saved === undefined || (await isMissing(log, saved)));
  return { lagSeconds: Math.round(lagMs / 1000), hasGap };
}

/** Returns whether retention has deleted Events after an offset, or an upstream has lost some. */
async function isMissing(log: ReadableLog, { offset, hasGap }: ResolvedCursor): Promise<boolean> {
  // On a quiet log, the place of a consumer that has had every Event expires too.
  if (offset >= log.offset()) return false;
  if (hasGap || (await log.findLoss(offset)) !== undefined) return true;
  return await isNextEvicted(log, offset);
}
