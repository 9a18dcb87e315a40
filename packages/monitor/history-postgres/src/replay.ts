// `pos` is the offset of an Event. The replay depth, `buffer`, is the number of Events that a
// session replays. A run is the sorted list of the Events of one source and kind. The rules are in
// `replay-rules.ts` of `@aepkit/history`. A `SEQUENCED` Event has its own position. An `ANCHORED`
// ("foreign") one, such as a command, got the highest position of its session at its arrival.
import { lowestPositions, type SeqPosition, type StoredPosition } from '@aepkit/envelope';
import {
  ANCHORED,
  endOfUnknown,
  evictedError,
  highest,
  isExhausted,
  LogEvent,
  planRuns,
  type ReplayBounds,
  type ReplayWindow,
  SEQUENCED,
} from '@aepkit/history/rules';
import type { Replayed, ReplayFrom } from '@aepkit/hub';

import type { Query } from './database.js';
import { digestName, limitBytes, unescaped } from './sql.js';

const PAGE_EVENTS = 256;

/**
 * Returns SQL for the position and offset of one Event of the session `s`. It sorts the Events of a
 * kind by position, skips `skipped`, and takes the next.
 */
const landmark = (kind: number, order: string, skipped: string): string => `(
  SELECT json_build_object('epoch', epoch, 'seq', seq, 'offset', pos) FROM (
    SELECT epoch, seq, pos FROM events WHERE session = s.session AND kind = ${kind} AND pos <= $2
    ORDER BY epoch ${order}, seq ${order}, pos ${order} OFFSET ${skipped} LIMIT 1
  ) AS one)`;

/**
 * Returns a {@link ReplayWindow} for each source of a session. $1 is the digest of the session
 * name, $2 the highest offset, and $3 the replay depth.
 */
const WINDOWS = `SELECT session, CASE WHEN NOT start_known THEN ${landmark(SEQUENCED, 'ASC', '0')} END AS "unknownBefore",
    ${landmark(ANCHORED, 'DESC', '$3')} AS "evictedForeign",
    CASE WHEN events >= $3 THEN ${landmark(SEQUENCED, 'DESC', '$3 - 1')} END AS first,
    CASE WHEN events > $3 THEN ${landmark(SEQUENCED, 'DESC', '$3')} END AS evicted
  FROM sessions AS s WHERE name_key = $1 AND source IS NOT NULL AND first_pos <= $2`;

/**
 * Returns the next Events of several sorted runs in one order. Takes the runs, the highest offset,
 * and the number of Events.
 */
const MERGE = limitBytes(`
  SELECT e.* FROM json_to_recordset($1) AS run (session bigint, kind smallint, epoch bigint, seq bigint, "offset" bigint), LATERAL (
    SELECT epoch, seq, pos AS offset, json FROM events
    WHERE session = run.session AND kind = run.kind AND (epoch, seq, pos) > (run.epoch, run.seq, run.offset) AND pos <= $2 ORDER BY 1, 2, 3 LIMIT $3
  ) AS e ORDER BY 1, 2, 3 LIMIT $3`);

/** Reads stored Events for a consumer (AEP-0003 §5). See `EventLog.replay` in `@aepkit/hub`. */
export async function* replay(
  query: Query,
  from: ReplayFrom,
  bounds: ReplayBounds,
): AsyncGenerator<readonly Replayed[]> {
  switch (from.type) {
    case 'offset':
      yield* replayLog(query, from, bounds);
      break;
    case 'positions':
      for (const [session, after] of lowestPositions(from.positions)) {
        yield* replaySession(query, { session, after }, bounds);
      }
      break;
    case 'all':
      for (const session of await recentNames(query, bounds)) {
        yield* replaySession(query, { session }, bounds);
      }
      break;
  }
}

/** Returns the names with the latest commits, the oldest of these first. */
async function recentNames(
  query: Query,
  { sessions, upTo, wanted }: ReplayBounds,
): Promise<string[]> {
  const sql =
    'SELECT name FROM sessions WHERE last_pos IS NOT NULL AND first_pos <= $1 GROUP BY name ORDER BY max(last_pos) DESC LIMIT $2';
  const rows = await query<{ name: string }>(sql, upTo, sessions);
  const names = rows.map(({ name }) => unescaped(name));
  return names.filter((name) => wanted?.has(name) !== false).reverse();
}

/** Returns the highest position that was deleted of a session. */
export async function deletedPosition(
  query: Query,
  name: string,
): Promise<SeqPosition | undefined> {
  const [position] = await query<SeqPosition>(
    'SELECT epoch, seq FROM deleted WHERE name_key = $1 ORDER BY epoch DESC, seq DESC LIMIT 1',
    digestName(name),
  );
  return position;
}

async function* replayLog(
  query: Query,
  from: Extract<ReplayFrom, { type: 'offset' }>,
  { upTo, wanted }: ReplayBounds,
): AsyncGenerator<readonly Replayed[]> {
  // Unwanted Events come without `json` and count for the LIMIT. With the conditions in WHERE, one
  // statement could read the whole log.
  const sql =
    limitBytes(`SELECT pos, CASE WHEN admission = 'admitted' AND ($3::uuid[] IS NULL OR session IN (SELECT session FROM sessions WHERE name_key = ANY ($3)))
    THEN json END AS json FROM events WHERE pos > $1 AND pos <= $2 ORDER BY pos LIMIT ${PAGE_EVENTS}`);
  const names = wanted === undefined ? null : Array.from(wanted, digestName);
  let after = from.offset;
  while (after < upTo) {
    const rows = await query<{ pos: number; json: string | null }>(sql, after, upTo, names);
    if (from.skipEvicted !== true) await checkDeleted(query, 'last_pos > $1', after);
    after = rows.at(-1)?.pos ?? upTo;
    yield rows.flatMap(({ pos, json }) =>
      json === null ? [] : [{ type: 'event', event: new LogEvent(json, pos), offset: pos }],
    );
  }
}

async function* replaySession(
  query: Query,
  { session, after }: { readonly session: string; readonly after?: SeqPosition },
  { buffer, upTo, wanted }: ReplayBounds,
): AsyncGenerator<readonly Replayed[]> {
  const isWanted = wanted?.has(session) !== false;
  const windows = isWanted
    ? await query<ReplayWindow>(WINDOWS, digestName(session), upTo, buffer)
    : [];
  let runs = windows.flatMap((window) => planRuns(window, after));
  if (after !== undefined && windows.some((window) => isExhausted(window, after))) {
    // The gap marker names the first position that follows. Anchored Events have none of their own.
    const earliest = await query<StoredPosition>(
      MERGE,
      JSON.stringify(runs.filter(({ kind }) => kind === SEQUENCED)),
      upTo,
      1,
    );
    yield earliest.map(({ epoch, seq }) => ({ type: 'exhausted', session, epoch, seq }));
  }

  const sessionIds = windows.map((window) => window.session);
  while (runs.length > 0) {
    const rows = await query<StoredPosition & { json: string }>(
      MERGE,
      JSON.stringify(runs),
      upTo,
      PAGE_EVENTS,
    );
    await checkDeleted(query, 'session = ANY ($1)', sessionIds);
    const last = rows.at(-1);
    if (last === undefined) break;
    runs = runs.map((run) => ({ ...run, ...highest(run, last) }));
    yield rows.map(({ json, offset }) => ({ type: 'event', event: new LogEvent(json, offset) }));
  }

  const isUnknown = isWanted && windows.length === 0 && after !== undefined;
  yield [
    isUnknown
      ? endOfUnknown(session, after, await deletedPosition(query, session))
      : { type: 'session-end', session },
  ];
}

/**
 * Throws if a deleted session meets the condition. Call it after each read, because a replay must
 * not skip deleted Events silently.
 */
async function checkDeleted(query: Query, condition: string, value: unknown): Promise<void> {
  const deleted = await query(`SELECT FROM deleted WHERE ${condition} LIMIT 1`, value);
  if (deleted.length > 0) throw evictedError();
}
