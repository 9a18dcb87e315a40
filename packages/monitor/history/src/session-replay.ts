// Looks up one session's Events in position order. The rules are those of `SessionReplay`.
import { comparePositions, type SeqPosition } from '@aepkit/envelope';
import { compareStored, type StoredPosition } from '@aepkit/envelope/internal';
import type { Replayed } from '@aepkit/hub';
import { evictedError } from '@aepkit/hub/durable';
import {
  ANCHORED,
  MAX_POSITION,
  MIN_POSITION,
  type ReplayBounds,
  type ReplayScope,
  SEQUENCED,
  SessionReplay,
  type SessionStart,
  storedEvent,
} from '@aepkit/hub/internal';

import type { Database } from './database.js';
import type { PageSizes } from './page-sizes.js';
import { deletedPosition } from './positions.js';
import type { Read } from './reader.js';
import { NO_SOURCE } from './schema.js';
import { Merge, type ReadRows, sortedRun } from './sorted-run.js';

export type PagedBounds = ReplayBounds & { readonly pageSizes: PageSizes };

interface Source {
  readonly id: number;
  readonly source: string;
  readonly events: number;
}

const SOURCES = `SELECT session AS id, uri AS source, events FROM sessions JOIN sources USING (source)
  WHERE name = ? AND sessions.source <> ${NO_SOURCE} AND first_offset <= ? ORDER BY session`;
const DESCENDING = 'ORDER BY epoch DESC, seq DESC, offset DESC';
const PREVIOUS = `SELECT epoch, seq, offset FROM events WHERE session = ? AND kind = ${SEQUENCED}
  AND (epoch, seq) <= (?, ?) AND offset <= ? ${DESCENDING} LIMIT 1`;
const POSITIONS_BELOW = `SELECT offset, NULL, '', epoch, seq FROM events
  WHERE session = ? AND kind = ${SEQUENCED} AND (epoch, seq, offset) < (?, ?, ?) AND (epoch, seq) > (?, ?) AND offset <= ? ${DESCENDING}`;
/** A replay needs no sender, and reading it would cost time. */
const EVENTS_ABOVE = `SELECT offset, json, '', epoch, seq, type FROM events
  WHERE session = ? AND kind = ? AND (epoch, seq, offset) > (?, ?, ?) AND offset <= ? ORDER BY epoch, seq, offset`;

export function* replaySession(
  db: Database,
  session: string,
  after: SeqPosition | undefined,
  bounds: PagedBounds & Pick<ReplayScope, 'losses'>,
): Read<Replayed> {
  const { buffer: depth, upTo, typePrefixes, losses } = bounds;
  const sources = db.all<Source>(SOURCES, session, upTo);
  const known = after && findKnown(db, session, after, sources, upTo);
  const replay = new SessionReplay({ session, after, ...known }, { depth, upTo, losses });
  if (replay.mayReachDepth(sources.reduce((sum, { events }) => sum + events, 0))) {
    yield* applyDepth(db, replay, sources, bounds);
  }

  const merge = yield* openMerge(db, { ...replay.floor, offset: -1 }, sources, bounds);
  for (let next = merge.take(); next !== undefined; next = merge.take()) {
    const { row, source } = next;
    const { json, type, epoch, seq } = row;
    const isDue = replay.isDue(row, source === undefined);
    const marker = isDue && source !== undefined ? replay.advance(row, source, type) : undefined;
    if (marker !== undefined) yield marker;
    // `head` saves the hub from parsing the Event. An anchored one's position isn't its own.
    const head = source === undefined ? undefined : { type, source, session, epoch, seq };
    const isSkipped = !isDue || json === null || !hasPrefix(type, typePrefixes);
    yield isSkipped ? undefined : { type: 'event', wire: storedEvent(json, head) };
  }
  yield* replay.end();
}

export function hasPrefix(type: string, prefixes: ReplayBounds['typePrefixes']): boolean {
  return prefixes?.some((prefix) => type.startsWith(prefix)) ?? true;
}

function findKnown(
  db: Database,
  session: string,
  after: SeqPosition,
  sources: readonly Source[],
  upTo: number,
): Pick<SessionStart, 'previous' | 'evicted'> {
  const proofs = sources.flatMap(({ id, source }) => {
    const row = db.get<StoredPosition>(PREVIOUS, id, after.epoch, after.seq, upTo);
    return row === undefined ? [] : { ...row, source };
  });
  if (proofs.length > 0) return { previous: proofs.sort(compareStored).at(-1) };
  // A deletion also drops Events that are still on their way, so it can't rule out a gap.
  const deleted = deletedPosition(db, session) ?? MIN_POSITION;
  return comparePositions(after, deleted) < 0 ? { evicted: deleted } : {};
}

function* applyDepth(
  db: Database,
  replay: SessionReplay,
  sources: readonly Source[],
  { upTo, pageSizes }: PagedBounds,
): Read<never> {
  const { floor } = replay;
  const merge = new Merge(-1);
  for (const { id } of sources) {
    const read: ReadRows = ({ epoch, seq, offset }) =>
      db.arrays(POSITIONS_BELOW, id, epoch, seq, offset, floor.epoch, floor.seq, upTo);
    merge.add(sortedRun(MAX_POSITION, sources.length, read, pageSizes.stepItems));
    yield;
  }
  for (let next = merge.take(); next && replay.countBack(next.row); next = merge.take()) yield;
}

/** The number of sources is unbounded, so it pauses after each. */
function* openMerge(
  db: Database,
  start: StoredPosition,
  sources: readonly Source[],
  { upTo, pageSizes }: PagedBounds,
): Read<never, Merge> {
  const merge = new Merge();
  for (const { id, source } of sources) {
    for (const kind of [SEQUENCED, ANCHORED]) {
      const read: ReadRows = ({ epoch, seq, offset }) => {
        if (db.value('SELECT 1 FROM deleted WHERE session = ?', id) !== undefined) {
          throw evictedError();
        }
        return db.arrays(EVENTS_ABOVE, id, kind, epoch, seq, offset, upTo);
      };
      const run = sortedRun(start, sources.length, read, pageSizes.stepItems);
      merge.add(run, kind === SEQUENCED ? source : undefined);
    }
    yield;
  }
  return merge;
}
