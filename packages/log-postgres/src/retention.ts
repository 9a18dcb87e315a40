import type { EventLog } from '@aepkit/hub';
import { chooseLimit, type Deletion, type KnownLimits } from '@aepkit/hub/durable';
import { notify } from '@aepkit/utils';

import { listClaimedSessions } from './claims.js';
import type { Query } from './database.js';
import { digestName, sqlInteger } from './sql.js';

/** The bookmark that records how long Events are kept. */
const LIMIT = 'aepkit.retentionMs';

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

/**
 * Returns how long to keep Events, and a function that records it once. The record only serves to
 * warn of a lower limit, and to stop a version with a default limit from applying that.
 */
export async function chooseRetention(
  log: Pick<EventLog, 'bookmark' | 'setBookmark'>,
  options: Pick<KnownLimits, 'onWarning'> & { readonly retentionMs?: number | undefined },
): Promise<{ retentionMs: number; record: () => Promise<void> }> {
  const text = await log.bookmark(LIMIT);
  let recorded = text === undefined ? undefined : Number(text);
  const { retentionMs: given, onWarning } = options;
  const retentionMs = chooseLimit('retentionMs', { given, recorded, onWarning });
  return {
    retentionMs,
    async record() {
      if (retentionMs !== recorded) await log.setBookmark(LIMIT, String(retentionMs));
      recorded = retentionMs;
    },
  };
}

interface ExpireOptions {
  readonly signal?: AbortSignal;
  readonly onDelete?: ((deleted: Deletion) => void) | undefined;
}

/**
 * Removes old Events in small steps, and then the sessions that have none left. A session whose
 * emitter is still connected stays, or another sender could take its name and its commands.
 */
export async function expire(
  query: Query,
  ageMs: number,
  { signal, onDelete }: ExpireOptions = {},
): Promise<void> {
  while (signal?.aborted !== true) {
    const sql = 'SELECT aepkit.delete_expired($1) AS events';
    const [row] = await query<{ events: number | null }>(sql, sqlInteger(ageMs));
    const events = row?.events ?? undefined;
    if (events === undefined) break;
    if (events > 0) notify(onDelete, { reason: 'age', events });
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
