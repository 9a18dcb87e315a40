import { ANCHORED, LogError } from '@aepkit/hub/durable';
import { escaped, type Query, tidy } from '@aepkit/log-postgres/extend';
import { checkLimit } from '@aepkit/utils';

import { type Deleted, type Retention, type SessionMarks } from '../index.js';
import { chooseExpired, LOOSE, type Unit } from '../rules.js';

/** Sessions to delete per statement. Keep it small, since the statement blocks commits. */
const STEP_SESSIONS = 20;

/** `sessions.bytes` excludes a session's commands, whose number is unbounded. */
const COMMAND_BYTES = `SELECT coalesce(sum(octet_length(json)), 0) FROM aepkit.events WHERE session = sessions.session AND pos BETWEEN first_pos AND max_pos AND kind = ${ANCHORED} AND NOT ${LOOSE}`;
const UNITS = `
  SELECT session AS "sessionId", sender, bytes + (${COMMAND_BYTES}) AS bytes, arrived_at AS "arrivedAt", last_pos AS "lastOffset", pinned FROM aepkit.sessions WHERE last_pos IS NOT NULL
  UNION ALL SELECT NULL, sender, sum(octet_length(json)), NULL, max(pos), false FROM aepkit.events WHERE ${LOOSE} GROUP BY sender`;

/** Deletes a batch of sender $1's loose Events up to offset $2, and returns the count. */
const DELETE_LOOSE = `
  WITH gone AS (DELETE FROM aepkit.events WHERE pos = ANY (ARRAY(SELECT pos FROM aepkit.events WHERE sender = $1 AND pos <= $2 AND ${LOOSE} LIMIT 2000)) RETURNING pos),
    unlisted AS (DELETE FROM aepkit.search WHERE pos IN (SELECT pos FROM gone))
  UPDATE aepkit.state SET erased = erased + (SELECT count(*) FROM gone) RETURNING (SELECT count(*) FROM gone) AS count`;

/** Pruning passes `keepAfter`, which spares pinned sessions and those with later Events. */
export async function deleteSessions(
  query: Query,
  sessionIds: readonly number[],
  keepAfter?: number,
): Promise<Deleted> {
  const deleted = { sessions: 0, events: 0 };
  // Later Events for a deleted session are dropped unless they're newer than both `time` and the
  // session's last Event. Pruning passes null, because it must not drop Events in flight.
  const time = keepAfter === undefined ? Date.now() : null;
  for (let from = 0; from < sessionIds.length; from += STEP_SESSIONS) {
    const sql =
      'SELECT total AS sessions, total_events AS events FROM aepkit.delete_sessions($1, $2, $3)';
    const [step] = await query<Deleted>(
      sql,
      sessionIds.slice(from, from + STEP_SESSIONS),
      time,
      keepAfter ?? null,
    );
    deleted.sessions += step?.sessions ?? 0;
    deleted.events += step?.events ?? 0;
  }
  await eraseDeleted(query);
  await tidy(query);
  return deleted;
}

/**
 * Deletes old sessions. `maxBytes` applies to the Events' JSON rather than the database size, and
 * `offset` is the end of the log.
 */
export async function prune(query: Query, retention: Retention, offset: number): Promise<Deleted> {
  checkLimit('maxBytes', retention.maxBytes ?? Infinity);
  const units = chooseExpired(await query<Unit>(UNITS), retention, Date.now());

  let looseEvents = 0;
  for (const unit of units.filter(({ sessionId }) => sessionId === null)) {
    looseEvents += await deleteLooseEvents(query, unit);
  }
  const sessionIds = units.flatMap(({ sessionId }) => sessionId ?? []);
  // An Event that arrives meanwhile comes after `offset`, so its session stays.
  const keepAfter = Math.min(retention.keepAfter ?? Infinity, offset);
  const { sessions, events } = await deleteSessions(query, sessionIds, keepAfter);
  return { sessions, events: events + looseEvents };
}

async function deleteLooseEvents(query: Query, { sender, lastOffset }: Unit): Promise<number> {
  let total = 0;
  for (;;) {
    const [step] = await query<{ count: number }>(DELETE_LOOSE, sender, lastOffset);
    if (step === undefined || step.count === 0) return total;
    total += step.count;
  }
}

/** Removes the Events of deleted sessions in steps, whichever process deleted them. */
export async function eraseDeleted(query: Query): Promise<void> {
  for (;;) {
    const [step] = await query<{ more: boolean }>('SELECT aepkit.erase() AS more');
    if (step?.more !== true) break;
  }
}

/** `FROM changed` locks `state` first, like the other statements, to avoid deadlocks. */
export async function setMarks(
  query: Query,
  session: number,
  { name, pinned, seenAt, review }: Partial<SessionMarks>,
): Promise<void> {
  // Readers find changed sessions by the revision of their activity.
  const sql = `WITH changed AS (UPDATE aepkit.state SET revision = aepkit.next_revision(revision) RETURNING revision),
      reported AS (UPDATE aepkit.activities SET revision = changed.revision FROM changed WHERE session = $1)
    UPDATE aepkit.sessions SET label = CASE WHEN $2 THEN $3 ELSE label END, pinned = coalesce($4, pinned), seen_at = coalesce($5, seen_at),
      reviewed_edit = coalesce($6, reviewed_edit), reviewed_at = coalesce($7, reviewed_at),
      seen_pos = CASE WHEN $5::bigint IS NULL THEN seen_pos ELSE coalesce(last_pos, 0) END FROM changed WHERE session = $1`;
  await query(
    sql,
    session,
    name !== undefined,
    escaped(name ?? undefined),
    pinned ?? null,
    seenAt ?? null,
    escaped(review?.lastEdit),
    review?.time ?? null,
  );
}

/**
 * Stores a named integer. It rejects if a failover has lost `tag`, the last commit that this
 * process saw, because a checkpoint such as an uplink's offset vouches for stored Events.
 */
export async function setCheckpoint(
  query: Query,
  { name, value }: { readonly name: string; readonly value: number },
  tag: string,
): Promise<void> {
  const sql =
    'INSERT INTO aepkit.checkpoints SELECT $1, $2 FROM aepkit.commits WHERE tag = $3 ON CONFLICT (name) DO UPDATE SET value = excluded.value RETURNING name';
  const stored = await query(sql, escaped(name), value, tag);
  if (stored.length === 0) {
    throw new LogError('unavailable', 'the database has lost its last commits. Try again');
  }
}
