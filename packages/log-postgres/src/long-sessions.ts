// A session that has lasted for months spans more partitions than one statement can lock, or plan
// in reasonable time. So its span is cut into slices, which are searched one by one.
import type { SeqPosition } from '@aepkit/envelope';
import { compareStored, type StoredPosition } from '@aepkit/envelope/internal';
import type { Replayed } from '@aepkit/hub';
import {
  ANCHORED,
  maxPosition,
  type ReplayRun,
  type ReplayWindow,
  SEQUENCED,
  storedEvent,
  UPPER_BOUND,
} from '@aepkit/hub/internal';

import type { Query } from './database.js';
import type { PageSizes } from './page-sizes.js';
import { checkNotEvicted, lastOfFullPage, MERGE, type MergedRow, type Plan } from './runs.js';
import type { Span } from './spans.js';
import { digestName, PAGE_BYTES, unescaped } from './sql.js';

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

/** A slice in which nothing is left to replay below `next`. */
interface Pending extends Span {
  readonly next: StoredPosition;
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

/** Counts up to $5 Events of a run in the slice from $3 to $4. The run begins after $6 to $8. */
const COUNT_AFTER = `
  SELECT count(*)
  FROM (
    SELECT
    FROM aepkit.events
    WHERE session = $1
      AND kind = $2
      AND pos BETWEEN $3 AND $4
      AND (epoch, seq, pos) > ($6, $7, $8)
    ORDER BY epoch, seq, pos -- Favors the index of sessions.
    LIMIT $5
  ) AS later`;

/** Cuts a span into slices of at most `length` offsets. */
export function toSlices({ first, last }: Span, length: number): Span[] {
  const slices: Span[] = [];
  for (let at = first; at <= last; at += length) {
    slices.push({ first: at, last: Math.min(last, at + length - 1) });
  }
  return slices;
}

/**
 * Finds windows that give the same replay as those of `selectWindows` in `replay.ts`, for some
 * sessions and the consumer's positions in them, with a replay depth of `buffer`.
 */
export async function findWindows(
  query: Query,
  positions: ReadonlyMap<string, SeqPosition | undefined>,
  slices: readonly Span[],
  buffer: number,
): Promise<Window[]> {
  const names = Array.from(positions.keys(), digestName);
  const sources = await query<Source>(SOURCES, names, slices.at(-1)?.last);
  const windows: Window[] = [];
  for (const { name, session, events, expired, is_start_unknown } of sources) {
    const after = positions.get(unescaped(name));
    /** The depth only matters to a consumer who's that far behind, and counting is cheaper. */
    async function findHighest(kind: number): Promise<StoredPosition[]> {
      if (after === undefined) return [];
      // Anchored Events at the consumer's position are replayed too.
      const start = { ...after, offset: kind === ANCHORED ? -1 : UPPER_BOUND };
      if (!(await hasAtLeast(query, slices, { ...start, session, kind }, buffer))) return [];
      return findPositions(query, slices, { session, kind, order: 'DESC', count: buffer + 1 });
    }
    const lowest = is_start_unknown
      ? await findPositions(query, slices, { session, kind: SEQUENCED, order: 'ASC', count: 1 })
      : [];
    const highest = events >= buffer ? await findHighest(SEQUENCED) : [];
    const foreign = buffer < UPPER_BOUND ? await findHighest(ANCHORED) : [];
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

async function hasAtLeast(
  query: Query,
  slices: readonly Span[],
  { session, kind, epoch, seq, offset }: ReplayRun,
  count: number,
): Promise<boolean> {
  let missing = count;
  for (const { first, last } of slices.toReversed()) {
    const values = [session, kind, first, last, missing, epoch, seq, offset];
    const [row] = await query<{ count: number }>(COUNT_AFTER, ...values);
    missing -= row?.count ?? 0;
    if (missing === 0) return true;
  }
  return false;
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

/** Replays a long session. `types` has the prefixes of the wanted types, or is null. */
export async function* mergeSlices(
  query: Query,
  plan: Plan,
  { slices, pageSizes }: { readonly slices: readonly Span[]; readonly pageSizes: PageSizes },
  types: unknown,
): AsyncGenerator<readonly Replayed[]> {
  let pending = await findPending(query, plan.runs, slices, types);
  do {
    const runs = JSON.stringify(plan.runs);
    const read = ({ first, last }: Span) =>
      query<MergedRow>(MERGE, runs, last, pageSizes.events, types, first);
    const { page, rest } = await readPage(read, pending, pageSizes);
    await checkNotEvicted(query, runs);

    pending = rest;
    plan.runs = plan.runs.map((run) => ({ ...run, ...maxPosition(run, page.at(-1)) }));
    const steps = plan.markers.splice(0);
    for (const { json } of page) {
      steps.push({ type: 'event', wire: storedEvent(json) });
    }
    yield pending.length > 0 ? steps : [...steps, plan.end];
  } while (pending.length > 0);
}

/** Fills a page from all the slices that reach into it, and returns those that may have more. */
async function readPage(
  read: (slice: Span) => Promise<MergedRow[]>,
  pending: readonly Pending[],
  pageSizes: PageSizes,
): Promise<{ page: MergedRow[]; rest: Pending[] }> {
  let page: MergedRow[] = [];
  const seen = new Map<Pending, { positions: StoredPosition[]; isTruncated: boolean }>();
  for (const slice of pending) {
    const end = lastOfFullPage(page, pageSizes);
    if (end !== undefined && compareStored(slice.next, end) > 0) break;
    const rows = await read(slice);
    // A truncated slice fills a page by itself, so the page never goes past its last row.
    page = toPage([...page, ...rows].sort(compareStored), pageSizes);
    seen.set(slice, {
      positions: rows.map(({ epoch, seq, offset }) => ({ epoch, seq, offset })),
      isTruncated: lastOfFullPage(rows, pageSizes) !== undefined,
    });
  }

  const end = maxPosition(page.at(-1));
  const rest = pending.flatMap((slice) => {
    const found = seen.get(slice);
    if (found === undefined) return [slice];
    const next = found.positions.find((position) => compareStored(position, end) > 0);
    return next !== undefined || found.isTruncated ? [{ ...slice, next: next ?? end }] : [];
  });
  return { page, rest: rest.sort(byNext) };
}

/** Cuts rows off where {@link MERGE} would. */
function toPage(rows: readonly MergedRow[], pageSizes: PageSizes): MergedRow[] {
  const page: MergedRow[] = [];
  let earlier = 0;
  for (const row of rows) {
    if (page.length === pageSizes.events || earlier >= PAGE_BYTES) break;
    page.push({ ...row, earlier });
    earlier += Buffer.byteLength(row.json);
  }
  return page;
}

/** Returns the slices in which the runs have Events left, by their lowest position. */
export async function findPending(
  query: Query,
  runs: readonly ReplayRun[],
  slices: readonly Span[],
  types: unknown,
): Promise<Pending[]> {
  if (runs.length === 0) return [];
  const pending: Pending[] = [];
  for (const { first, last } of slices) {
    const [row] = await query<MergedRow>(MERGE, JSON.stringify(runs), last, 1, types, first);
    if (row !== undefined) pending.push({ first, last, next: maxPosition(row) });
  }
  return pending.sort(byNext);
}

function byNext(a: Pending, b: Pending): number {
  return compareStored(a.next, b.next);
}
