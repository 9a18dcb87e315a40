// A consumer's place is a cursor, which is empty until the consumer has saved one.
import { addToChecksum, type Checksum, EMPTY_CHECKSUM } from '@aepkit/client/internal';
import { attributesOf } from '@aepkit/envelope/internal';
import type { LogOffset, ResolvedCursor } from '@aepkit/hub';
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

/** What a consumer has handled since its cursor. */
export interface Handled extends Checksum {
  /** Whether its subscription has an Event. */
  readonly matches: (event: Attributes) => Promise<boolean>;
}

type Attributes = ReturnType<typeof attributesOf>;

/**
 * Returns the place after the Events that a consumer has handled since `cursor`. If there's a gap,
 * or the log has others there, as after a restore, it stays at the cursor: that repeats Events, but
 * skips none.
 *
 * @throws RouteError if the cursor isn't one of this log
 */
export async function findPlace(
  log: ReadableLog,
  cursor: string,
  handled: Handled | undefined,
): Promise<Place> {
  // The consumer may have read its last Event from another replica.
  if (handled !== undefined) await log.shared?.sync();
  const start = await resolveCursor(log, cursor);
  if (start === undefined) throw httpError('invalid-request', "the cursor isn't one of this log");
  if (handled === undefined || start.hasGap) return { cursor, offset: start.offset };
  const end = log.cursor();
  const offset = await findEnd(readMatching(log, start.offset, handled), handled);
  return offset === undefined
    ? { cursor, offset: start.offset }
    : { cursor: toCheckpoint(end, offset), offset };
}

/** Returns the offset after the handled Events, if the log has them. */
async function findEnd(
  events: ReturnType<typeof readMatching>,
  handled: Checksum,
): Promise<LogOffset | undefined> {
  let sum = EMPTY_CHECKSUM;
  let end: LogOffset | undefined;
  for await (const { event, offset } of events) {
    sum = addToChecksum(sum, event);
    // The second sum fits if all of the consumer's commands and acks were resends.
    if (sum.all === handled.all || sum.all === handled.withoutControl) end = offset;
    if (sum.count >= handled.count) break;
  }
  return end;
}

/** Reads up to the log's present end, and stops at an Event that's gone. */
async function* readMatching(log: ReadableLog, after: LogOffset, { matches }: Handled) {
  const chunks = log.replay({ type: 'offset', offset: after }, log.offset());
  let searched = 0;
  try {
    for await (const chunk of chunks) {
      for (const step of chunk) {
        if (step.type !== 'event') continue;
        const event = attributesOf(step.wire);
        if (await matches(event)) yield { event, offset: step.offset };
      }
      searched += chunk.length;
      if (searched > MAX_SEARCHED_EVENTS) return;
    }
  } catch (error) {
    if (!isEvicted(error)) throw error;
  }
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
