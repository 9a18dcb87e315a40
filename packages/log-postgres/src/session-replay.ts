// Lists sessions' positions, and reads their Events, for a replay in position order.
import { comparePositions, type SeqPosition } from '@aepkit/envelope';
import { compareStored, type StoredPosition } from '@aepkit/envelope/internal';
import type { Loss, Replayed } from '@aepkit/hub';
import { evictedError } from '@aepkit/hub/durable';
import {
  ANCHORED,
  type Direction,
  type Listing,
  Losses,
  MAX_LOSSES,
  MAX_POSITION,
  MIN_POSITION,
  type Page,
  type Place,
  type ReplayBounds,
  replayListings,
  SEQUENCED,
  storedEvent,
} from '@aepkit/hub/internal';

import type { Query } from './database.js';
import type { PageSizes } from './page-sizes.js';
import { groupBySpan, PARTITION_SIZE, PARTITIONS_PER_STEP, type Span, toSlices } from './spans.js';
import { digestName, escaped, HAS_TYPE, limitBytes } from './sql.js';

/** A listing has as many places as this many reads have Events. */
const READS_PER_LISTING = 10;
/** A lookup takes as long as scanning this many rows. */
const ROWS_PER_LOOKUP = 3;

/**
 * Selects a {@link Source} for each source of the sessions in $1.
 *
 * - $1: the {@link Search}es, as JSON
 * - $2 and $3: the first and last offset to look at
 * - $4: the prefixes of the wanted types, or NULL
 * - $5: the most places to take from each source and kind
 * - $6: whether it's a resume, which needs the unwanted places too
 */
const selectSources = (order: 'ASC' | 'DESC'): string => `
  SELECT
    n,
    session,
    events,
    json_build_object('epoch', expired_epoch, 'seq', expired_seq) AS expired,
    CASE WHEN $6 AND is_first THEN (
      SELECT json_build_object('epoch', epoch, 'seq', seq, 'offset', pos)
      FROM aepkit.events
      WHERE session = s.session
        AND kind = ${SEQUENCED}
        AND (epoch, seq) <= (low[1], low[2])
        AND pos BETWEEN $2 AND $3
      ORDER BY epoch DESC, seq DESC, pos DESC
      LIMIT 1
    ) END AS previous,
    (
      SELECT json_build_array(array_agg(epoch), array_agg(seq), array_agg(pos), array_agg(k), array_agg(skipped))
      FROM (VALUES (${SEQUENCED}), (${ANCHORED})) AS kinds (k), LATERAL (
        SELECT epoch, seq, pos, CASE WHEN NOT ${HAS_TYPE} THEN type END AS skipped
        FROM aepkit.events
        WHERE session = s.session
          AND kind = k
          AND (epoch, seq, pos) > (low[1], low[2], low[3])
          AND (epoch, seq, pos) < (high[1], high[2], high[3])
          AND (
            (epoch, seq) > (expired_epoch, expired_seq) -- O-48
            -- A command outlives its anchor, unless it would come before a gap marker (O-44).
            OR k = ${ANCHORED} AND (NOT $6 OR (low[1], low[2]) >= (expired_epoch, expired_seq))
          )
          AND pos BETWEEN $2 AND $3
          AND ($6 OR ${HAS_TYPE})
        ORDER BY epoch ${order}, seq ${order}, pos ${order}
        LIMIT $5
      ) AS e
    ) AS places
  FROM json_to_recordset($1) AS w (n int, key uuid, is_first bool, low bigint[], high bigint[]),
    -- The OFFSET makes it a lookup. A join would invite a scan, since $1 has no statistics.
    LATERAL (SELECT * FROM aepkit.sessions WHERE name_key = key OFFSET 0) AS s
  WHERE source IS NOT NULL`;

/**
 * The Events at the offsets $1, in that order. The planner rules out partitions by the range from
 * $2 to $3. It takes long to do so by the list, which is only for Events that are far apart.
 */
function selectEvents(distance: number, isScan: boolean): string {
  const events = 'SELECT pos, json FROM aepkit.events WHERE pos BETWEEN $2 AND $3';
  const lookUp = `LATERAL (${events} AND pos = wanted.pos OFFSET 0)`;
  const far = distance < PARTITION_SIZE ? lookUp : `(${events} AND pos = ANY ($1))`;
  const sql = `
    SELECT json
    FROM unnest($1::bigint[]) WITH ORDINALITY AS wanted (pos, n)
    LEFT JOIN ${isScan ? `(${events})` : far} AS e ON e.pos = wanted.pos
    ORDER BY n`;
  return limitBytes(sql, { canStop: !isScan });
}

const LOSSES = `
  SELECT pos, loss FROM aepkit.commits WHERE loss IS NOT NULL ORDER BY pos DESC LIMIT ${MAX_LOSSES}`;

/** A session's name, and the consumer's position in it. */
export type ResumePoint = readonly [session: string, after?: SeqPosition | undefined];

export interface SessionBounds extends ReplayBounds {
  readonly pageSizes: PageSizes;
}

type Column<T = number> = readonly T[] | null;

interface Source {
  readonly n: number;
  readonly session: number;
  readonly events: number;
  /** The highest position that retention has removed. */
  readonly expired: SeqPosition;
  readonly previous: StoredPosition | null;
  /** Columns are quicker to build than rows. */
  readonly places: readonly [
    epochs: Column,
    seqs: Column,
    offsets: Column,
    kinds: Column,
    skippedTypes: Column<string | null>,
  ];
}

/** A search for one session's places between two positions, which are both left out. */
interface Search {
  readonly name: string;
  readonly after: SeqPosition | undefined;
  readonly isFirst: boolean;
  low: StoredPosition;
  high: StoredPosition;
  places: Place[];
  previous?: StoredPosition & { readonly source: number };
  readonly sources: Map<number, Pick<Source, 'events' | 'expired'>>;
}

export async function* replaySessions(
  query: Query,
  pages: AsyncIterable<ResumePoint[]> | Iterable<ResumePoint[]>,
  bounds: SessionBounds & { readonly isResume: boolean },
): AsyncGenerator<readonly Replayed[]> {
  const { buffer: depth, upTo, wanted, pageSizes, isResume } = bounds;
  const types = bounds.typePrefixes?.map(escaped) ?? null;
  const isWanted = (name: string): boolean => wanted?.has(name) !== false;
  const listedPlaces = READS_PER_LISTING * pageSizes.events;

  /** A span can have more partitions than one statement can lock, so it goes slice by slice. */
  async function search(
    searches: readonly Search[],
    span: Span,
    direction: Direction,
    limit: number,
  ) {
    const slices = toSlices({ ...span, last: Math.min(span.last, upTo) }, pageSizes.sliceOffsets);
    const sql = selectSources(direction > 0 ? 'ASC' : 'DESC');
    for (const { first, last } of direction > 0 ? slices : slices.reverse()) {
      const values = [JSON.stringify(searches.map(toRecord)), first, last, types, limit, isResume];
      for (const source of await query<Source>(sql, ...values)) {
        const asked = searches[source.n];
        if (asked !== undefined) addSource(asked, source);
      }
      for (const each of searches) {
        each.places = each.places.sort((a, b) => direction * compareStored(a, b)).slice(0, limit);
        // Positions mostly follow the log, so with this bound later slices return next to nothing.
        const end = each.places[limit - 1];
        if (end !== undefined) each[direction > 0 ? 'high' : 'low'] = end;
      }
    }
  }

  function toListing(first: Search, span: Span, limit: number): Listing<Place> {
    const { name, after } = first;
    const sources = [...first.sources.values()];
    const expired = sources.map((source) => source.expired).filter(({ seq }) => seq >= 0);
    const list = async (from: StoredPosition, direction: Direction): Promise<Page<Place>> => {
      const range = direction > 0 ? { low: from } : { high: from };
      const next = { ...createSearch([name, after]), ...range, isFirst: false };
      await search([next], span, direction, listedPlaces);
      if (isOvertaken(first, next, direction > 0 ? from : (after ?? from))) {
        throw evictedError();
      }
      return { places: next.places, isLast: next.places.length < listedPlaces };
    };
    return {
      session: name,
      after,
      previous: first.previous,
      evicted: expired.sort(comparePositions).at(-1),
      events: sources.reduce((sum, { events }) => sum + events, 0),
      first: { places: first.places, isLast: first.places.length < limit },
      list,
    };
  }

  async function* listSessions(starts: readonly ResumePoint[]): AsyncGenerator<Listing<Place>> {
    // An unwanted session ends at once, without a gap marker.
    const asked = starts.map((start): ResumePoint => (isWanted(start[0]) ? start : [start[0]]));
    for (const { items, span } of await groupBySpan(query, asked, ([name]) => name)) {
      const searches = items.map(createSearch);
      // Most sessions are short. The long ones among many get further pages of their own.
      const limit = Math.max(pageSizes.sessions, Math.ceil(listedPlaces / items.length));
      await search(
        searches.filter(({ name }) => isWanted(name)),
        span,
        1,
        limit,
      );
      yield* searches.map((each) => toListing(each, span, limit));
    }
  }

  async function* listAll(): AsyncGenerator<Listing<Place>> {
    for await (const starts of pages) {
      while (starts.length > 0) yield* listSessions(starts.splice(0, pageSizes.sessions));
    }
  }

  const losses = new Losses();
  const rows = isResume ? await query<{ pos: number; loss: string }>(LOSSES) : [];
  for (const { pos, loss } of rows.reverse()) losses.add(pos, JSON.parse(loss) as Loss);
  const read = createReader(query, pageSizes);
  yield* replayListings({ depth, upTo, readPlaces: pageSizes.events, losses, read }, listAll());
}

function createSearch([name, after]: ResumePoint): Search {
  const low = { ...(after ?? MIN_POSITION), offset: -1 };
  return { name, after, isFirst: true, low, high: MAX_POSITION, places: [], sources: new Map() };
}

function toRecord({ name, isFirst, low, high }: Search, n: number): object {
  const toArray = ({ epoch, seq, offset }: StoredPosition) => [epoch, seq, offset];
  return { n, key: digestName(name), is_first: isFirst, low: toArray(low), high: toArray(high) };
}

function addSource(search: Search, row: Source): void {
  const { session: source, events, expired, previous, places } = row;
  search.sources.set(source, { events, expired });
  if (previous && compareStored(previous, search.previous ?? MIN_POSITION) > 0) {
    search.previous = { ...previous, source };
  }
  const [epochs, seqs, offsets, kinds, types] = places;
  for (const [i, offset] of offsets?.entries() ?? []) {
    search.places.push({
      epoch: epochs?.[i] ?? 0,
      seq: seqs?.[i] ?? 0,
      offset,
      source,
      isAnchored: kinds?.[i] === ANCHORED,
      skippedType: types?.[i] ?? undefined,
    });
  }
}

/** Whether a source has lost Events after a position since its first listing. */
function isOvertaken(first: Search, { sources }: Search, from: SeqPosition): boolean {
  return [...first.sources].some(([id, known]) => {
    const { expired = MAX_POSITION } = sources.get(id) ?? {};
    return comparePositions(expired, known.expired) > 0 && comparePositions(expired, from) > 0;
  });
}

function createReader(query: Query, { events }: PageSizes) {
  // A scan can't stop when a page is full in bytes, so it's only for Events that have been small.
  let wasPageWhole = false;
  return async function* (places: readonly Place[]) {
    for (let at = 0; at < places.length;) {
      const partitions = new Set<number>();
      const offsets = places
        .slice(at, at + events)
        .map(({ offset }) => offset)
        .filter(
          (offset) =>
            partitions.add(Math.floor(offset / PARTITION_SIZE)).size <= PARTITIONS_PER_STEP,
        );
      const first = Math.min(...offsets);
      const last = Math.max(...offsets);
      const isScan = wasPageWhole && last - first < ROWS_PER_LOOKUP * offsets.length;
      const sql = selectEvents(last - first, isScan);
      const rows = await query<{ json: string | null }>(sql, offsets, first, last);
      // The short page at the end of a list says nothing about the Events' size.
      if (rows.length < offsets.length) wasPageWhole = false;
      else if (rows.length === events) wasPageWhole = true;
      at += rows.length;
      yield rows.map(({ json }) => {
        if (json === null) throw evictedError();
        return storedEvent(json);
      });
    }
  };
}
