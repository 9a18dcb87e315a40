// A session that has lasted for months spans more partitions than one statement can lock, or plan
// in reasonable time. So its span is cut into slices, which are searched one by one.
import type { SeqPosition } from '@aepkit/envelope';
import { compareStored, type StoredPosition } from '@aepkit/envelope/internal';
import { ANCHORED, type ReplayWindow, SEQUENCED, UPPER_BOUND } from '@aepkit/hub/internal';

import type { Query } from './database.js';
import type { Span } from './spans.js';
import { digestName } from './sql.js';

export interface Window extends ReplayWindow {
  readonly name: string;
  /** Roughly how many wanted Events it has. 0 only if it has none. */
  readonly weight: number;
  /** The highest position that retention has removed. */
  readonly expired: SeqPosition;
}

interface Source extends Pick<Window, 'name' | 'session' | 'expired'> {
  readonly events: number;
  readonly is_start_unknown: boolean;
}

/** The first `count` positions among a source's Events of one kind, from one end. */
interface Search {
  readonly session: number;
  readonly kind: number;
  readonly order: 'ASC' | 'DESC';
  readonly count: number;
}

/** The sources of the sessions in $1 that had begun by the offset $2. */
const SOURCES = `
  SELECT
    name,
    session,
    events,
    json_build_object('epoch', expired_epoch, 'seq', expired_seq) AS expired,
    NOT start_known AND expired_seq < 0 AS is_start_unknown
  FROM aepkit.sessions
  WHERE name_key = ANY ($1)
    AND source IS NOT NULL
    AND first_pos <= $2`;

/** A {@link Search} in the slice from $3 to $4. If $6 to $8 are set, it ends at that position. */
const selectPositions = (order: Search['order']): string => `
  SELECT epoch, seq, pos AS offset
  FROM aepkit.events
  WHERE session = $1
    AND kind = $2
    AND pos BETWEEN $3 AND $4
    AND ($6::bigint IS NULL OR (epoch, seq, pos) ${order === 'ASC' ? '<' : '>'} ($6, $7, $8))
  ORDER BY epoch ${order}, seq ${order}, pos ${order}
  LIMIT $5`;

/** Cuts a span into slices of at most `length` offsets. */
export function toSlices({ first, last }: Span, length: number): Span[] {
  const slices: Span[] = [];
  for (let at = first; at <= last; at += length) {
    slices.push({ first: at, last: Math.min(last, at + length - 1) });
  }
  return slices;
}

/** Finds the same windows as `selectWindows` in `replay.ts`, with a replay depth of `buffer`. */
export async function findWindows(
  query: Query,
  names: readonly string[],
  slices: readonly Span[],
  buffer: number,
): Promise<Window[]> {
  const sources = await query<Source>(SOURCES, names.map(digestName), slices.at(-1)?.last);
  const windows: Window[] = [];
  for (const { name, session, events, expired, is_start_unknown } of sources) {
    const find = (kind: number, order: Search['order'], count: number) =>
      findPositions(query, slices, { session, kind, order, count });
    const lowest = is_start_unknown ? await find(SEQUENCED, 'ASC', 1) : [];
    const highest = events >= buffer ? await find(SEQUENCED, 'DESC', buffer + 1) : [];
    const foreign = buffer < UPPER_BOUND ? await find(ANCHORED, 'DESC', buffer + 1) : [];
    windows.push({
      name,
      session,
      expired,
      weight: 1,
      unknownBefore: lowest[0],
      first: highest[buffer - 1],
      evicted: highest[buffer],
      evictedForeign: foreign[buffer],
    });
  }
  return windows;
}

async function findPositions(
  query: Query,
  slices: readonly Span[],
  { session, kind, order, count }: Search,
): Promise<StoredPosition[]> {
  const sql = selectPositions(order);
  const sign = order === 'ASC' ? 1 : -1;
  let found: StoredPosition[] = [];
  // Positions mostly follow the log, so in this order the later slices return next to nothing.
  for (const { first, last } of order === 'ASC' ? slices : slices.toReversed()) {
    const end = found[count - 1];
    const values = [session, kind, first, last, count, end?.epoch, end?.seq, end?.offset];
    const rows = await query<StoredPosition>(sql, ...values);
    found = [...found, ...rows].sort((a, b) => sign * compareStored(a, b)).slice(0, count);
  }
  return found;
}
