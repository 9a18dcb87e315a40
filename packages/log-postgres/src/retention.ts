import { listClaimedSessions } from './claims.js';
import type { Query } from './database.js';
import { digestName, sqlInteger } from './sql.js';

/** Removes a batch of empty sessions, except those in $1. Returns no row if there were none. */
const DELETE_EMPTY_SESSIONS = `SELECT aepkit.forget(array_agg(session)) FROM (
    SELECT session FROM aepkit.sessions AS s WHERE (SELECT is_enabled FROM aepkit.retention) AND events = 0 AND name_key <> ALL ($1)
      AND (SELECT true FROM aepkit.events WHERE session = s.session LIMIT 1) IS NULL LIMIT 1000
  ) AS empty HAVING count(*) > 0`;

/**
 * Removes old Events in small steps, and then the sessions that have none left. A session whose
 * emitter is still connected stays, or another sender could take its name and its commands.
 */
export async function expire(query: Query, ageMs: number, signal?: AbortSignal): Promise<void> {
  async function repeatUntilEmpty(sql: string, value: unknown): Promise<void> {
    while (signal?.aborted !== true) {
      const rows = await query(sql, value);
      if (rows.length === 0) return;
    }
  }
  await repeatUntilEmpty('SELECT WHERE aepkit.expire($1)', sqlInteger(ageMs));
  await repeatUntilEmpty(DELETE_EMPTY_SESSIONS, (await listClaimedSessions(query)).map(digestName));
}

/** Removes old commits, duplicates, claims and messages, and empty partitions. */
export async function tidy(query: Query): Promise<void> {
  await query('SELECT aepkit.tidy()');
}
