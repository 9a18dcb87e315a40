import { hash } from 'node:crypto';

import type { PositionStore, SavedPosition } from '@aepkit/client/http';
import { comparePositions, positionOf, sessionKey } from '@aepkit/envelope';
import type { LogOffset } from '@aepkit/hub';
import { replayRemaining } from '@aepkit/hub/internal';
import type { ReadableLog } from '@aepkit/plugin';
import { BoundedMap } from '@aepkit/utils';

/** How far back in the log a restarted link looks for positions, at least. */
const RECENT_OFFSETS = 100_000;
/** As many as a client keeps track of. */
const MAX_SESSIONS = 10_000;
/** Stands for the digest of a filter, if there's none. */
const UNFILTERED = 'all';

export type ProgressLog = Pick<
  ReadableLog,
  'bookmark' | 'setBookmark' | 'offset' | 'replay' | 'shared' | 'deduplicatesAll'
>;

export interface ProgressOptions {
  readonly log: ProgressLog;
  readonly url: string;
  readonly filter: string | undefined;
  readonly hasCursors: boolean;
  /** Resolves to whether the log has every Event that the link has read so far. */
  readonly flush: () => Promise<boolean>;
  readonly onError: (error: unknown) => void;
}

/**
 * How far a link has read its upstream. The cursor is kept in the log, behind its Events. Once a
 * link has had a filter, its bookmark is `CURSOR DIGEST OFFSET`: the cursor, the filter that it's
 * valid for, and our log's offset when that filter was set.
 */
export class Progress implements PositionStore {
  positions: readonly SavedPosition[] = [];
  readonly #options: ProgressOptions;
  readonly #name: string;
  #cursor: string | undefined;
  #storedCursor: string | undefined;
  /** The bookmark's words after the cursor. */
  #scope: readonly string[] = [];

  private constructor(options: ProgressOptions) {
    this.#options = options;
    this.#name = `upstream ${options.url}`;
  }

  static async restore(options: ProgressOptions): Promise<Progress> {
    const { log, filter, hasCursors } = options;
    const progress = new Progress(options);
    const [cursor, ...scope] = (await log.bookmark(progress.#name))?.split(' ') ?? [];
    const digest = filter === undefined ? UNFILTERED : hash('sha256', filter, 'base64url');
    if (digest === (scope[0] ?? UNFILTERED)) {
      progress.#scope = scope;
      progress.#storedCursor = cursor;
      progress.#cursor = cursor === '' ? undefined : cursor;
    } else {
      progress.#scope = [digest, String(log.offset())];
      await progress.#store('');
    }
    // Positions stand in for a cursor, and show which sessions a gap has hit. A link without a
    // cursor may still have run before, so it can only start over and fill any holes if the log
    // recognizes all of its Events.
    const startsOver = hasCursors && log.deduplicatesAll === true && progress.#cursor === undefined;
    // The positions of an earlier filter's Events would skip some of this one's, or look like gaps.
    const start = Number(progress.#scope[1] ?? 0);
    if (!startsOver) progress.positions = await readPositions(log, start);
    return progress;
  }

  load(): readonly SavedPosition[] {
    return this.positions;
  }

  save(): void {
    // The link sets `positions` once, when its stream ends.
  }

  loadCursor(): string | undefined {
    return this.#cursor;
  }

  async saveCursor(text: string): Promise<void> {
    this.#cursor = text;
    // The rest of the text names later Events. It isn't worth a write, as the log drops repeats.
    const [cursor = ''] = text.split(' ');
    if (cursor === this.#storedCursor || !(await this.#options.flush())) return;
    await this.#store(cursor);
  }

  async #store(cursor: string): Promise<void> {
    const { log, onError } = this.#options;
    this.#storedCursor = cursor;
    // After a failure, the log still has an earlier cursor, which is just as safe.
    await log.setBookmark(this.#name, [cursor, ...this.#scope].join(' ')).catch(onError);
  }
}

/** Returns the highest position of each recently active session, among the Events after `start`. */
async function readPositions(log: ProgressLog, start: LogOffset): Promise<SavedPosition[]> {
  const upTo = log.offset();
  if (start >= upTo) return [];
  // Offsets can be far apart, so look further back until there are enough Events.
  for (let span = RECENT_OFFSETS; ; span *= 2) {
    const { positions, events } = await readRange(log, Math.max(start, upTo - span), upTo);
    if (events >= MAX_SESSIONS || span >= upTo - start) return positions;
  }
}

async function readRange(log: ProgressLog, offset: LogOffset, upTo: LogOffset) {
  const positions = new BoundedMap<SavedPosition>(MAX_SESSIONS);
  let events = 0;
  for await (const chunk of replayRemaining(log, offset, upTo)) {
    if (chunk === 'gap') continue;
    for (const { wire } of chunk) {
      const { event } = wire;
      events += 1;
      const position = positionOf(event);
      if (position === undefined) continue;
      const saved = { source: event.source, ...position };
      const key = sessionKey(saved);
      if (comparePositions(saved, positions.get(key) ?? saved) >= 0) positions.set(key, saved);
    }
  }
  return { positions: [...positions.values()], events };
}
