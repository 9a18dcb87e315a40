import type { EventLog } from '@aepkit/hub';
import { chooseLimit, DEFAULT_RETENTION_MS, type KnownLimits } from '@aepkit/hub/durable';

import { listClaimedSessions } from './claims.js';
import type { Query } from './database.js';
import { digestName, sqlInteger } from './sql.js';

/** The bookmark that records how long Events are kept. */
const LIMIT = 'aepkit.retentionMs';

/** It ends at the newest commit, so that time spent switched off doesn't count. */
const STORED_SPAN = `
  SELECT coalesce(extract(epoch FROM
    (
      SELECT at
      FROM aepkit.commits
      ORDER BY pos DESC
      LIMIT 1
    ) - (
      SELECT at
      FROM aepkit.commits
      WHERE pos > (SELECT expired FROM aepkit.retention)
      ORDER BY pos
      LIMIT 1
    )
  ) * 1000, 0)::bigint AS ms`;

/**
 * Removes the empty sessions among a batch after the id $2, except those in $1, and returns the
 * last id. Ids follow the log, so the search ends at the first session that has lost nothing.
 */
const DELETE_EMPTY_SESSIONS = `
  SELECT aepkit.forget(array_agg(session)), max(session) AS last
  FROM (
    SELECT session
    FROM aepkit.sessions
    WHERE events = 0
      AND name_key <> ALL ($1)
      AND session > $2
      AND session < coalesce((
        SELECT min(session)
        FROM aepkit.sessions
        WHERE first_pos > (SELECT expired FROM aepkit.retention)
      ), ${Number.MAX_SAFE_INTEGER})
    ORDER BY session
    LIMIT 1000
  ) AS empty
  -- An empty batch would still yield a row, and aepkit.forget would lock the head for nothing.
  HAVING count(*) > 0`;

/** Returns how long to keep Events, and records it. */
export async function chooseRetention(
  query: Query,
  log: Pick<EventLog, 'bookmark' | 'setBookmark'>,
  options: Pick<KnownLimits, 'onWarning'> & { readonly retentionMs?: number | undefined },
): Promise<number> {
  const text = await log.bookmark(LIMIT);
  const recorded = text === undefined ? undefined : Number(text);
  // With a record, a long span only means that nothing has expired since a pause.
  const [span] = recorded === undefined ? await query<{ ms: number }>(STORED_SPAN) : [];
  const retentionMs = chooseLimit('retentionMs', {
    given: options.retentionMs,
    fallback: DEFAULT_RETENTION_MS,
    recorded,
    used: span?.ms,
    onWarning: options.onWarning,
  });
  if (retentionMs !== recorded) await log.setBookmark(LIMIT, String(retentionMs));
  return retentionMs;
}

/**
 * Removes old Events in small steps, and then the sessions that have none left. A session whose
 * emitter is still connected stays, or another sender could take its name and its commands.
 */
export async function expire(query: Query, ageMs: number, signal?: AbortSignal): Promise<void> {
  while (signal?.aborted !== true) {
    const rows = await query('SELECT WHERE aepkit.expire($1)', sqlInteger(ageMs));
    if (rows.length === 0) break;
  }

  const claimed = (await listClaimedSessions(query)).map(digestName);
  let after: number | undefined = 0;
  while (after !== undefined && signal?.aborted !== true) {
    const rows: { last: number }[] = await query(DELETE_EMPTY_SESSIONS, claimed, after);
    after = rows[0]?.last;
  }
}

/** Removes old commits, duplicates, claims and messages, and empty partitions. */
export async function tidy(query: Query): Promise<void> {
  await query('SELECT aepkit.tidy()');
}
