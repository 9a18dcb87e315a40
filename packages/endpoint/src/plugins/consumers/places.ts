// A consumer's place is a cursor, which is empty until the consumer has saved one.
import { dedupeKey } from '@aepkit/envelope';
import { attributesOf } from '@aepkit/envelope/internal';
import type { LogOffset } from '@aepkit/hub';
import { isEvicted, resolveCursor, toCheckpoint } from '@aepkit/hub/internal';
import type { ReadableLog } from '@aepkit/plugin';

import { httpError } from '../../http-statuses.js';

/** A consumer gets a cursor every few seconds, so its last Event is never this far past one. */
const MAX_SEARCHED_EVENTS = 1_000_000;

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
 * Returns the place after the Event with `lastKey`, which a consumer handled after `cursor`. If
 * there's a gap, or no such Event, it stays at the cursor: that repeats Events, but skips none.
 *
 * @throws RouteError if the cursor isn't one of this log
 */
export async function findPlace(
  log: ReadableLog,
  cursor: string,
  lastKey: string | undefined,
): Promise<Place> {
  // The consumer may have read its last Event from another replica.
  if (lastKey !== undefined) await log.shared?.sync();
  const start = await resolveCursor(log, cursor);
  if (start === undefined) throw httpError('invalid-request', "the cursor isn't one of this log");
  const end = { cursor: log.cursor(), offset: log.offset() };
  const offset =
    lastKey === undefined || start.hasGap
      ? undefined
      : await findEvent(log, lastKey, start.offset, end.offset);
  return offset === undefined
    ? { cursor, offset: start.offset }
    : { cursor: toCheckpoint(end.cursor, offset), offset };
}

async function findEvent(
  log: ReadableLog,
  key: string,
  after: LogOffset,
  upTo: LogOffset,
): Promise<LogOffset | undefined> {
  let searched = 0;
  try {
    for await (const chunk of log.replay({ type: 'offset', offset: after }, upTo)) {
      for (const step of chunk) {
        if (step.type === 'event' && dedupeKey(attributesOf(step.wire)) === key) return step.offset;
      }
      searched += chunk.length;
      if (searched > MAX_SEARCHED_EVENTS) break;
    }
  } catch (error) {
    if (!isEvicted(error)) throw error;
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
  const hasGap =
    cursor !== '' && (saved === undefined || saved.hasGap || (await isMissing(log, saved.offset)));
  return { lagSeconds: Math.round(lagMs / 1000), hasGap };
}

/** Returns whether retention has deleted Events after an offset, or an upstream has lost some. */
async function isMissing(log: ReadableLog, offset: LogOffset): Promise<boolean> {
  if (offset >= log.offset()) return false;
  if ((await log.findLoss(offset)) !== undefined) return true;
  const chunks = log.replay({ type: 'offset', offset }, log.offset())[Symbol.asyncIterator]();
  try {
    await chunks.next();
    return false;
  } catch (error) {
    if (isEvicted(error)) return true;
    throw error;
  } finally {
    await chunks.return?.();
  }
}
