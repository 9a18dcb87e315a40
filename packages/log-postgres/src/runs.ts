// Reads the runs of a replay by position in pages, for short sessions and long ones alike.
import type { StoredPosition } from '@aepkit/envelope/internal';
import type { Replayed } from '@aepkit/hub';
import { evictedError } from '@aepkit/hub/durable';
import { type ReplayRun, SEQUENCED } from '@aepkit/hub/internal';

import type { Query } from './database.js';
import type { PageSizes } from './page-sizes.js';
import { limitBytes, PAGE_BYTES } from './sql.js';

// Statements share these two conditions, so they have to use the same parameter numbers for them.

/** The type starts with (`^@`) one of the prefixes in $4, where NULL allows any type. */
export const HAS_TYPE = '($4::text[] IS NULL OR type ^@ ANY ($4))';
/** The offset is from $5 up to $2, which lets the planner rule out partitions (see `spans.ts`). */
export const IN_SPAN = 'pos BETWEEN $5 AND $2';

/** The runs in $1. Those with the same `plan` belong to one session name. */
const RUNS = `json_to_recordset($1)
  AS run (plan int, session bigint, kind smallint, epoch bigint, seq bigint, "offset" bigint)`;

/**
 * Returns the next Events of some runs, by session and position.
 *
 * - $1: the runs, as JSON
 * - $2: the last offset of their span
 * - $3: the most Events to return, and therefore to take from any one run
 * - $4: the prefixes of the wanted types, or NULL
 * - $5: the first offset of their span
 */
export const MERGE: string = limitBytes(`
  SELECT plan, e.*
  FROM ${RUNS}, LATERAL (
    SELECT epoch, seq, pos AS offset, json
    FROM aepkit.events
    WHERE session = run.session
      AND kind = run.kind
      AND (epoch, seq, pos) > (run.epoch, run.seq, run.offset)
      AND ${IN_SPAN}
      AND ${HAS_TYPE}
    ORDER BY 1, 2, 3
    LIMIT $3
  ) AS e
  ORDER BY 1, 2, 3, 4 -- plan, epoch, seq, offset
  LIMIT $3`);

/** The runs in $1 that retention has overtaken. `IS NOT TRUE` also catches a deleted session. */
const EVICTED_RUNS = `
  SELECT
  FROM ${RUNS}
  WHERE kind = ${SEQUENCED}
    AND (
      SELECT (expired_epoch, expired_seq) <= (run.epoch, run.seq)
      FROM aepkit.sessions
      WHERE session = run.session
    ) IS NOT TRUE`;

/** `earlier` is the size of the rows before this one, in bytes. */
export interface PageRow {
  readonly json: string;
  readonly earlier: number;
}

export type MergedRow = PageRow & StoredPosition & { readonly plan: number };

/** What is left to replay of one session. */
export interface Plan {
  /** The gap marker, until it's sent. */
  readonly markers: Replayed[];
  runs: readonly ReplayRun[];
  readonly weight: number;
  readonly end: Replayed;
}

/** Returns the last row if the page was cut off there. */
export function lastOfFullPage<Row extends PageRow>(
  rows: readonly Row[],
  pageSizes: PageSizes,
): Row | undefined {
  const last = rows.at(-1);
  const isFull =
    last !== undefined &&
    (rows.length === pageSizes.events || last.earlier + Buffer.byteLength(last.json) >= PAGE_BYTES);
  return isFull ? last : undefined;
}

/** Call it after a read, so that no Event is skipped in silence. */
export async function checkNotEvicted(query: Query, runs: string): Promise<void> {
  if ((await query(`${EVICTED_RUNS} LIMIT 1`, runs)).length > 0) throw evictedError();
}
