// Replays sessions from the index, in position order (AEP-0003 §5).
import { comparePositions, positionOf, type SeqPosition } from '@aepkit/envelope';
import { attributesOf, compareStored, type StoredPosition } from '@aepkit/envelope/internal';
import type { LogOffset, Replayed } from '@aepkit/hub';
import { evictedError } from '@aepkit/hub/durable';
import { MIN_POSITION, unknownSessionEnd } from '@aepkit/hub/internal';
import { hasGapBefore } from '@aepkit/replay-buffer/internal';

import { NONE } from './index-file.js';
import { keyOfSession, type Part, type Row } from './index-part.js';
import { type Found, higher, type LogIndex, type ReadRow } from './log-index.js';

/** A row at its place in a replay. An Event without a position takes that of its anchor. */
interface Placed extends StoredPosition {
  readonly row: Row;
}

/** One session's Events, up to an offset. */
interface View {
  readonly index: LogIndex;
  readonly session: string;
  readonly upTo: LogOffset;
  /** How many Events a replay by position can have. */
  readonly depth: number;
  readonly sortedRows: number;
  readonly known?: Found;
}

/** Where a replay starts. */
interface Start {
  readonly isDue: (row: Placed) => boolean;
  readonly hasGap: boolean;
  /** The consumer's position, if it's below all that's stored. The next Event then decides. */
  readonly unconfirmed?: SeqPosition | undefined;
}

const EVERYTHING: Start = { isDue: () => true, hasGap: false };

/** @param after undefined to replay all that's stored, without gap markers */
export async function* replaySession(
  view: View,
  after: SeqPosition | undefined,
): AsyncGenerator<readonly Replayed[]> {
  const { index, session } = view;
  const [oldest] = index.partsWith(keyOfSession(session));
  const start = after === undefined ? EVERYTHING : await findStart(view, after);
  let { hasGap, unconfirmed } = start;
  const damageStart = findDamageStart(index);
  let previous = after;
  for await (const page of readInOrder(view, start.isDue, oldest)) {
    const steps: Replayed[] = [];
    for (const { row, wire } of page) {
      if (wire === undefined || attributesOf(wire).session !== session) {
        if (row.part.isExpired) throw evictedError();
        hasGap = after !== undefined;
        continue;
      }
      const position = positionOf(attributesOf(wire));
      if (position !== undefined && previous !== undefined) {
        const mayHaveGap = unconfirmed !== undefined || row.offset > damageStart;
        if (mayHaveGap && hasGapBefore(attributesOf(wire), previous)) hasGap = true;
        if (hasGap) steps.push({ type: 'exhausted', ...position });
        hasGap = false;
        unconfirmed = undefined;
        previous = position;
      }
      steps.push({ type: 'event', wire });
    }
    yield steps;
  }

  yield [toEnd(session, { hasGap, unconfirmed })];
}

/** Replays the rows that are due of every session, in the order in which the sessions began. */
export async function* replayAllSessions(
  index: LogIndex,
  isDue: (row: Row) => boolean,
): AsyncGenerator<readonly Replayed[]> {
  const { parts } = index;
  const sessions = await index.listSessions();
  function* rowsInOrder(): Generator<Row> {
    for (const entries of sessions) {
      const placed = entries.flatMap(createPlacer()).filter(({ row }) => isDue(row));
      for (const { row } of placed.sort(compareStored)) yield row;
    }
  }

  let current: string | undefined;
  const end = (): Replayed[] =>
    current === undefined ? [] : [{ type: 'session-end', session: current }];
  // Short sessions share a page, since a read for each would take several times as long.
  for await (const page of index.read(rowsInOrder())) {
    if (parts[0]?.isExpired === true) break;
    const steps: Replayed[] = [];
    for (const { wire } of page) {
      if (wire === undefined) continue;
      const { session } = attributesOf(wire);
      if (session !== current) steps.push(...end());
      current = session;
      steps.push({ type: 'event', wire });
    }
    yield steps;
  }
  if (parts[0]?.isExpired === true) throw evictedError();
  yield end();
}

/** The index doesn't list what was already unreadable, so only a jump in position gives it away. */
function findDamageStart({ parts }: LogIndex): LogOffset {
  return parts.find(({ segment }) => segment.isDamaged)?.after ?? Infinity;
}

function toEnd(session: string, { hasGap, unconfirmed }: Omit<Start, 'isDue'>): Replayed {
  if (hasGap) return { type: 'session-end', session, gap: true };
  if (unconfirmed !== undefined) return unknownSessionEnd(session, unconfirmed);
  return { type: 'session-end', session };
}

/**
 * Events beyond the announced depth count as evicted (AEP-0003 §5). So do those before an
 * upstream's loss, since a marker has to come before all of its session's Events.
 */
async function findStart(view: View, after: SeqPosition): Promise<Start> {
  const { depth } = view;
  let latest: Row[] = [];
  let isKnown = false;
  let lostBefore: SeqPosition = MIN_POSITION;
  for await (const { part, entry } of view.index.find(keyOfSession(view.session))) {
    lostBefore = higher(lostBefore, entry.lostBefore ?? MIN_POSITION);
    for (const row of part.rowsOf(entry)) {
      if (row.seq === NONE || row.offset > view.upTo) continue;
      if (comparePositions(row, after) > 0) latest.push(row);
      else isKnown = true;
    }
    latest.sort(compareStored);
    // One row beyond the depth is enough to show that the consumer is too far behind.
    latest = latest.slice(-(depth + 1));
  }

  const isTooFarBehind = latest.length > depth;
  const firstWithinDepth = isTooFarBehind ? latest[1] : undefined;
  const earliest = higher(lostBefore, firstWithinDepth ?? MIN_POSITION);
  const expected = { ...after, seq: after.seq + 1 };
  if (isTooFarBehind || comparePositions(expected, earliest) < 0) {
    return { isDue: (row) => comparePositions(row, earliest) >= 0, hasGap: true };
  }
  const unconfirmed = isKnown ? undefined : after;
  return { isDue: (row) => comesAfter(row, after), hasGap: false, unconfirmed };
}

/** An Event without a position follows its anchor, so one that's anchored at `after` is due. */
function comesAfter(placed: Placed, after: SeqPosition): boolean {
  const order = comparePositions(placed, after);
  return placed.row.seq === NONE ? order >= 0 : order > 0;
}

/** @param oldest the session's first part when the replay was planned */
async function* readInOrder(
  view: View,
  isDue: Start['isDue'],
  oldest: Part | undefined,
): AsyncGenerator<readonly ReadRow[]> {
  let isUnread = isDue;
  for (;;) {
    const rows = await findFirstRows(view, isUnread);
    // Checked after the lookup, which passes over the parts that have expired.
    if (oldest?.isExpired === true) throw evictedError();
    yield* view.index.read(rows.map(({ row }) => row));

    const lastOfFullPage = rows[view.sortedRows - 1];
    if (lastOfFullPage === undefined) return;
    isUnread = (row) => compareStored(row, lastOfFullPage) > 0;
  }
}

/** Returns the first rows that are due, in order. */
async function findFirstRows(
  { index, session, upTo, sortedRows, known }: View,
  isDue: Start['isDue'],
): Promise<Placed[]> {
  let rows: Placed[] = [];
  const place = createPlacer();
  for await (const found of index.find(keyOfSession(session), undefined, known)) {
    rows = rows.concat(place(found).filter((placed) => placed.offset <= upTo && isDue(placed)));
    rows.sort(compareStored);
    // Trimming after each part bounds the memory that a long session takes.
    rows = rows.slice(0, sortedRows);
  }
  return rows;
}

/** Pass a session's entries to the result, oldest first. */
function createPlacer(): (found: Found) => Placed[] {
  let anchor: SeqPosition = MIN_POSITION;
  return ({ part, entry }) =>
    Array.from(part.rowsOf(entry), (row) => {
      anchor = higher(anchor, row);
      const { epoch, seq } = row.seq === NONE ? anchor : row;
      return { epoch, seq, offset: row.offset, row };
    });
}
