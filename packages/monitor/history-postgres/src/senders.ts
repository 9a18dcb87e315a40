// The first sender of a session owns it: see `aep_commit`. This file reads and changes who that is.
// `History` in `@aepkit/history` describes the functions.
import { findDeliverer } from '@aepkit/access/principal';
import type { Move, SenderSummary } from '@aepkit/history';

import type { Query } from './database.js';
import { digestName, unescaped } from './sql.js';

/** Condition for a row with a column `session`. `?` is a list of senders. */
export const OF_SENDERS =
  'session IN (SELECT session FROM sessions WHERE sender = ANY (?) AND source IS NOT NULL)';

/** Returns the senders that have sessions. */
export function senders(query: Query): Promise<SenderSummary[]> {
  return query(`SELECT sender, count(*) AS sessions, sum(bytes)::bigint AS bytes, max(arrived_at) AS "arrivedAt"
    FROM sessions WHERE last_pos IS NOT NULL GROUP BY sender ORDER BY sender COLLATE "C"`);
}

/** Returns the sender to which a session belongs. */
export async function findSender(query: Query, session: string): Promise<string | undefined> {
  const sql = 'SELECT sender FROM sessions WHERE name_key = $1 AND source IS NOT NULL LIMIT 1';
  const [row] = await query<{ sender: string }>(sql, digestName(session));
  return row?.sender;
}

/** Returns the names of the sessions of some senders. */
export async function findSessions(query: Query, wanted: readonly string[]): Promise<string[]> {
  const sql = 'SELECT name FROM sessions WHERE sender = ANY ($1) AND source IS NOT NULL';
  const rows = await query<{ name: string }>(sql, wanted);
  return rows.map(({ name }) => unescaped(name));
}

/** Moves sessions to another sender, and returns their number. */
export async function move(query: Query, { from, to, sessions }: Move): Promise<number> {
  const keys = sessions?.map(digestName) ?? null;
  const [row] = await query<{ total: number }>(
    'SELECT aep_move($1, $2, $3, $4) AS total',
    from,
    to,
    findDeliverer(to),
    keys,
  );
  return row?.total ?? 0;
}
