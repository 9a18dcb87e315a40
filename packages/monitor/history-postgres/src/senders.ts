// The first sender of a session owns it: see `aepkit.append`. This file changes who that is.
// `History` in `@aepkit/history` describes the functions.
import { findDeliverer } from '@aepkit/access/principal';
import type { Move, SenderSummary } from '@aepkit/history';
import { digestName, type Query } from '@aepkit/log-postgres/extend';

/** Condition for a row with a column `session`. `?` is a list of senders. */
export const OF_SENDERS =
  'session IN (SELECT session FROM aepkit.sessions WHERE sender = ANY (?) AND source IS NOT NULL)';

/** Returns the senders that have sessions. */
export function senders(query: Query): Promise<SenderSummary[]> {
  return query(`SELECT sender, count(*) AS sessions, sum(bytes)::bigint AS bytes, max(arrived_at) AS "arrivedAt"
    FROM aepkit.sessions WHERE last_pos IS NOT NULL GROUP BY sender ORDER BY sender COLLATE "C"`);
}

/** Moves sessions to another sender, and returns their number. */
export async function move(query: Query, { from, to, sessions }: Move): Promise<number> {
  const keys = sessions?.map(digestName) ?? null;
  const [row] = await query<{ total: number }>(
    'SELECT aepkit.move_sessions($1, $2, $3, $4) AS total',
    from,
    to,
    findDeliverer(to),
    keys,
  );
  return row?.total ?? 0;
}
