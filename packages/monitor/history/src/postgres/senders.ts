import { findDeliverer } from '@aepkit/access/principal';
import { digestName, type Query } from '@aepkit/log-postgres/extend';

import type { Move, SenderSummary } from '../index.js';

/** Matches rows whose `session` belongs to one of the senders in `?`. */
export const OF_SENDERS =
  'session IN (SELECT session FROM aepkit.sessions WHERE sender = ANY (?) AND source IS NOT NULL)';

export function listSenders(query: Query): Promise<SenderSummary[]> {
  return query(`SELECT sender, count(*) AS sessions, sum(bytes)::bigint AS bytes, max(arrived_at) AS "arrivedAt"
    FROM aepkit.sessions WHERE last_pos IS NOT NULL GROUP BY sender ORDER BY sender COLLATE "C"`);
}

/** Moves sessions to another sender, and returns how many it moved. */
export async function moveSessions(query: Query, { from, to, sessions }: Move): Promise<number> {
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
